package io.signalbox.runtime.run.interpreter;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.runtime.run.interpreter.call.CallSettler;
import io.signalbox.runtime.run.interpreter.call.UnknownOutcomeHandler;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.interpreter.task.TaskCompleter;
import io.signalbox.runtime.run.interpreter.task.TaskErrorHandler;
import io.signalbox.runtime.run.interpreter.tool.JobHandler;
import io.signalbox.runtime.run.state.MessageHop;
import io.signalbox.runtime.run.state.RunPhase;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.time.Instant;

/** Handles the timeouts, timers and expiries that become due as time passes. */
record TimerHandler(
    DecisionContext context,
    TaskErrorHandler faults,
    TaskCompleter completer,
    CallSettler settler,
    UnknownOutcomeHandler unknownOutcomes,
    JobHandler jobs) {
  void tick() {
    if (!(context.state().phase() instanceof RunPhase.Running)) {
      return;
    }
    for (long id : context.state().index().dueExecutions(context.now())) {
      TaskExecution execution = context.state().live().get(id);
      if (execution != null && context.state().phase() instanceof RunPhase.Running) {
        fireDue(execution);
      }
    }
    context.scheduleAll();
  }

  private void fireDue(TaskExecution execution) {
    if (execution.deadline().map(this::hasPassed).orElse(false)) {
      WorkflowError timeoutError =
          WorkflowError.standard(
              "timeout",
              408,
              "Timeout",
              "the time for " + name(execution) + " is over",
              execution.task());
      if (execution.id() == RunState.ROOT) {
        faults.faultRun(timeoutError);
      } else {
        completer.fail(execution, timeoutError);
      }
      return;
    }
    switch (execution.work()) {
      case TaskState.Waiting work when hasPassed(work.until()) ->
          completer.complete(execution, execution.input());
      case TaskState.Trying work when work.backoff().map(this::hasPassed).orElse(false) ->
          faults.retry(execution).ifPresent(completer::completeTry);
      case TaskState.Trying work when work.until().map(this::hasPassed).orElse(false) ->
          faults.onAttemptTimeout(execution).ifPresent(completer::completeTry);
      case TaskState.Calling work
          when MessageHop.of(work).until().filter(this::hasPassed).isPresent() ->
          settler.onTimeout(execution, work);
      case TaskState.Calling work
          when work.kind() == CallKind.JOB && hasPassed(work.leaseUntil()) ->
          jobs.end(execution, "idle");
      case TaskState.Calling work when !work.kind().durable() && hasPassed(work.leaseUntil()) ->
          unknownOutcomes.onNoAnswer(
              execution, work, "no answer came in time", ErrorCode.OUTCOME_UNKNOWN);
      case TaskState.Approving work when work.approval().status().equals("open") ->
          escalateOrExpire(execution, work.approval());
      case TaskState.Held _ -> {} // Held calls are tried again after all due times are handled.
      case TaskState.Waiting _,
          TaskState.Trying _,
          TaskState.Calling _,
          TaskState.Approving _,
          TaskState.Fresh _ -> {}
      case TaskState.Sequence _, TaskState.Loop _, TaskState.Forking _, TaskState.Extending _ -> {}
      case TaskState.Listening _, TaskState.Consuming _, TaskState.Leaving _ -> {}
      case TaskState.Emitting _, TaskState.Returned _ -> {}
      case TaskState.Mapping _, TaskState.Item _, TaskState.Undoing _, TaskState.Undo _ -> {}
    }
  }

  private void escalateOrExpire(TaskExecution execution, ApprovalView approval) {
    for (int i = approval.escalated(); i < approval.escalate().size(); i++) {
      ApprovalView.Escalation step = approval.escalate().get(i);
      if (hasPassed(step.at())) {
        context.record(
            new RunEvent.ApprovalEscalated(
                execution.id(), execution.task(), approval.id(), i + 1, step.to()));
      }
    }
    if (approval.expires().map(this::hasPassed).orElse(false)) {
      context.record(new RunEvent.ApprovalExpired(execution.id(), execution.task(), approval.id()));
      context.schedule(execution.id());
    }
  }

  private boolean hasPassed(Instant moment) {
    return !moment.isAfter(context.now());
  }

  private static String name(TaskExecution execution) {
    return execution.task().isEmpty() ? "the run" : execution.task();
  }
}
