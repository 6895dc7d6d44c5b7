package io.signalbox.runtime.run.interpreter;

import io.signalbox.protocol.definition.WorkflowRetryPolicy;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.run.state.AgentCallHistory;
import io.signalbox.runtime.run.state.ChildRunEventApplier;
import io.signalbox.runtime.run.state.RunStartInfo;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.UnsettledCall;
import java.util.Optional;

/**
 * Marks the errors after which a retry would start a child run with agents from its beginning. The
 * new child knows nothing of the earlier calls, so a try retries such an error only on request. All
 * methods are pure.
 */
final class RetryWarnings {
  private static final String FIELD = "retryRepeatsCalls";

  private RetryWarnings() {}

  /** Marks the error if it cancels a child run with agents below this task execution. */
  static WorkflowError forCancelledChildren(RunState before, long id, WorkflowError error) {
    return before.index().children() > 0
            && before.descendants(id).stream()
                .anyMatch(it -> ChildRunEventApplier.awaitsAgents(before.get(it).work()))
        ? error.withRetryWarning()
        : error;
  }

  /** Marks the error of a run that cancels such a child, or that its own parent cannot continue. */
  static WorkflowError forFaultedRun(DecisionContext context, WorkflowError error) {
    RunState state = context.state();
    return state.begun().flatMap(RunStartInfo::parent).isPresent()
            && (!AgentCallHistory.isEmpty(state) || UnsettledCall.hasContinuableChild(state))
            && !isContinuedByParent(context, error)
        ? error.withRetryWarning()
        : forCancelledChildren(state, RunState.ROOT, error);
  }

  private static boolean isContinuedByParent(DecisionContext context, WorkflowError error) {
    if (context.definition.ref().namespace().equals(InternalTools.CREWS)) {
      return !error.instance().endsWith("/giveUp");
    }
    WorkflowStep step = context.definition.steps().get(error.instance());
    return error.status() == 408 || (step != null && step.task() instanceof WorkflowTask.Call);
  }

  /** Returns whether the policy must not retry, because its condition ignores the warning. */
  static boolean withholds(WorkflowRetryPolicy policy, WorkflowError error) {
    return error.retryRepeatsCalls() && policy.when().filter(it -> it.contains(FIELD)).isEmpty();
  }

  /** Adds the reason that there was no retry. */
  static WorkflowError explained(WorkflowError error) {
    String reason =
        "It was not retried, because a crew or child run would start again and its agents could repeat their calls.";
    String detail = error.detail().orElse(error.title());
    return new WorkflowError(
        error.type(),
        error.status(),
        error.title(),
        Optional.of(
            detail.endsWith(reason)
                ? detail
                : detail + (detail.endsWith(".") ? " " : ". ") + reason),
        error.instance(),
        error.retryAfter(),
        error.rule(),
        error.code(),
        true);
  }
}
