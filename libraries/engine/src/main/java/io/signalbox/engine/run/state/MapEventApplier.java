package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEvent.Shape;
import io.signalbox.protocol.run.WorkflowError;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.pcollections.PMap;

/** Applies the events of a map's items to the run state. All methods are pure and total. */
public final class MapEventApplier {
  private MapEventApplier() {}

  static TaskState initialState(RunEvent.TaskStarted event) {
    JsonNode items = event.items().orElse(NullNode.getInstance());
    return new TaskState.Mapping(items, event.shape() == Shape.COLLECT, 0, Map.of(), Map.of(), 0);
  }

  static RunState start(RunState state, RunEvent.ItemStarted event, Instant at) {
    TaskExecution map = state.get(event.parent());
    TaskExecution item =
        TaskExecution.create(
            event.id(),
            event.parent(),
            event.task(),
            map.input(),
            at,
            Optional.empty(),
            Optional.empty(),
            new TaskState.Item(event.index(), StepCursor.start(event.task(), map.input())));
    TaskState.Mapping work = (TaskState.Mapping) map.work();
    return state
        .add(item)
        .withTaskState(
            map.id(), work.with(event.index() + 1, work.outputs(), work.errors(), work.failed()));
  }

  static RunState complete(RunState state, RunEvent.ItemCompleted event) {
    TaskExecution item = state.get(event.id());
    JsonNode output = ((TaskState.Item) item.work()).cursor().value();
    TaskState.Mapping work = (TaskState.Mapping) state.get(item.parent()).work();
    RunState ended = state.without(event.id());
    var outputs = plus(work.outputs(), event.index(), output);
    return ended.withTaskState(
        item.parent(), work.with(work.next(), outputs, work.errors(), work.failed()));
  }

  static RunState fail(RunState state, RunEvent.ItemFaulted event) {
    TaskExecution item = state.get(event.id());
    TaskState.Mapping work = (TaskState.Mapping) state.get(item.parent()).work();
    Map<Integer, WorkflowError> errors =
        work.collect() ? plus(work.errors(), event.index(), event.error()) : work.errors();
    return state
        .without(event.id())
        .withTaskState(
            item.parent(), work.with(work.next(), work.outputs(), errors, work.failed() + 1));
  }

  private static <T> Map<Integer, T> plus(Map<Integer, T> all, int index, T value) {
    return ((PMap<Integer, T>) all).plus(index, value);
  }

  /** Returns the outputs of the items, in item order. */
  public static JsonNode output(TaskState.Mapping work) {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    for (int i = 0; i < work.items().size(); i++) {
      JsonNode output = work.outputs().get(i);
      WorkflowError error = work.errors().get(i);
      if (output != null) {
        all.add(work.collect() ? Json.object().set("output", output) : output);
      } else if (error != null) {
        all.add(Json.object().set("error", Json.tree(error)));
      }
    }
    return all;
  }
}
