package io.signalbox.runtime.run.state;

import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.Optional;

/**
 * A call that an agent requested in an attempt of its task that has ended.
 *
 * @param id the id of the task execution that made the call
 * @param parent the id of the agent call that requested it
 * @param open the call itself if it can continue under its key: its outcome is unknown, or it is a
 *     crew that failed
 * @param sideEffects whether making the call again would repeat an effect
 * @param retried whether the task has been retried since; a task that a jump reaches again is new
 */
public record RetainedAgentCall(
    long id,
    long parent,
    String task,
    TaskExecution.ToolCallOrigin asked,
    Outcome outcome,
    Optional<TaskState.Calling> open,
    boolean sideEffects,
    boolean retried) {

  /** Returns the record of an agent's call that is being removed from the state. */
  static RetainedAgentCall of(RunState state, TaskExecution execution) {
    TaskExecution.ToolCallOrigin asked = execution.asked().orElseThrow();
    boolean sideEffects =
        asked.tool().startsWith(InternalTools.CREW)
            || (state.tools().containsKey(asked.tool())
                && state.tools().get(asked.tool()).risk() != ToolRisk.READ);
    Optional<TaskState.Calling> unknown =
        CallEventApplier.currentCall(state, execution.id())
            .filter(it -> it.kind().durable() || it.doubts() > 0);
    Outcome outcome;
    if (execution.work() instanceof TaskState.Returned returned) {
      outcome = returned.outcome();
    } else if (unknown.isPresent()) {
      outcome = new Outcome.Unknown("the attempt ended while the call was in progress");
    } else if (CallWait.holdsResult(execution.work())) {
      outcome =
          new Outcome.Succeeded(HeldResults.withheld("a guardrail held the result"), Usage.NONE);
    } else {
      outcome = new Outcome.Absent();
    }
    return new RetainedAgentCall(
        execution.id(),
        execution.parent(),
        execution.task(),
        asked,
        outcome,
        unknown
            .filter(it -> sideEffects && !it.kind().durable())
            .or(
                () ->
                    UnsettledCall.failedCrews(state, execution)
                        .filter(it -> it.id() == execution.id())
                        .map(UnsettledCall::call)
                        .findFirst()),
        sideEffects,
        false);
  }

  /** Returns whether the call has, or may have, changed something. */
  public boolean mayHaveTakenEffect() {
    return open.isPresent()
        || (sideEffects
            && (outcome instanceof Outcome.Succeeded || outcome instanceof Outcome.Unknown));
  }

  /** Returns whether a request repeats this call, as it was requested or as it was edited. */
  public boolean isRepeatedBy(TaskExecution.ToolCallOrigin request) {
    return asked.session().agent().equals(request.session().agent())
        && asked.tool().equals(request.tool())
        && (asked.arguments().equals(request.arguments())
            || asked.edited().equals(Optional.of(request.arguments())));
  }

  boolean hasOpenKey(String key) {
    return open.filter(it -> it.key().equals(key)).isPresent();
  }

  RetainedAgentCall asRetried() {
    return new RetainedAgentCall(id, parent, task, asked, outcome, open, sideEffects, true);
  }

  RetainedAgentCall asCurrent() {
    return new RetainedAgentCall(id, parent, task, asked, outcome, open, sideEffects, false);
  }

  RetainedAgentCall settledWith(Outcome late) {
    return new RetainedAgentCall(
        id, parent, task, asked, late, Optional.empty(), sideEffects, retried);
  }
}
