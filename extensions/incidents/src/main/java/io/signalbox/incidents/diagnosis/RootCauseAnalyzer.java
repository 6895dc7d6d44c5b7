package io.signalbox.incidents.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Cause;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Kind;
import io.signalbox.incidents.diagnosis.UsedPaths.Path;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.CallTimeline.Recorded;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Traces an error back to its root cause. It follows the error that a handler was handling, and the
 * values that the failing task used back to the tasks that produced them. It also looks inside the
 * task, for the failed calls of an agent and for the steps that a timeout cut off.
 */
final class RootCauseAnalyzer {
  private static final int MAX_DEPTH = 8;
  private static final int MAX_CAUSES = 10;

  private final DiagnosisHistory history;
  private final JsonNode definition;
  private final List<Finding> causes = new ArrayList<>();

  private RootCauseAnalyzer(DiagnosisHistory history, JsonNode definition) {
    this.history = history;
    this.definition = definition;
  }

  /** Returns the causes, most likely first. */
  static List<Finding> analyze(
      DiagnosisHistory history, JsonNode definition, Recorded<WorkflowError> error) {
    RootCauseAnalyzer analyzer = new RootCauseAnalyzer(history, definition);
    List<TaskRecord> survived =
        history.executions().stream().filter(it -> it.error.isEmpty()).toList();
    List<Finding> failedCalls = FailedCallFinder.find(survived, true);
    // A crew gives up in a generated step, which its author cannot correct.
    if (history.isCrew() && definition.at(error.event().instance()).has("raise")) {
      failedCalls.forEach(analyzer::add);
    }
    analyzer.explain(error, 0);
    failedCalls.forEach(analyzer::add);
    return analyzer.causes;
  }

  private void explain(Recorded<WorkflowError> error, int depth) {
    WorkflowError reason = error.event();
    Optional<TaskRecord> failed = findFailedTask(reason).or(() -> findTimedOutTask(reason));
    if (failed.isEmpty()) {
      Kind kind =
          reason.instance().startsWith("/input")
              ? Kind.INPUT
              : reason.errorCode() == ErrorCode.LIMIT_EXCEEDED ? Kind.LIMIT : Kind.OTHER;
      add("", kind == Kind.INPUT ? 1 : error.seq(), kind, DiagnosisMessages.describe(reason));
      return;
    }
    TaskRecord execution = failed.get();
    boolean raised = definition.at(execution.task).has("raise") && !execution.wasSent();
    Kind kind = raised ? Kind.RAISED : ErrorClassifier.classify(execution, reason);
    execution.handledError().filter(_ -> depth < MAX_DEPTH).ifPresent(it -> explain(it, depth + 1));
    if (raised) {
      traceConditions(execution, depth);
    } else if (dependsOnValues(kind, reason) && !hasFailedOnOutput(execution)) {
      String expressionDetail =
          reason.errorCode() == ErrorCode.EXPRESSION_FAILED ? reason.detail().orElse("") : "";
      for (Path path : UsedPaths.find(definition.at(execution.task), expressionDetail, isLoose())) {
        if (isValueMissing(execution, path)) {
          traceSource(ValueOrigin.trace(history, execution, path), execution, depth);
        }
      }
    }
    boolean callsAgent = execution.calls(CallKind.AGENT);
    List<Finding> inner =
        callsAgent ? FailedCallFinder.find(execution.descendants().toList(), true) : List.of();
    if (kind == Kind.TIMEOUT) {
      addSlowSteps(execution, execution.error.orElse(error).at());
    }
    // An agent often reaches a limit because it keeps repeating a call that fails.
    if (kind == Kind.LIMIT || kind == Kind.TIMEOUT) {
      inner.forEach(this::add);
    }
    long seq = execution.error.orElse(error).seq();
    Cause cause =
        new Cause(execution.task, seq, kind, DiagnosisMessages.describeFailure(execution, reason));
    add(new Finding(cause, DiagnosisMessages.remedy(kind, execution, reason, true)));
    inner.forEach(this::add);
  }

  /** Adds the innermost steps that were still at work when the time of this task was over. */
  private void addSlowSteps(TaskRecord timedOut, Instant at) {
    Predicate<TaskRecord> isCutOff =
        it -> it.isCancelled && it.endedAt.filter(end -> !end.isBefore(at)).isPresent();
    for (TaskRecord it : timedOut.descendants().filter(isCutOff).toList()) {
      if (it.children.stream().noneMatch(isCutOff)) {
        String state = it.hasApproval("open") ? "still waited for approval" : "had not finished";
        long seconds = Duration.between(it.startedAt, at).toSeconds();
        add(it.task, it.id, Kind.TIMEOUT, "%s %s after %d s".formatted(it.name(), state, seconds));
      }
    }
  }

  /** Finds the last innermost task that failed with exactly this error. */
  private Optional<TaskRecord> findFailedTask(WorkflowError reason) {
    Predicate<TaskRecord> hasReason =
        it -> it.error.filter(error -> error.event().equals(reason)).isPresent();
    return history.findLast(hasReason.and(it -> it.children.stream().noneMatch(hasReason)));
  }

  /** Finds the run or the try whose time was over. Neither has an error of its own. */
  private Optional<TaskRecord> findTimedOutTask(WorkflowError reason) {
    return history.findLast(
        it -> reason.type().endsWith("/timeout") && it.task.equals(reason.instance()));
  }

  /** The expressions that follow a task's work read its output, so its input is not to blame. */
  private static boolean hasFailedOnOutput(TaskRecord execution) {
    return execution.isIn(CallState.SUCCEEDED)
        || (execution.call.isEmpty() && !execution.children.isEmpty());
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
    return execution.hasApproval("expired")
        || execution.hasApproval("rejected")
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
    } else if (from.hasApproval("expired")) {
      String reason = DiagnosisMessages.expired(from);
      from.last(RunEvent.ApprovalExpired.class)
          .ifPresent(it -> add(from.task, it.seq(), Kind.APPROVAL_EXPIRED, reason));
    } else if (from.hasApproval("rejected")) {
      String reason = DiagnosisMessages.rejected(from);
      from.last(RunEvent.ApprovalDecided.class)
          .ifPresent(it -> add(from.task, it.seq(), Kind.APPROVAL_REJECTED, reason));
    } else if (from.outcome().isPresent()) {
      String reason = from.name() + " answered without " + description;
      long seq = from.last(RunEvent.CallSettled.class).orElseThrow().seq();
      add(from.task, seq, Kind.RESULT, reason);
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
          "%s does not produce %s, which %s uses"
              .formatted(from.name(), path.text(), consumer.name());
      add(from.task, from.id, Kind.EXPRESSION, reason);
    }
  }

  private void add(String task, long seq, Kind kind, String reason) {
    if (causes.stream()
        .noneMatch(it -> it.cause().task().equals(task) && it.cause().kind() == kind)) {
      add(new Finding(new Cause(task, seq, kind, reason)));
    }
  }

  private void add(Finding finding) {
    if (!causes.contains(finding) && causes.size() < MAX_CAUSES) {
      causes.add(finding);
    }
  }

  /**
   * The origin of a value that a task used.
   *
   * @param from the task that produced it; empty for the run's input
   */
  private record ValueOrigin(Optional<TaskRecord> from, Path path) {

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
     * Finds the task that last changed the value in the context; empty if no task exported a
     * context.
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
}
