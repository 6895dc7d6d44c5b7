package io.signalbox.runtime.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.view.RunDiagnosis.Cause;
import io.signalbox.protocol.view.RunDiagnosis.Kind;
import io.signalbox.runtime.diagnosis.TaskRecord.Recorded;
import io.signalbox.runtime.diagnosis.UsedPaths.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Traces an error back to its root cause. It follows the error that a handler was handling, and the
 * values that the failing task used back to the tasks that produced them.
 */
final class RootCauseAnalyzer {
  private static final int MAX_DEPTH = 8;
  private static final int MAX_CAUSES = 10;

  private final DiagnosisHistory history;
  private final JsonNode definition;
  private final List<Cause> causes = new ArrayList<>();

  private RootCauseAnalyzer(DiagnosisHistory history, JsonNode definition) {
    this.history = history;
    this.definition = definition;
  }

  /** Returns the causes, most likely first. */
  static List<Cause> analyze(
      DiagnosisHistory history, JsonNode definition, Recorded<WorkflowError> error) {
    RootCauseAnalyzer analyzer = new RootCauseAnalyzer(history, definition);
    analyzer.explain(error, 0);
    return analyzer.causes;
  }

  private void explain(Recorded<WorkflowError> error, int depth) {
    WorkflowError reason = error.event();
    Optional<TaskRecord> failed = findFailedTask(reason).or(() -> findTimedOutTask(reason));
    if (failed.isEmpty()) {
      Kind kind = reason.instance().startsWith("/input") ? Kind.INPUT : Kind.OTHER;
      add("", kind == Kind.INPUT ? 1 : error.seq(), kind, DiagnosisMessages.describe(reason));
      return;
    }
    TaskRecord execution = failed.get();
    boolean raised = definition.at(execution.task).has("raise") && execution.call.isEmpty();
    Kind kind = raised ? Kind.RAISED : ErrorClassifier.classify(execution, reason);
    findHandledError(execution)
        .filter(_ -> depth < MAX_DEPTH)
        .ifPresent(it -> explain(it, depth + 1));
    if (raised) {
      traceConditions(execution, depth);
    } else if (dependsOnValues(kind, reason)) {
      String expressionDetail =
          reason.errorCode() == ErrorCode.EXPRESSION_FAILED ? reason.detail().orElse("") : "";
      for (Path path : UsedPaths.find(definition.at(execution.task), expressionDetail, isLoose())) {
        if (isValueMissing(execution, path)) {
          traceSource(ValueOrigin.trace(history, execution, path), execution, depth);
        }
      }
    }
    add(
        execution.task,
        execution.error.map(Recorded::seq).orElse(error.seq()),
        kind,
        DiagnosisMessages.describeFailure(execution, reason));
  }

  /** Finds the last innermost task that failed with exactly this error. */
  private Optional<TaskRecord> findFailedTask(WorkflowError reason) {
    Optional<TaskRecord> found = Optional.empty();
    for (TaskRecord it : history.executions()) {
      if (it.error.filter(error -> error.event().equals(reason)).isPresent()
          && it.children.stream()
              .noneMatch(other -> other.error.filter(e -> e.event().equals(reason)).isPresent())) {
        found = Optional.of(it);
      }
    }
    return found;
  }

  /** Finds the task that was active when an enclosing timeout expired. */
  private Optional<TaskRecord> findTimedOutTask(WorkflowError reason) {
    Optional<TaskRecord> found = Optional.empty();
    for (TaskRecord it : history.executions()) {
      if (it.task.startsWith(reason.instance())
          && it.children.isEmpty()
          && it.output.isEmpty()
          && it.error.isEmpty()) {
        found = Optional.of(it);
      }
    }
    return reason.type().endsWith("/timeout") ? found : Optional.empty();
  }

  /** Finds the error that was being handled when this task ran. */
  private static Optional<Recorded<WorkflowError>> findHandledError(TaskRecord execution) {
    for (Optional<TaskRecord> ancestor = execution.parent;
        ancestor.isPresent();
        ancestor = ancestor.get().parent) {
      Optional<Recorded<WorkflowError>> caught =
          ancestor.get().caught.filter(error -> error.seq() < execution.id);
      if (caught.isPresent()) {
        return caught;
      }
    }
    return Optional.empty();
  }

  private boolean isLoose() {
    return definition.at("/evaluate/mode").asText().equals("loose");
  }

