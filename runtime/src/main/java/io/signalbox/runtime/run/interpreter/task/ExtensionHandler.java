package io.signalbox.runtime.run.interpreter.task;

import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.interpreter.task.ControlFlowEvaluator.Next;
import io.signalbox.runtime.run.state.StepCursor;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.Optional;

/**
 * Runs the tasks that {@code use.extensions} places around a task. They run inside the extended
 * task's execution, so they share its errors and its timeout. Their output is discarded unless a
 * list ends with {@code exit}, in which case it becomes the task's raw output (see
 * docs/decisions/0008).
 */
public record ExtensionHandler(
    DecisionContext context,
    ControlFlowEvaluator controlFlow,
    TaskCompleter completer,
    TaskStarter starter) {
  public void advance(TaskExecution execution, TaskState.Extending extending) {
    if (!execution.children().isEmpty()) {
      return;
    }
    StepCursor cursor = extending.cursor();
    Optional<StepList> current =
        ExtensionSelector.taskLists(context.definition(), execution, extending.result().isPresent())
            .filter(list -> list.pointer().equals(cursor.steps()))
            .findFirst();
    Next next = current.map(list -> controlFlow.next(list, cursor)).orElse(new Next.Done(false));
    switch (next) {
      case Next.Run(WorkflowStep step) -> starter.start(execution, step, cursor.value());
      case Next.Stop _ -> completer.end(execution, cursor.value());
      case Next.Done(boolean exited) when exited ->
          completer.settle(execution, cursor.value(), false, Optional.empty());
      case Next.Done _ -> proceed(execution, extending);
    }
  }

  private void proceed(TaskExecution execution, TaskState.Extending extending) {
    Optional<StepList> following =
        ExtensionSelector.taskLists(context.definition(), execution, extending.result().isPresent())
            .dropWhile(
                list ->
                    !extending.cursor().steps().isEmpty()
                        && !list.pointer().equals(extending.cursor().steps()))
            .skip(extending.cursor().steps().isEmpty() ? 0 : 1)
            .findFirst();
    if (following.isPresent()) {
      context.record(
          new RunEvent.ExtensionStarted(
              execution.id(), execution.task(), following.get().pointer()));
      context.schedule(execution.id());
    } else if (extending.result().isPresent()) {
      completer.settle(
          execution, extending.result().get().output(), true, extending.result().get().then());
    } else {
      context.record(new RunEvent.TaskEntered(execution.id(), execution.task()));
      context.schedule(execution.id());
    }
  }
}
