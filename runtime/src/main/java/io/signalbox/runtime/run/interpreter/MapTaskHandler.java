package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.definition.WorkflowTask.OnFailure;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.runtime.run.state.MapEventApplier;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.Map;
import java.util.Optional;

/**
 * Advances a map. The next item starts as soon as one finishes, up to the concurrency limit ({@code
 * call: map}, decision 10).
 */
final class MapTaskHandler {
  private final DecisionContext context;

  MapTaskHandler(DecisionContext context) {
    this.context = context;
  }

  void advance(TaskExecution execution, TaskState.Mapping work) {
    int total = work.items().size();
    if (work.outputs().size() + work.failed() == total) {
      context.complete(execution, MapEventApplier.output(work), true, Optional.empty());
      return;
    }
    WorkflowTask.Mapping task = task(execution);
    int allowed =
        Math.min(
            task.concurrency().orElse(context.bounds.beyond().mapConcurrency()),
            context.bounds.beyond().maxConcurrency());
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

  /** Completes an item after its last task. */
  void completeItem(TaskExecution execution, TaskState.Item item) {
    context.record(new RunEvent.ItemCompleted(execution.id(), execution.task(), item.index()));
    context.schedule(execution.parent());
  }

  /** Returns whether the map continues although this item fails. */
  boolean toleratesFailure(TaskExecution item) {
    TaskExecution map = context.state().get(item.parent());
    WorkflowTask.Mapping task = task(map);
    TaskState.Mapping work = (TaskState.Mapping) map.work();
    if (task.onFailure() == OnFailure.FAIL) {
      return false;
    }
    double max =
        task.tolerate()
            .map(tolerated -> tolerated < 1 ? tolerated * work.items().size() : tolerated)
            .orElse(Double.MAX_VALUE);
    return work.failed() + 1 <= max;
  }

  void failItem(TaskExecution execution, TaskState.Item item, WorkflowError error) {
    context.cancelBelow(execution.id(), "the item failed");
    context.record(new RunEvent.ItemFaulted(execution.id(), execution.task(), item.index(), error));
    context.schedule(execution.parent());
  }

  private WorkflowTask.Mapping task(TaskExecution map) {
    return (WorkflowTask.Mapping) context.step(map.task()).task();
  }

  /** Returns the index of the map item that encloses the execution, if any. */
  static Optional<Integer> itemIndex(RunState state, TaskExecution execution) {
    for (TaskExecution current = execution;
        current != null;
        current = state.live().get(current.parent())) {
      if (current.work() instanceof TaskState.Item item) {
        return Optional.of(item.index());
      }
    }
    return Optional.empty();
  }

  /** Binds the item's variables. */
  static void bind(
      WorkflowDefinition definition,
      TaskExecution map,
      int index,
      Map<String, JsonNode> variables) {
    WorkflowStep step = definition.steps().get(map.task());
    if (step != null
        && map.work() instanceof TaskState.Mapping work
        && step.task() instanceof WorkflowTask.Mapping task) {
      variables.putIfAbsent(task.each(), work.items().path(index));
      variables.putIfAbsent(task.at(), IntNode.valueOf(index));
    }
  }
}