  private static boolean dependsOnValues(Kind kind, WorkflowError reason) {
    int status = reason.status();
    return kind == Kind.EXPRESSION
        || kind == Kind.OTHER
        || (kind == Kind.TOOL_ERROR && (status == 400 || status == 404 || status == 422));
  }

  /** Returns whether the task used a value that was missing. */
  private boolean isValueMissing(TaskRecord execution, Path path) {
    if (path.isContext()) {
      var before = history.exports.headMap(execution.id);
      return before.isEmpty()
          || isAbsent(
              path.resolve(history.contexts.getOrDefault(before.lastKey(), execution.input)));
    }
    return path.isInput() && isAbsent(path.resolve(execution.input));
  }

  private static boolean isAbsent(JsonNode value) {
    return value.isMissingNode() || value.isNull();
  }

  /** Explains an explicit {@code raise} through the values that the preceding conditions used. */
  private void traceConditions(TaskRecord raising, int depth) {
    traceCondition(raising, definition.at(raising.task).path("if"), depth);
    Optional<TaskRecord> before = raising.predecessor();
    for (int i = 0; i < MAX_CAUSES && before.isPresent(); i++) {
      JsonNode cases = definition.at(before.get().task).path("switch");
      if (cases.isMissingNode()) {
        return;
      }
      traceCondition(before.get(), cases, depth);
      before = before.get().predecessor();
    }
  }

  private void traceCondition(TaskRecord execution, JsonNode condition, int depth) {
    Set<Path> paths = new LinkedHashSet<>();
    condition.findValuesAsText("when").forEach(text -> UsedPaths.in(text, paths));
    UsedPaths.in(condition.asText(), paths);
    for (Path path : paths) {
      ValueOrigin source = ValueOrigin.trace(history, execution, path);
      if (isValueMissing(execution, path)
          || source.from().filter(RootCauseAnalyzer::wasRefused).isPresent()) {
        traceSource(source, execution, depth);
      }
    }
  }

  private static boolean wasRefused(TaskRecord execution) {
    return execution.expired.isPresent()
        || ErrorClassifier.wasRejected(execution)
        || execution.caught.isPresent();
  }

  /** Attributes the failure to the value's producer, or to that producer's own source. */
  private void traceSource(ValueOrigin source, TaskRecord consumer, int depth) {
    String description = source.path().text() + ", which " + consumer.name() + " uses";
    if (source.from().isEmpty()) {
      add("", 1, Kind.INPUT, "the run's input has no " + description);
      return;
    }
    TaskRecord from = source.from().get();
    if (from.caught.isPresent() && depth < MAX_DEPTH) {
      explain(from.caught.get(), depth + 1);
    } else if (from.expired.isPresent()) {
      add(
          from.task,
          from.expired.get().seq(),
          Kind.APPROVAL_EXPIRED,
          DiagnosisMessages.expired(from));
    } else if (ErrorClassifier.wasRejected(from)) {
      from.decided.ifPresent(
          it -> add(from.task, it.seq(), Kind.APPROVAL_REJECTED, DiagnosisMessages.rejected(from)));
    } else if (from.settled.isPresent()) {
      String reason = from.name() + " answered without " + description;
      add(from.task, from.settled.get().seq(), Kind.RESULT, reason);
    } else {
      traceComputedValue(from, source.path(), consumer, depth);
    }
  }

  /** Traces a value that a workflow task computed, possibly from other values. */
  private void traceComputedValue(TaskRecord from, Path path, TaskRecord consumer, int depth) {
    int before = causes.size();
    if (depth < MAX_DEPTH) {
      JsonNode step = definition.at(from.task);
      JsonNode expression = step.path("set").path(path.names().getFirst());
      for (Path used :
          UsedPaths.find(expression.isMissingNode() ? step : expression, "", isLoose())) {
        if (isValueMissing(from, used)) {
          traceSource(ValueOrigin.trace(history, from, used), from, depth + 1);
        }
      }
    }
    if (causes.size() == before) {
      String reason =
          from.name() + " does not produce " + path.text() + ", which " + consumer.name() + " uses";
      add(from.task, from.id, Kind.EXPRESSION, reason);
    }
  }

  private void add(String task, long seq, Kind kind, String reason) {
    boolean duplicate = causes.stream().anyMatch(it -> it.task().equals(task) && it.kind() == kind);
    if (!duplicate && causes.size() < MAX_CAUSES) {
      causes.add(new Cause(task, seq, kind, reason));
    }
  }
}
