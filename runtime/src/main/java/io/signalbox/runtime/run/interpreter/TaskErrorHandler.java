package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CatchClause;
import io.signalbox.protocol.definition.WorkflowRetryPolicy;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.runtime.run.interpreter.RunInput.MemoryExceeded.Bound;
import io.signalbox.runtime.run.interpreter.RunInterpreter.Decision;
import io.signalbox.runtime.run.state.RunPhase;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Propagates an error to the nearest try that catches it, or else faults the run. */
final class TaskErrorHandler {
  /**
   * Matches all URIs of the standard error types, because the DSL moved them and was itself
   * renamed.
   */
  private static final Pattern STANDARD_TYPE =
      Pattern.compile(
          "https://(serverlessworkflow\\.io|open-workflow-specification\\.org)"
              + "/(spec/[0-9.]+/errors|dsl/errors/types)/(.+)");

  private final DecisionContext context;

  TaskErrorHandler(DecisionContext context) {
    this.context = context;
  }

  WorkflowError runtimeError(String detail, String task) {
    return WorkflowError.standard("runtime", 500, "Runtime error", detail, task);
  }

  /**
   * Fails a task execution.
   *
   * @param retryAfter the minimum delay before a retry, as the remote side requested
   */
  void raise(TaskExecution failed, WorkflowError error, Optional<Duration> retryAfter) {
    context.cancelBelow(failed.id(), "the enclosing task failed");
    if (failed.id() != RunState.ROOT) {
      context.recordUnknownOutcome(failed, "the task failed");
      context.record(new RunEvent.TaskFaulted(failed.id(), failed.task(), error));
    }
    propagate(failed.parent(), error, retryAfter);
  }

  /** Fails an attempt of a try's body that exceeded its timeout. */
  void onAttemptTimeout(TaskExecution trying) {
    context.cancelBelow(trying.id(), "the time for this attempt is over");
    propagate(
        trying.id(),
        WorkflowError.standard(
            "timeout",
            408,
            "Timeout",
            "the time for attempt %d of %s is over"
                .formatted(((TaskState.Trying) trying.work()).retries() + 1, trying.task()),
            trying.task()),
        Optional.empty());
  }

  private void propagate(long from, WorkflowError error, Optional<Duration> retryAfter) {
    WorkflowError current = error;
    long inner = from;
    for (TaskExecution execution = findLive(from);
        execution != null;
        execution = findLive(execution.parent())) {
      if (execution.work() instanceof TaskState.Trying trying && trying.handling().isEmpty()) {
        WorkflowTask.Try task = (WorkflowTask.Try) context.step(execution.task()).task();
        try {
          if (catches(task.caught(), current, execution)) {
            clearFailedBranch(execution, inner, current);
            handleCaught(execution, trying, task.caught(), current, retryAfter);
            return;
          }
        } catch (ExpressionException | IllegalArgumentException e) {
          current = context.toWorkflowError(e, execution.task());
        }
      } else if (execution.work() instanceof TaskState.Item item
          && context.maps.toleratesFailure(execution)) {
        clearFailedBranch(execution, inner, current);
        context.maps.failItem(execution, item, current);
        return;
      } else if (execution.work() instanceof TaskState.Undo) {
        clearFailedBranch(execution, inner, current);
        context.compensations.fail(execution, current);
        return;
      }
      inner = execution.id();
    }
    faultRun(current);
  }

  /** Faults a run that exceeds a memory limit. No try can catch this error. */
  Decision onMemoryExceeded(RunInput.MemoryExceeded it) {
    if (context.state().phase() instanceof RunPhase.Running) {
      // A run that only exceeds a shared limit keeps its progress for a retry.
      if (it.bound() == Bound.RUN && !context.compensations.isRequired()) {
        context.cancelBelow(RunState.ROOT, "the run holds too much data");
      }
      String bound =
          switch (it.bound()) {
            case RUN ->
                "more than %d MiB (signalbox.runtime.runs.max-data-bytes)"
                    .formatted(it.maxBytes() >> 20);
            case TENANT -> sharedLimitMessage("its tenant's runs", it.maxBytes(), "tenant");
            case NODE -> sharedLimitMessage("all runs", it.maxBytes(), "node");
          };
      faultRun(
          runtimeError(
                  "the run's data take about %d MiB of memory, %s"
                      .formatted(Math.max(1, it.bytes() >> 20), bound),
                  "")
              .withCode(ErrorCode.LIMIT_EXCEEDED));
    }
    return context.runScheduled();
  }

