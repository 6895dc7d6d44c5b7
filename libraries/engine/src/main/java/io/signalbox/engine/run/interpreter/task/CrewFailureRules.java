package io.signalbox.engine.run.interpreter.task;

import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.WorkflowErrors;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.jq.ExpressionException;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;
import java.util.List;

/**
 * Decides when a failed call may fault a crew. A fault cancels all turns in progress, which a retry
 * would pay for again, so the failure waits for them. All methods are pure.
 */
public final class CrewFailureRules {
  private CrewFailureRules() {}

  /** Returns the tasks of a crew whose failure has not been raised yet. */
  public static List<Long> waitingFailures(RunState state) {
    return RunViews.isCrew(state)
        ? state.index().runnable().stream()
            .filter(it -> state.get(it).work() instanceof TaskState.Returned(Outcome.Failed _))
            .sorted()
            .toList()
        : List.of();
  }

  /** Returns whether a failure that would fault a crew must wait for the turns in progress. */
  public static boolean awaitsMembers(
      DecisionContext context, TaskExecution failed, Outcome.Failed failure) {
    if (!hasWorkingMember(context.state())) {
      return false;
    }
    WorkflowError error = WorkflowErrors.of(failed, failure);
    try {
      for (TaskExecution at : context.state().lineage(failed).toList()) {
        if (at.work() instanceof TaskState.Trying
            && context.step(at.task()).task() instanceof WorkflowTask.Try task
            && new CatchClauseEvaluator(context).catches(task.caught(), error, at)) {
          return false;
        }
      }
      return true;
    } catch (ExpressionException | IllegalArgumentException _) {
      return false; // Raising the error reports the fault of the catch clause.
    }
  }

  /** Returns whether a member is at work on a turn that will end without a person. */
  private static boolean hasWorkingMember(RunState state) {
    return RunViews.isCrew(state)
        && state.live().values().stream()
            .filter(
                it ->
                    it.asked().isEmpty()
                        && it.work() instanceof TaskState.Calling call
                        && call.kind() == CallKind.AGENT)
            .anyMatch(
                it ->
                    state.descendants(it.id()).stream()
                        .map(state::get)
                        .noneMatch(CrewFailureRules::mayWaitForPerson));
  }

  /** A child run may have an approval of its own. */
  private static boolean mayWaitForPerson(TaskExecution execution) {
    return execution.work() instanceof TaskState.Approving
        || (execution.work() instanceof TaskState.Held && !execution.work().awaitsEarlierWrite())
        || (execution.work() instanceof TaskState.Calling call
            && (call.kind() == CallKind.WORKFLOW || call.stage() == TaskState.Stage.ASKING));
  }
}
