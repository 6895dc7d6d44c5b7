package io.signalbox.runtime.run.interpreter.task;

import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.interpreter.decision.WorkflowErrors;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;

/** Cancels tasks, and records the calls that they abandon in flight. */
public record TaskCanceller(DecisionContext context) {
  public void cancel(TaskExecution execution, String reason) {
    recordUnknownOutcome(execution, reason);
    context.record(new RunEvent.TaskCancelled(execution.id(), execution.task(), reason));
  }

  /** Records that a call which is abandoned in flight may still have taken effect. */
  void recordUnknownOutcome(TaskExecution execution, String reason) {
    if (execution.work() instanceof TaskState.Calling call
        && !call.kind().durable()
        && call.stage() != TaskState.Stage.ASKING
        && call.stage() != TaskState.Stage.TOLD) {
      context.record(
          new RunEvent.CallUnknown(
              execution.id(),
              execution.task(),
              call.key(),
              call.onUnknownOutcome(),
              reason + " while the call was in flight"));
    }
  }

  public void cancelBelow(long id, String reason) {
    for (long child : context.state().descendants(id).reversed()) {
      TaskExecution execution = context.state().get(child);
      if (execution.work() instanceof TaskState.Undo) {
        context.record(
            new RunEvent.CompensationFaulted(
                child, execution.task(), WorkflowErrors.runtime(reason, execution.task())));
      } else {
        cancel(execution, reason);
      }
    }
  }
}