  /** Faults the run, which keeps its progress for a retry. */
  Decision onLimitExceeded(String reason) {
    faultRun(runtimeError(reason, "").withCode(ErrorCode.LIMIT_EXCEEDED));
    return context.runScheduled();
  }

  private static String sharedLimitMessage(String scope, long max, String key) {
    return ("and %s on this node together more than %d MiB (signalbox.runtime.runs.memory.%s);"
            + " retry it when fewer runs are active")
        .formatted(scope, max >> 20, key);
  }

  /**
   * Faults the run. Waiting and in-flight tasks are cancelled, and composite tasks stay for a
   * retry.
   */
  void faultRun(WorkflowError error) {
    if (context.compensations.isRequired()) {
      context.compensations.fault(error);
      return;
    }
    context.state().live().values().stream()
        .filter(
            execution ->
                execution.work().stepCursor().isEmpty()
                    && !(execution.work() instanceof TaskState.Forking)
                    && !(execution.work() instanceof TaskState.Mapping)
                    && !(execution.work() instanceof TaskState.Leaving))
        .sorted(Comparator.comparingLong(TaskExecution::id).reversed())
        .toList()
        .forEach(execution -> context.cancel(execution, "the run faulted"));
    context.record(new RunEvent.RunFaulted(error));
  }

  private @Nullable TaskExecution findLive(long id) {
    return context.state().live().get(id);
  }

  /** Removes the rest of the failed branch below the catching try. */
  private void clearFailedBranch(TaskExecution trying, long inner, WorkflowError error) {
    TaskExecution branch = findLive(inner);
    if (branch != null && branch.id() != trying.id()) {
      for (long id : context.state().descendants(branch.id()).reversed()) {
        context.cancel(context.state().get(id), "the enclosing task failed");
      }
      context.record(new RunEvent.TaskFaulted(branch.id(), branch.task(), error));
    }
    context.cancelBelow(trying.id(), "the enclosing task failed");
  }

  private void handleCaught(
      TaskExecution execution,
      TaskState.Trying trying,
      CatchClause spec,
      WorkflowError error,
      Optional<Duration> after) {
    if (spec.retry().isPresent()) {
      Optional<Instant> retryAt =
          nextRetryTime(execution, trying, spec.retry().get(), spec.as(), error, after);
      if (retryAt.isPresent()) {
        int attempt = trying.retries() + 1;
        context.record(
            new RunEvent.RetryScheduled(
                execution.id(), execution.task(), attempt, retryAt.get(), error));
        if (!retryAt.get().isAfter(context.now)) {
          retry(context.state().get(execution.id()));
        }
        return;
      }
    }
    if (spec.handler().isPresent()) {
      context.record(new RunEvent.ErrorCaught(execution.id(), execution.task(), error));
      context.schedule(execution.id());
    } else if (spec.retry().isPresent()) {
      // The retries are exhausted and there is no handler, so the error must propagate.
      raise(context.state().get(execution.id()), error, after);
    } else {
      context.record(new RunEvent.ErrorCaught(execution.id(), execution.task(), error));
      context.complete(
          context.state().get(execution.id()), execution.input(), false, Optional.empty());
    }
  }

  /** Retries a try whose backoff has elapsed. */
  void retry(TaskExecution execution) {
    TaskState.Trying trying = (TaskState.Trying) execution.work();
    WorkflowTask.Try task = (WorkflowTask.Try) context.step(execution.task()).task();
    try {
      Map<String, JsonNode> variables =
          ExpressionVariables.of(context.run, context.definition, context.state(), execution);
      Optional<Instant> until =
          task.caught()
              .retry()
              .flatMap(WorkflowRetryPolicy::attemptDuration)
              .map(
                  declared ->
                      context.now.plus(context.duration(declared, execution.input(), variables)));
      context.record(
          new RunEvent.TaskRetried(execution.id(), execution.task(), trying.retries(), until));
      context.schedule(execution.id());
    } catch (ExpressionException | IllegalArgumentException e) {
      raise(execution, context.toWorkflowError(e, execution.task()), Optional.empty());
    }
  }

