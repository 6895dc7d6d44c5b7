package io.signalbox.runtime.run.interpreter.task;

import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.state.MapEventApplier;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.Optional;

/**
 * Advances a map. The next item starts as soon as one finishes, up to the concurrency limit ({@code
 * call: map}, decision 10).
 */
public record MapTaskHandler(DecisionContext context, TaskCompleter completer) {
  public void advance(TaskExecution execution, TaskState.Mapping work) {
    int total = work.items().size();
    if (work.outputs().size() + work.failed() == total) {
      completer.complete(execution, MapEventApplier.output(work), true, Optional.empty());
      return;
    }
    WorkflowTask.Mapping task = task(execution);
    int allowed =
        Math.min(
            task.concurrency().orElse(context.bounds().beyond().mapConcurrency()),
            context.bounds().beyond().maxConcurrency());
    int running = execution.children().size();
    if (running > 0 && !CrewFailureRules.waitingFailures(context.state()).isEmpty()) {
      return; // A crew that is about to fault starts no further turn.
    }
    for (int index = work.next(); index < total && running < allowed; index++, running++) {
      long id = context.nextSeq();
      context.record(new RunEvent.ItemStarted(id, execution.id(), task.body().pointer(), index));
      context.schedule(id);
    }
  }

  private WorkflowTask.Mapping task(TaskExecution map) {
    return (WorkflowTask.Mapping) context.step(map.task()).task();
  }
}
