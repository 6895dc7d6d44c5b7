package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a child run had done when it ended. The child that replaces it in a retry starts with these
 * calls.
 *
 * @param run the id of the replaced child
 * @param tools the tools that it called, as they were when last called
 * @param calls its calls, oldest first
 * @param kept the writes of its own tasks, if an operator has retried its parent; format level 9
 * @param eventsSince the time from which the new child gets its correlated events; format level 9
 * @param decisions the votes on its calls; release 0.6 ignores them
 * @param doubted the writes whose tasks ended without an outcome; release 0.6 ignores them
 * @param retried whether an operator has retried the parent's task; release 0.6 ignores it
 */
public record InheritedCalls(
    String run,
    List<ToolDefinition> tools,
    List<Call> calls,
    Optional<List<CallSummary>> kept,
    Optional<Instant> eventsSince,
    Optional<List<CallDecision>> decisions,
    Optional<List<TaskWrite>> doubted,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean retried) {
  public InheritedCalls {
    tools = List.copyOf(tools);
    calls = List.copyOf(calls);
    decisions = decisions.filter(it -> !it.isEmpty());
    doubted = doubted.filter(it -> !it.isEmpty());
  }

  public InheritedCalls keeping(List<CallSummary> writes, Optional<Instant> since) {
    return new InheritedCalls(
        run, tools, calls, Optional.of(writes), since, decisions, doubted, retried);
  }

  public InheritedCalls withRetried(boolean isRetried) {
    return new InheritedCalls(run, tools, calls, kept, eventsSince, decisions, doubted, isRetried);
  }

  /**
   * One call of an agent, or one child run of the replaced child.
   *
   * @param path the position of its task, including the indexes of enclosing iterations
   * @param edited the arguments with which an approver replaced the requested ones
   * @param open present if the call was sent and its outcome is unknown
   */
  public record Call(
      String path,
      String task,
      SessionId session,
      String callId,
      String tool,
      JsonNode arguments,
      Optional<JsonNode> edited,
      Outcome outcome,
      boolean sideEffects,
      Optional<OpenCall> open) {}

  /**
   * What a call needs in order to continue under its key.
   *
   * @param doubts the number of its attempts whose outcome is unknown
   */
  public record OpenCall(
      String key,
      int attempt,
      JsonNode arguments,
      OnUnknownOutcome onUnknownOutcome,
      Instant leaseUntil,
      int doubts,
      Optional<Instant> sentUntil) {}

  /**
   * The write of a workflow's task that can continue under its key.
   *
   * @param raised whether the workflow got the service's answer as an error
   * @param result present if the write has succeeded after the end of its task
   */
  public record TaskWrite(
      String path,
      String task,
      CallKind kind,
      String target,
      boolean raised,
      OpenCall open,
      Optional<JsonNode> result) {}
}
