package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.retry.RetryRule;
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
 * @param writes whether making the call again would repeat an effect
 * @param open present if it can continue under its key, because it is in doubt or a failed child
 * @param retried whether the task has been retried since; a task that a jump reaches again is new
 */
public record CallRecord(
    CallOrigin origin,
    CallSummary call,
    boolean writes,
    Outcome outcome,
    Optional<TaskState.Calling> open,
    boolean retried) {

  private static final Outcome IN_DOUBT =
      new Outcome.Unknown("the attempt ended while the call was in progress");

  /** Returns the retry rule for a request that repeats this call. */
  public RetryRule rule() {
    CallState state = CallState.of(outcome);
    if (state == CallState.SUCCEEDED) {
      return RetryRule.SUCCEEDED;
    }
    if (!state.mayHaveTakenEffect()) {
      return open.isPresent() ? RetryRule.FAULTED_CHILD : RetryRule.NO_EFFECT;
    }
    if (open.isPresent()) {
      return RetryRule.IN_DOUBT;
    }
    // An agent can be told that the outcome is unknown, but a task needs a result.
    return hasRequest() ? RetryRule.UNRESUMABLE_FOR_AGENT : RetryRule.UNRESUMABLE;
  }

  /** Returns the record of a write that the plan of a retry keeps. */
  static CallRecord planned(CallSummary call) {
    return ofWrite(new CallOrigin.Plan(), call, Optional.empty());
  }

  /** Returns the record of a write that no execution of this run holds. */
  static CallRecord ofWrite(CallOrigin origin, CallSummary call, Optional<TaskState.Calling> open) {
    Outcome outcome =
        call.result().<Outcome>map(it -> new Outcome.Succeeded(it, Usage.NONE)).orElse(IN_DOUBT);
    return new CallRecord(origin, call, true, outcome, open, true);
  }

  /** Returns the record of an execution's call, which an agent has requested or which is open. */
  static CallRecord of(
      RunState state,
      TaskExecution execution,
      boolean writes,
      Outcome outcome,
      Optional<TaskState.Calling> open) {
    CallSummary call = summarize(AttemptHistory.path(state, execution), execution.task(), open);
    CallOrigin origin =
        execution.asked().isPresent()
            ? new CallOrigin.Agent(execution.id(), execution.parent(), execution.asked())
            : new CallOrigin.Task(execution.id(), execution.parent());
    return new CallRecord(origin, call, writes, outcome, open, false);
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
            .map(it -> planned(summarize(path, execution.task(), Optional.of(it))));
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

  /** Returns the call's place among the run's task executions. */
  public long order() {
    return origin.order();
  }

  /** Returns whether an agent requested it, or whether it stands for child runs. */
  boolean hasRequest() {
    return isChildren() || origin.request().isPresent();
  }

  boolean isChildren() {
    return origin instanceof CallOrigin.Children;
  }

  /** Returns whether it is a task's open write that this run took over from a replaced child. */
  public boolean isInheritedWrite() {
    return origin instanceof CallOrigin.InheritedTask;
  }

  /** Returns the request of an agent's call. */
  public TaskExecution.ToolCallOrigin asked() {
    return origin.request().orElseThrow();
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
    return origin instanceof CallOrigin.Plan;
  }

  /** Returns whether it is the open call of a workflow's own task. */
  boolean isTaskCall() {
    return !hasRequest() && open.isPresent();
  }

  /** Returns whether it is a task's own open write, and has no identity that would find it. */
  boolean isKnownOnlyByPosition() {
    return !hasRequest()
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
    return new CallRecord(origin, call, writes, outcome, open, isRetried);
  }

  public CallRecord with(Outcome next, Optional<TaskState.Calling> stillOpen) {
    CallSummary settled =
        next instanceof Outcome.Succeeded it ? call.withResult(Optional.of(it.result())) : call;
    return new CallRecord(origin, settled, writes, next, stillOpen, retried);
  }
}