  boolean catches(CatchClause spec, WorkflowError error, TaskExecution execution) {
    JsonNode tree = Json.tree(error);
    Map<String, JsonNode> variables = variables(execution, spec.as(), tree);
    JsonNode with = Expressions.evaluateTemplate(spec.with(), execution.input(), variables);
    for (Map.Entry<String, JsonNode> expected : with.properties()) {
      // The DSL's schema says "details" where its errors have "detail".
      String name = expected.getKey().equals("details") ? "detail" : expected.getKey();
      if (!fieldMatches(name, expected.getValue(), tree.path(name))) {
        return false;
      }
    }
    return spec.when().map(condition -> Expressions.isTrue(condition, tree, variables)).orElse(true)
        && !spec.exceptWhen()
            .map(condition -> Expressions.isTrue(condition, tree, variables))
            .orElse(false);
  }

  private static boolean fieldMatches(String name, JsonNode expected, JsonNode actual) {
    if (name.equals("type")) {
      return normalizeType(expected.asText()).equals(normalizeType(actual.asText()));
    }
    // Deployed workflows catch an error by the title of its type.
    if (name.equals("title")
        && WorkflowError.formerTitle(actual.asText()).equals(expected.textValue())) {
      return true;
    }
    if (expected.isNumber() && actual.isNumber()) {
      return expected.decimalValue().compareTo(actual.decimalValue()) == 0;
    }
    return expected.equals(actual);
  }

  /** Maps all spellings of a standard error type to the same value. */
  private static String normalizeType(String type) {
    Matcher standard = STANDARD_TYPE.matcher(type);
    return standard.matches() ? "standard " + standard.group(3) : type;
  }

  private Map<String, JsonNode> variables(TaskExecution execution, String as, JsonNode error) {
    Map<String, JsonNode> variables =
        ExpressionVariables.of(context.run, context.definition, context.state(), execution);
    variables.put(as, error);
    return variables;
  }

  private Optional<Instant> nextRetryTime(
      TaskExecution execution,
      TaskState.Trying trying,
      WorkflowRetryPolicy policy,
      String as,
      WorkflowError error,
      Optional<Duration> after) {
    JsonNode tree = Json.tree(error);
    Map<String, JsonNode> variables = variables(execution, as, tree);
    int attempt = trying.retries() + 1;
    if (policy.maxAttempts().map(max -> attempt > max).orElse(false)
        || !policy
            .when()
            .map(condition -> Expressions.isTrue(condition, tree, variables))
            .orElse(true)
        || policy
            .exceptWhen()
            .map(condition -> Expressions.isTrue(condition, tree, variables))
            .orElse(false)) {
      return Optional.empty();
    }
    Duration delay =
        RetryDelays.delayBefore(
            attempt, policy, declared -> context.duration(declared, execution.input(), variables));
    Duration jittered = delay.plus(jitter(policy, execution, variables));
    Duration requested = after.orElse(Duration.ZERO);
    Instant at = context.now.plus(requested.compareTo(jittered) > 0 ? requested : jittered);
    boolean exceedsLimit =
        policy
            .maxDuration()
            .map(
                declared ->
                    at.isAfter(
                        trying
                            .since()
                            .plus(context.duration(declared, execution.input(), variables))))
            .orElse(false);
    return exceedsLimit ? Optional.empty() : Optional.of(at);
  }

  /**
   * Returns a random jitter. It is seeded from the history, so deciding the same batch again gives
   * the same value.
   */
  private Duration jitter(
      WorkflowRetryPolicy policy, TaskExecution execution, Map<String, JsonNode> variables) {
    if (policy.jitterTo().isEmpty()) {
      return Duration.ZERO;
    }
    long from =
        policy
            .jitterFrom()
            .map(declared -> context.duration(declared, execution.input(), variables))
            .orElse(Duration.ZERO)
            .toMillis();
    long to = context.duration(policy.jitterTo().get(), execution.input(), variables).toMillis();
    long seed = context.run.hashCode() * 31L + context.nextSeq();
    return Duration.ofMillis(to <= from ? from : new SplittableRandom(seed).nextLong(from, to + 1));
  }
}
