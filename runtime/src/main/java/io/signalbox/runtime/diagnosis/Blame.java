package io.signalbox.runtime.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.view.Diagnosis.Cause;
import io.signalbox.protocol.view.Diagnosis.Kind;
import io.signalbox.runtime.diagnosis.Doing.Noted;
import io.signalbox.runtime.diagnosis.Used.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Traces an error back to its root cause. It follows the error that a handler was handling, and the
 * values that the failing task used back to the tasks that produced them.
 */
final class Blame {
  private static final int DEEPEST = 8;
  private static final int MOST = 10;

  private final Past past;
  private final JsonNode definition;
  private final List<Cause> causes = new ArrayList<>();

  private Blame(Past past, JsonNode definition) {
    this.past = past;
    this.definition = definition;
  }

  /** Returns the causes, most likely first. */
  static List<Cause> of(Past past, JsonNode definition, Noted<WorkflowError> error) {
    Blame blame = new Blame(past, definition);
    blame.explain(error, 0);
    return blame.causes;
  }

  private void explain(Noted<WorkflowError> error, int depth) {
    WorkflowError why = error.fact();
    Optional<Doing> failed = failed(why).or(() -> late(why));
    if (failed.isEmpty()) {
      Kind kind = why.instance().startsWith("/input") ? Kind.INPUT : Kind.OTHER;
      add("", kind == Kind.INPUT ? 1 : error.seq(), kind, Words.told(why));
      return;
    }
    Doing doing = failed.get();
    boolean raised = definition.at(doing.task).has("raise") && doing.call.isEmpty();
    Kind kind = raised ? Kind.RAISED : Kinds.of(doing, why);
    handled(doing).filter(_ -> depth < DEEPEST).ifPresent(it -> explain(it, depth + 1));
    if (raised) {
      conditions(doing, depth);
    } else if (goesByValues(kind, why)) {
      for (Path path : Used.by(definition.at(doing.task), why.detail().orElse(""))) {
        if (lacks(doing, path)) {
          blame(Source.of(past, doing, path), doing, depth);
        }
      }
    }
    add(doing.task, doing.error.map(Noted::seq).orElse(error.seq()), kind, Words.of(doing, why));
  }

  /** Finds the last innermost task that failed with exactly this error. */
  private Optional<Doing> failed(WorkflowError why) {
    Optional<Doing> found = Optional.empty();
    for (Doing it : past.doings()) {
      if (it.error.filter(error -> error.fact().equals(why)).isPresent()
          && it.below.stream()
              .noneMatch(other -> other.error.filter(e -> e.fact().equals(why)).isPresent())) {
        found = Optional.of(it);
      }
    }
    return found;
  }

  /** Finds the task that was active when an enclosing timeout expired. */
  private Optional<Doing> late(WorkflowError why) {
    Optional<Doing> found = Optional.empty();
    for (Doing it : past.doings()) {
      if (it.task.startsWith(why.instance())
          && it.below.isEmpty()
          && it.output.isEmpty()
          && it.error.isEmpty()) {
        found = Optional.of(it);
      }
    }
    return why.type().endsWith("/timeout") ? found : Optional.empty();
  }

  /** Finds the error that was being handled when this task ran. */
  private static Optional<Noted<WorkflowError>> handled(Doing doing) {
    for (Optional<Doing> up = doing.parent; up.isPresent(); up = up.get().parent) {
      Optional<Noted<WorkflowError>> caught =
          up.get().caught.filter(error -> error.seq() < doing.id);
      if (caught.isPresent()) {
        return caught;
      }
    }
    return Optional.empty();
  }

  private static boolean goesByValues(Kind kind, WorkflowError why) {
    int status = why.status();
    return kind == Kind.EXPRESSION
        || kind == Kind.OTHER
        || (kind == Kind.TOOL_ERROR && (status == 400 || status == 404 || status == 422));
  }

  /** Returns whether the task used a value that was missing. */
  private boolean lacks(Doing doing, Path path) {
    if (path.ofContext()) {
      var before = past.exports.headMap(doing.id);
      return before.isEmpty()
          || none(path.in(past.contexts.getOrDefault(before.lastKey(), doing.input)));
    }
    return path.ofInput() && none(path.in(doing.input));
  }

  private static boolean none(JsonNode value) {
    return value.isMissingNode() || value.isNull();
  }

  /** Explains an explicit {@code raise} through the values that the preceding conditions used. */
  private void conditions(Doing raising, int depth) {
    look(raising, definition.at(raising.task).path("if"), depth);
    Optional<Doing> before = raising.before();
    for (int i = 0; i < MOST && before.isPresent(); i++) {
      JsonNode cases = definition.at(before.get().task).path("switch");
      if (cases.isMissingNode()) {
        return;
      }
      look(before.get(), cases, depth);
      before = before.get().before();
    }
  }

  private void look(Doing doing, JsonNode condition, int depth) {
    Set<Path> paths = new LinkedHashSet<>();
    condition.findValuesAsText("when").forEach(text -> Used.in(text, paths));
    Used.in(condition.asText(), paths);
    for (Path path : paths) {
      Source source = Source.of(past, doing, path);
      if (lacks(doing, path) || source.from().filter(Blame::refused).isPresent()) {
        blame(source, doing, depth);
      }
    }
  }

  private static boolean refused(Doing doing) {
    return doing.expired.isPresent() || Kinds.rejected(doing) || doing.caught.isPresent();
  }

  /** Attributes the failure to the value's producer, or to that producer's own source. */
  private void blame(Source source, Doing user, int depth) {
    String what = source.path().text() + ", which " + user.name() + " uses";
    if (source.from().isEmpty()) {
      add("", 1, Kind.INPUT, "the run's input has no " + what);
      return;
    }
    Doing from = source.from().get();
    if (from.caught.isPresent() && depth < DEEPEST) {
      explain(from.caught.get(), depth + 1);
    } else if (from.expired.isPresent()) {
      add(from.task, from.expired.get().seq(), Kind.APPROVAL_EXPIRED, Words.expired(from));
    } else if (Kinds.rejected(from)) {
      from.decided.ifPresent(
          it -> add(from.task, it.seq(), Kind.APPROVAL_REJECTED, Words.rejected(from)));
    } else if (from.settled.isPresent()) {
      String why = from.name() + " answered without " + what;
      add(from.task, from.settled.get().seq(), Kind.RESULT, why);
    } else {
      computed(from, source.path(), user, depth);
    }
  }

  /** Traces a value that a workflow task computed, possibly from other values. */
  private void computed(Doing from, Path path, Doing user, int depth) {
    int before = causes.size();
    if (depth < DEEPEST) {
      JsonNode step = definition.at(from.task);
      JsonNode made = step.path("set").path(path.names().getFirst());
      for (Path used : Used.by(made.isMissingNode() ? step : made, "")) {
        if (lacks(from, used)) {
          blame(Source.of(past, from, used), from, depth + 1);
        }
      }
    }
    if (causes.size() == before) {
      String why =
          from.name() + " does not produce " + path.text() + ", which " + user.name() + " uses";
      add(from.task, from.id, Kind.EXPRESSION, why);
    }
  }

  private void add(String task, long seq, Kind kind, String why) {
    boolean known = causes.stream().anyMatch(it -> it.task().equals(task) && it.kind() == kind);
    if (!known && causes.size() < MOST) {
      causes.add(new Cause(task, seq, kind, why));
    }
  }
}
