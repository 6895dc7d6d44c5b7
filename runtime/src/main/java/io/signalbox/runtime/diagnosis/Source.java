package io.signalbox.runtime.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.runtime.diagnosis.Used.Path;
import java.util.Optional;

/**
 * The origin of a value that a task used.
 *
 * @param from the task that produced it; empty for the run's input
 */
record Source(Optional<Doing> from, Path path) {

  /** Traces a value back along the data flow that led to the task. */
  static Source of(Past past, Doing step, Path path) {
    if (path.ofContext()) {
      return new Source(exporter(past, step, path), path);
    }
    Doing at = step;
    while (true) {
      Optional<Doing> before = at.before();
      if (before.isEmpty()) {
        if (at.parent.isEmpty()) {
          return new Source(Optional.empty(), path);
        }
        at = at.parent.get();
      } else if (passed(before.get(), path)) {
        at = before.get();
      } else {
        return new Source(Optional.of(maker(before.get(), path)), path);
      }
    }
  }

  /** Returns whether the task only passed the value through. */
  private static boolean passed(Doing doing, Path path) {
    JsonNode in = doing.input;
    JsonNode out = doing.output.orElse(in);
    if (doing.caught.isPresent()) {
      return false;
    }
    if (in.equals(out)) {
      return true;
    }
    // The object that should contain the member came in unchanged.
    JsonNode around = parent(path).in(out);
    return (path.names().size() > 1 && around.isObject() && around.equals(parent(path).in(in)))
        || (path.in(out).isValueNode()
            && !path.in(out).isNull()
            && path.in(out).equals(path.in(in)))
        || (!answers(doing) && path.in(out).isMissingNode() && holds(out, in));
  }

  private static boolean answers(Doing doing) {
    return doing.outcome().orElse(null) instanceof Outcome.Succeeded it
        && doing.output.equals(Optional.of(it.result()));
  }

  /** Returns whether the output still contains every member of the input. */
  private static boolean holds(JsonNode out, JsonNode in) {
    return in.isObject()
        && !in.isEmpty()
        && in.properties().stream().allMatch(it -> it.getValue().equals(out.get(it.getKey())));
  }

  private static Path parent(Path path) {
    return new Path(path.variable(), path.names().subList(0, path.names().size() - 1));
  }

  /** Returns the subtask of a composite task that produced the value. */
  private static Doing maker(Doing doing, Path path) {
    Doing made = doing;
    while (made.caught.isEmpty() && !made.parallel && !made.below.isEmpty()) {
      Doing end = made.below.getLast();
      if (end.output.isEmpty() || !path.in(end.output.get()).equals(path.in(output(made)))) {
        break;
      }
      made = end;
    }
    return made;
  }

  private static JsonNode output(Doing doing) {
    return doing.output.orElse(doing.input);
  }

  /**
   * Finds the task that last changed the value in the context; empty if no task exported a context.
   */
  private static Optional<Doing> exporter(Past past, Doing step, Path path) {
    Optional<Doing> last = Optional.empty();
    JsonNode was = com.fasterxml.jackson.databind.node.MissingNode.getInstance();
    for (var export : past.exports.headMap(step.id).entrySet()) {
      JsonNode now = path.in(past.contexts.getOrDefault(export.getKey(), was));
      if (last.isEmpty() || !now.equals(was)) {
        last = Optional.of(export.getValue());
      }
      was = now;
    }
    return last;
  }
}
