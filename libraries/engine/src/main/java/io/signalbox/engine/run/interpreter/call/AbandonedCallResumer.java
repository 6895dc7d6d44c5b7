package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.interpreter.agent.AgentRetryHandler;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.retry.RetryStep;
import io.signalbox.engine.run.state.CallRecord;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.CallSummary;
import java.time.Duration;

/**
 * Resumes an abandoned call when its task runs again. The call may have taken effect, so its policy
 * settles it first. It is not made again under a new key.
 */
public record AbandonedCallResumer(
    DecisionContext context, AgentRetryHandler agentRetries, CallRecorder recorder, CallGate gate) {

  /**
   * Resumes an earlier call if it matches the one that the task is about to make, and returns
   * whether it did.
   */
  boolean tryResume(TaskExecution execution, CallKind kind, String target, JsonNode arguments) {
    var matcher = new RepeatMatcher(context, execution, CallSummary.targetOf(kind, target));
    boolean isAgent = execution.asked().isPresent();
    CallRecord earlier =
        (isAgent ? agentRetries.findOpen(execution, arguments) : matcher.findOpen(arguments))
            .filter(it -> canResume(it.open().orElseThrow(), kind, target))
            .orElse(null);
    if (earlier == null) {
      // The outcome of the call that an agent repeats may have arrived during a wait.
      return isAgent && kind == CallKind.TOOL && agentRetries.tryAnswer(execution);
    }
    // An approver may have edited the arguments, or the outcome may have arrived during a wait.
    RetryStep step =
        earlier.rule().stepFor(isAgent || matcher.isSame(earlier.call().arguments(), arguments));
    if (step == RetryStep.RESUME) {
      resume(execution, earlier.open().orElseThrow());
      return true;
    }
    return new RepairHandler(context).answers(matcher, step, earlier.call(), arguments);
  }

  /** A fork never continues a child of its source run. */
  private boolean canResume(TaskState.Calling call, CallKind kind, String target) {
    return call.kind() == kind
        && call.target().equals(target)
        && (kind != CallKind.WORKFLOW
            || call.key().substring(0, call.key().lastIndexOf('-')).equals(context.run().id()));
  }

  private void resume(TaskExecution execution, TaskState.Calling call) {
    if (call.kind() == CallKind.WORKFLOW) {
      gate.resend(execution, call, "the run was retried, and its child run with it");
    } else if (call.stage() == TaskState.Stage.TOLD && execution.asked().isEmpty()) {
      gate.resend(execution, call, "the workflow retried it");
    } else {
      recorder.holdUnknown(
          execution, call, "its task was cancelled before the outcome was known", Duration.ZERO);
      context.schedule(execution.id());
    }
  }
}
