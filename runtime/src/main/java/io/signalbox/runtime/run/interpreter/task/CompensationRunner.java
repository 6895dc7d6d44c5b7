package io.signalbox.runtime.run.interpreter.task;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.state.CompensableTask;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.SagaEventApplier;
import io.signalbox.runtime.run.state.SagaState;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.Optional;

/**
 * Runs compensations one at a time, in reverse order of completion. If one fails permanently, the
 * others continue (decision 10).
 */
public record CompensationRunner(DecisionContext context, TaskCompleter completer) {
  public void advance(TaskExecution execution, TaskState.Undoing work) {
    if (!execution.children().isEmpty()) {
      return;
    }
    Optional<CompensableTask> next =
        context.state().saga().kept().stream().filter(scopeOf(execution)::covers).findFirst();
    if (next.isPresent()) {
      CompensableTask entry = next.get();
      long id = context.nextSeq();
      context.record(
          new RunEvent.CompensationStarted(
              id, execution.id(), entry.task() + SagaEventApplier.COMPENSATE_POINTER, entry.id()));
      context.schedule(id);
    } else if (execution.id() == RunState.ROOT) {
      endRun();
    } else {
      completer.complete(
          execution, Json.object().put("completed", work.completed()).put("failed", work.failed()));
    }
  }

  /** The tasks to compensate: all of them, or those in the body of a try. */
  private record CompensationScope(Optional<TaskExecution> attempt) {
    boolean covers(CompensableTask entry) {
      return attempt
          .map(
              attempt ->
                  entry.within().contains(attempt.id())
                      && entry.task().startsWith(attempt.task() + "/try/"))
          .orElse(true);
    }
  }

  /** A compensate task in the handler of a try covers the body of that try. */
  private CompensationScope scopeOf(TaskExecution execution) {
    for (TaskExecution current = execution;
        current != null;
        current = context.state().live().get(current.parent())) {
      if (current.work() instanceof TaskState.Trying trying && trying.handling().isPresent()) {
        return new CompensationScope(Optional.of(current));
      }
    }
    return new CompensationScope(Optional.empty());
  }

  /** Ends the run as originally intended, once nothing is left to compensate. */
  private void endRun() {
    SagaState saga = context.state().saga();
    SagaState.Cause cause =
        saga.cause()
            .orElseThrow(
                () -> new IllegalStateException("The run compensated without a recorded cause."));
    if (cause.error().isPresent()) {
      context.record(new RunEvent.RunFaulted(cause.error().get()));
    } else if (saga.failures().isEmpty()) {
      context.record(new RunEvent.RunCancelled(cause.by().orElse("unknown"), cause.reason()));
    } else {
      // A run whose compensation failed is faulted and not cancelled, so that a person notices it.
      var first = saga.failures().getFirst();
      context.record(
          new RunEvent.RunFaulted(
              WorkflowError.standard(
                      "runtime",
                      500,
                      "Compensation failed",
                      "%s cancelled the run, but %d of its compensations failed; the first: %s"
                          .formatted(
                              cause.by().orElse("unknown"),
                              saga.failures().size(),
                              first.error().detail().orElse(first.error().title())),
                      first.task())
                  .withCode(ErrorCode.COMPENSATION_FAILED)));
    }
  }
}
