package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.CallSummary;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.List;
import java.util.Optional;

/**
 * A call of an earlier attempt, whether a workflow's task or an agent made it.
 *
 * @param id the task execution that made it; 0 if a plan has kept it; if inherited, the root for a
 *     task's call and negative for an agent's
 * @param parent the execution that enclosed it
 * @param origin present if an agent requested it
 * @param writes whether making the call again would repeat an effect
 * @param open present if it can continue under its key, because it is in doubt or a failed child
 * @param retried whether the task has been retried since; a task that a jump reaches again is new
 */
public record CallRecord(
    long id,
    long parent,
    CallSummary call,
    Optional<TaskExecution.ToolCallOrigin> origin,
    boolean writes,
    Outcome outcome,
    Optional<TaskState.Calling> open,
    boolean retried) {

  private static final Outcome IN_DOUBT =
      new Outcome.Unknown("the attempt ended while the call was in progress");

  /** What a retry does with a request. */
  public enum Step {
    /** The earlier outcome answers it. */
    REUSE,
    /** The earlier call continues under its key. */
    RESUME,
    /** A person decides whether it is made as well. */
    ASK,
    /** It is a new call. */
    SEND
  }

  /** The table of retry rules, for a request that repeats this call or has changed it. */
  public Step stepFor(boolean isSame) {
    return switch (CallState.of(outcome)) {
      case SUCCEEDED -> isSame ? Step.REUSE : Step.ASK;
      case UNKNOWN, SENT, RESENT, WITH_CLIENT, RESULT_HELD -> {
        // An agent can be told that the outcome is unknown, but a task needs a result.
        Step otherwise = isSame && origin.isPresent() ? Step.REUSE : Step.ASK;
        yield isSame && open.isPresent() ? Step.RESUME : otherwise;
      }
      case FAILED, DENIED, REJECTED, EXPIRED, WITHDRAWN, REQUESTED, AWAITING_DECISION, HELD ->
          isSame && open.isPresent() ? Step.RESUME : Step.SEND;
    };
  }

  /** Returns the record of a write that the plan of a retry keeps, or that a child inherits. */
  static CallRecord of(long id, CallSummary call, Optional<TaskState.Calling> open) {
    Outcome outcome =
        call.result().<Outcome>map(it -> new Outcome.Succeeded(it, Usage.NONE)).orElse(IN_DOUBT);
    return new CallRecord(id, 0, call, Optional.empty(), true, outcome, open, true);
  }

  /** Returns the record of an execution's call, which an agent has requested or which is open. */
  static CallRecord of(
      RunState state,
      TaskExecution execution,
      boolean writes,
      Outcome outcome,
      Optional<TaskState.Calling> open) {
    CallSummary call = summarize(AttemptHistory.path(state, execution), execution.task(), open);
    return new CallRecord(
        execution.id(), execution.parent(), call, execution.asked(), writes, outcome, open, false);
  }

  /** A call of an agent that is not open has its request only in its origin. */
  static CallSummary summarize(String path, String task, Optional<TaskState.Calling> open) {
    return new CallSummary(
        open.map(TaskState.Calling::key).orElse(""),
        path,
        path,
        task,
        open.map(it -> CallSummary.targetOf(it.kind(), it.target())).orElse(""),
        open.map(TaskState.Calling::arguments).orElseGet(Json::object),
        Optional.empty(),
        List.of(),
        Optional.empty());
  }

  /** Returns what a retry must know about an execution that ends early. */
  static Optional<CallRecord> ofAbandoned(RunState state, TaskExecution execution) {
    Optional<TaskState.Calling> sent =
        CallEventApplier.currentCall(state, execution.id())
            .filter(it -> it.kind().durable() || it.doubts() > 0);
    Optional<TaskState.Calling> open = sent.filter(CallSideEffects::hasSideEffects);
    if (execution.asked().isEmpty()) {
      // An operator's retry has let this write go on. If it cannot, its outcome is still unknown.
      if (sent.isEmpty()
          && execution.work() instanceof TaskState.Held held
          && held.reason() == HoldReason.Delay.UNKNOWN_OUTCOME) {
        String path = AttemptHistory.path(state, execution);
        return CallEventApplier.currentCall(state, execution.id())
            .filter(CallSideEffects::hasSideEffects)
            .map(it -> of(0, summarize(path, execution.task(), Optional.of(it)), Optional.empty()));
      }
      return open.filter(it -> it.onUnknownOutcome() != OnUnknownOutcome.FAIL)
          .map(_ -> of(state, execution, true, IN_DOUBT, open));
    }
    String tool = execution.asked().get().tool();
    boolean writes =
        tool.startsWith(InternalTools.CREW)
            || (state.tools().containsKey(tool) && state.tools().get(tool).risk() != ToolRisk.READ);
    Outcome outcome = sent.isPresent() ? IN_DOUBT : new Outcome.Absent();
    if (execution.work() instanceof TaskState.Returned returned) {
      outcome = returned.outcome();
    } else if (execution.work().holdsResult()) {
      outcome =
          new Outcome.Succeeded(HeldResults.withheld("a guardrail held the result"), Usage.NONE);
    }
    return Optional.of(of(state, execution, writes, outcome, open));
  }

  /** Returns the request of an agent's call. */
  public TaskExecution.ToolCallOrigin asked() {
    return origin.orElseThrow();
  }

  /** Returns the arguments of an agent's call after any edit. */
  public JsonNode sentArguments() {
    return asked().edited().orElse(asked().arguments());
  }

  /** Returns whether the call has, or may have, changed something. */
  public boolean mayHaveTakenEffect() {
    return open.isPresent() || (writes && CallState.of(outcome).mayHaveTakenEffect());
  }

  /** Returns whether an agent's request repeats this call, as it was requested or edited. */
  public boolean isRepeatedBy(TaskExecution.ToolCallOrigin request) {
    return asked().session().agent().equals(request.session().agent())
        && asked().tool().equals(request.tool())
        && (asked().arguments().equals(request.arguments())
            || asked().edited().equals(Optional.of(request.arguments())));
  }

  /**
   * Returns whether it is a failed child that holds the work of agents, so every retry resumes it.
   */
  public boolean holdsAgentWork() {
    return open.isPresent() && outcome instanceof Outcome.Failed it && it.continuable();
  }

  /** Returns whether the plan of a retry has kept it. */
  public boolean isPlanned() {
    return id == 0;
  }

  /** Returns whether it is the open call of a workflow's own task. */
  boolean isTaskCall() {
    return origin.isEmpty() && open.isPresent();
  }

  /** Returns whether it is a task's own open write, and has no identity that would find it. */
  boolean isKnownOnlyByPosition() {
    return origin.isEmpty()
        && open.filter(it -> it.kind() != CallKind.WORKFLOW && it.kind() != CallKind.AGENT)
            .filter(
                it ->
                    it.tool()
                        .flatMap(ToolDefinition::action)
                        .flatMap(action -> action.identityOf(it.arguments()))
                        .isEmpty())
            .isPresent();
  }

  boolean hasKey(String key) {
    return call.key().equals(key);
  }

  CallRecord withRetried(boolean isRetried) {
    return new CallRecord(id, parent, call, origin, writes, outcome, open, isRetried);
  }

  public CallRecord with(Outcome next, Optional<TaskState.Calling> stillOpen) {
    CallSummary settled =
        next instanceof Outcome.Succeeded it ? call.withResult(Optional.of(it.result())) : call;
    return new CallRecord(id, parent, settled, origin, writes, next, stillOpen, retried);
  }
}
