package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Instant;
import java.util.Optional;

/**
 * A call that is presented to the {@link CallGate}.
 *
 * @param tool the definition with which the call was held or sent before
 * @param decision the policies' decision on a request that has just arrived; only that one knows
 *     what an agent has read
 * @param continuation present if the call was held or sent before, and goes on under its key
 * @param leaseUntil present if the call does not have the usual lease of its kind
 */
public record OutgoingCall(
    CallKind kind,
    String target,
    JsonNode arguments,
    Optional<ToolDefinition> tool,
    OnUnknownOutcome onUnknownOutcome,
    Optional<PolicyDecision> decision,
    Optional<Continuation> continuation,
    Optional<Instant> leaseUntil) {

  /**
   * The past of a call, and the reason for sending it now.
   *
   * @param attempts the number of earlier dispatches
   * @param cleared the approval that let it pass the guardrails
   */
  public record Continuation(
      String key, int attempts, Optional<String> cleared, String reason, Optional<String> code) {}

  public static OutgoingCall of(
      CallKind kind, String target, JsonNode arguments, OnUnknownOutcome policy) {
    return new OutgoingCall(
        kind,
        target,
        arguments,
        Optional.empty(),
        policy,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns a tool call. The gate looks the tool up. */
  public static OutgoingCall ofTool(
      String name, JsonNode arguments, Optional<PolicyDecision> decision) {
    return new OutgoingCall(
        CallKind.TOOL,
        name,
        arguments,
        Optional.empty(),
        OnUnknownOutcome.ASK,
        decision,
        Optional.empty(),
        Optional.empty());
  }

  /** Returns the next attempt of a call. */
  public static OutgoingCall again(TaskState.Calling call, String reason, Optional<String> code) {
    return new OutgoingCall(
        call.kind(),
        call.target(),
        call.arguments(),
        call.tool(),
        call.onUnknownOutcome(),
        Optional.empty(),
        Optional.of(new Continuation(call.key(), call.attempt(), call.cleared(), reason, code)),
        Optional.empty());
  }

  /** Returns a copy that goes on under this key after so many dispatches. */
  public OutgoingCall continuing(String key, int attempts, String reason) {
    var past = new Continuation(key, attempts, Optional.empty(), reason, Optional.empty());
    return new OutgoingCall(
        kind, target, arguments, tool, onUnknownOutcome, decision, Optional.of(past), leaseUntil);
  }

  /** Returns a copy with these arguments. A decision on other arguments does not hold for it. */
  OutgoingCall withArguments(JsonNode others) {
    return new OutgoingCall(
        kind,
        target,
        others,
        tool,
        onUnknownOutcome,
        decision.filter(_ -> others.equals(arguments)),
        continuation,
        leaseUntil);
  }

  public OutgoingCall withLease(Instant until) {
    return new OutgoingCall(
        kind,
        target,
        arguments,
        tool,
        onUnknownOutcome,
        decision,
        continuation,
        Optional.of(until));
  }

  /** Returns the number of earlier dispatches. */
  int attempts() {
    return continuation.map(Continuation::attempts).orElse(0);
  }
}
