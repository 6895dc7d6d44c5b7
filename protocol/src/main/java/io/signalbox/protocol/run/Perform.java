package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.trace.SpanId;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The call request that a run sends to an executor. It asks the executor to make a call, or to
 * probe whether it already took effect. The executor answers the run's entity with {@link
 * RunCommand.Performed}, using the same key and attempt.
 *
 * @param key the same for every attempt of a call whose outcome is unknown; markers carry it
 * @param attempt counted from 1; an answer to an earlier attempt may still settle the call
 * @param arguments the evaluated arguments; for HTTP calls method, endpoint, headers, query, body
 *     and output
 * @param tool present for tool calls
 * @param leaseUntil the time after which nothing may be sent
 * @param bill the call's maximum consumption, if a budget counts it
 * @param guards the guardrails that check the arguments and the result, if any
 * @param doubted whether an earlier attempt of the same call has an unknown outcome, so that it may
 *     have taken effect
 * @param sentUntil for a probe, the latest time at which the last attempt may have been in transit
 * @param trace the parent span of the call
 * @param owner the one for whom the call is made; absent if an earlier version sent the request
 * @param earlier present for the call of an MCP server that may rely on earlier ones
 * @param callId the id under which a model has requested the call
 * @param restored present if a restore of the database affects the call
 */
public record Perform(
    RunId run,
    String key,
    int attempt,
    Mode mode,
    CallKind kind,
    JsonNode arguments,
    Optional<ToolDefinition> tool,
    Instant leaseUntil,
    Optional<Bill> bill,
    Optional<AppliedGuardrails> guards,
    boolean doubted,
    Optional<Instant> sentUntil,
    Optional<SpanId> trace,
    Optional<Owner> owner,
    Optional<EarlierCalls> earlier,
    Optional<String> callId,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Restored> restored)
    implements Sent {
  /**
   * A call of a run that was restored from a backup.
   *
   * @param key the key that markers carry instead, which is the one that the original has used
   * @param inDoubt whether the original may have made the call
   * @param since the time after which it would have done so, if that is known
   */
  public record Restored(String key, boolean inDoubt, Optional<Instant> since) {}

  /**
   * The calls that may have left state in a session at the same server.
   *
   * @param inRun whether the server has answered an earlier call of this run
   * @param chat the chat for which the run works, whose earlier turns are other runs
   * @param byWorkflow whether a workflow's own task makes the call, which cannot restore lost state
   *     as an agent can
   */
  public record EarlierCalls(boolean inRun, Optional<ActionScope> chat, boolean byWorkflow) {}

  /** Creates a request without a bill or guardrails. */
  public Perform(
      RunId run,
      String key,
      int attempt,
      Mode mode,
      CallKind kind,
      JsonNode arguments,
      Optional<ToolDefinition> tool,
      Instant leaseUntil) {
    this(
        run,
        key,
        attempt,
        mode,
        kind,
        arguments,
        tool,
        leaseUntil,
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns the key by which the called service recognizes the call. */
  public String idempotencyKey() {
    return restored.map(Restored::key).orElse(key);
  }

  /** Returns whether the original of a restored database may have made the call. */
  public boolean mayRepeatOriginal() {
    return restored.filter(Restored::inDoubt).isPresent();
  }

  /** Returns whether the call is that of a tool of this kind. */
  public boolean hasToolOfKind(String toolKind) {
    return tool.filter(it -> it.kind().equals(toolKind)).isPresent();
  }

  /** Returns whether the arguments are the outcome that an action's caller has reported. */
  public boolean carriesReport() {
    return mode == Mode.PROBE && hasToolOfKind(LocalToolCall.KIND);
  }

  /** Returns a copy with the given bill. */
  public Perform withBill(Optional<Bill> newBill) {
    return copy(it -> it.bill = newBill);
  }

  /** Returns a copy with the given guardrails. */
  public Perform withGuards(Optional<AppliedGuardrails> newGuards) {
    return copy(it -> it.guards = newGuards);
  }

  /** Returns a copy whose last attempt may have been in transit until the given time. */
  public Perform sentUntil(Optional<Instant> deadline) {
    return copy(it -> it.sentUntil = deadline);
  }

  /** Returns a copy with other arguments. */
  public Perform withArguments(JsonNode newArguments) {
    return copy(it -> it.arguments = newArguments);
  }

  /** Returns the request as its executor sees it, with a tool that is called locally. */
  public Perform forLocalExecution() {
    return copy(it -> it.tool = tool.map(ToolDefinition::withoutConnector));
  }

  /** Whether to make the call or only to probe for its effect. */
  public enum Mode {
    SEND,
    PROBE
  }

  /**
   * Returns whether the call may still be sent. A probe that finds nothing is trusted once the
   * lease is over, so a call that has a probe must be able to reach its timeout before then.
   */
  public boolean mayStartAt(Instant now) {
    Duration needed =
        tool.filter(it -> it.onUnknownOutcome() == OnUnknownOutcome.PROBE)
            .map(ToolDefinition::timeout)
            .orElse(Duration.ZERO);
    return now.plus(needed).isBefore(leaseUntil);
  }

  private Perform copy(Consumer<Copy> change) {
    Copy it = new Copy();
    change.accept(it);
    return new Perform(
        run,
        key,
        attempt,
        mode,
        kind,
        it.arguments,
        it.tool,
        leaseUntil,
        it.bill,
        it.guards,
        doubted,
        it.sentUntil,
        trace,
        owner,
        earlier,
        callId,
        restored);
  }

  /** The changeable parts of a copy. */
  private final class Copy {
    JsonNode arguments = arguments();
    Optional<ToolDefinition> tool = tool();
    Optional<Bill> bill = bill();
    Optional<AppliedGuardrails> guards = guards();
    Optional<Instant> sentUntil = sentUntil();
  }
}
