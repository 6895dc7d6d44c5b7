package io.signalbox.incidents.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.incidents.diagnosis.UsedPaths.Path;
import java.util.Optional;

/**
 * The origin of a value that a task used.
 *
 * @param from the task that produced it; empty for the run's input
 */
record ValueOrigin(Optional<TaskRecord> from, Path path) {

  /** Traces a value back along the data flow that led to the task. */
  static ValueOrigin trace(DiagnosisHistory history, TaskRecord step, Path path) {
    if (path.isContext()) {
      return new ValueOrigin(findExporter(history, step, path), path);
    }
    TaskRecord current = step;
    while (true) {
      Optional<TaskRecord> before = current.predecessor();
      if (before.isEmpty()) {
        if (current.parent.isEmpty()) {
          return new ValueOrigin(Optional.empty(), path);
        }
        current = current.parent.get();
      } else if (passedThrough(before.get(), path)) {
        current = before.get();
      } else {
        return new ValueOrigin(Optional.of(producer(before.get(), path)), path);
      }
    }
  }

  /** Returns whether the task only passed the value through. */
  private static boolean passedThrough(TaskRecord execution, Path path) {
    JsonNode in = execution.input;
    JsonNode out = execution.output.orElse(in);
    if (execution.caught.isPresent()) {
      return false;
    }
    if (in.equals(out)) {
      return true;
    }
    // The object that should contain the member came in unchanged.
    JsonNode container = parent(path).resolve(out);
    return (path.names().size() > 1
            && container.isObject()
            && container.equals(parent(path).resolve(in)))
        || (path.resolve(out).isValueNode()
            && !path.resolve(out).isNull()
            && path.resolve(out).equals(path.resolve(in)))
        || (!returnsCallResult(execution)
            && path.resolve(out).isMissingNode()
            && containsAll(out, in));
  }

  private static boolean returnsCallResult(TaskRecord execution) {
    return execution.output.isPresent() && execution.output.equals(execution.result());
  }

  /** Returns whether the output still contains every member of the input. */
  private static boolean containsAll(JsonNode out, JsonNode in) {
    return in.isObject()
        && !in.isEmpty()
        && in.properties().stream().allMatch(it -> it.getValue().equals(out.get(it.getKey())));
  }

  private static Path parent(Path path) {
    return new Path(path.variable(), path.names().subList(0, path.names().size() - 1));
  }

  /** Returns the subtask of a composite task that produced the value. */
  private static TaskRecord producer(TaskRecord execution, Path path) {
    TaskRecord current = execution;
    while (current.caught.isEmpty() && !current.parallel && !current.children.isEmpty()) {
      TaskRecord end = current.children.getLast();
      if (end.output.isEmpty()
          || !path.resolve(end.output.get()).equals(path.resolve(output(current)))) {
        break;
      }
      current = end;
    }
    return current;
  }

  private static JsonNode output(TaskRecord execution) {
    return execution.output.orElse(execution.input);
  }

  /**
   * Finds the task that last changed the value in the context; empty if no task exported a context.
   */
  private static Optional<TaskRecord> findExporter(
      DiagnosisHistory history, TaskRecord step, Path path) {
    Optional<TaskRecord> last = Optional.empty();
    JsonNode previous = com.fasterxml.jackson.databind.node.MissingNode.getInstance();
    for (var export : history.exports.headMap(step.id).entrySet()) {
      JsonNode now = path.resolve(history.contexts.getOrDefault(export.getKey(), previous));
      if (last.isEmpty() || !now.equals(previous)) {
        last = Optional.of(export.getValue());
      }
      previous = now;
    }
    return last;
  }
}
