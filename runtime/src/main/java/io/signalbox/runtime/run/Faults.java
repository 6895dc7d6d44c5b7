package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.Catch;
import io.signalbox.protocol.definition.Retry;
import io.signalbox.protocol.definition.Task;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.runtime.expression.ExpressionFailed;
import io.signalbox.runtime.expression.Expressions;
import io.signalbox.runtime.run.Interpreter.Decision;
import io.signalbox.runtime.run.Stimulus.Overgrown.Bound;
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
final class Faults {
  /**
   * Matches all URIs of the standard error types, because the DSL moved them and was itself
   * renamed.
   */
  private static final Pattern STANDARD =
      Pattern.compile(
          "https://(serverlessworkflow\\.io|open-workflow-specification\\.org)"
              + "/(spec/[0-9.]+/errors|dsl/errors/types)/(.+)");

  private final Deciding turn;

  Faults(Deciding turn) {
    this.turn = turn;
  }

  WorkflowError runtime(String detail, String task) {
    return WorkflowError.standard("runtime", 500, "Runtime error", detail, task);
  }

  /**
   * Fails a task execution.
   *
   * @param retryAfter the minimum delay before a retry, as the remote side requested
   */
  void raise(Activation failed, WorkflowError error, Optional<Duration> retryAfter) {
    turn.cancelBelow(failed.id(), "the enclosing task failed");
    if (failed.id() != RunState.ROOT) {
      turn.doubt(failed, "the task failed");
      turn.record(new Fact.TaskFaulted(failed.id(), failed.task(), error));
    }
    climb(failed.parent(), error, retryAfter);
  }

  /** Fails an attempt of a try's body that exceeded its timeout. */
  void late(Activation trying) {
    turn.cancelBelow(trying.id(), "the time for this attempt is over");
    climb(
        trying.id(),
        WorkflowError.standard(
            "timeout",
            408,
            "Timeout",
            "the time for attempt %d of %s is over"
                .formatted(((Work.Trying) trying.work()).retries() + 1, trying.task()),
            trying.task()),
        Optional.empty());
  }

  private void climb(long from, WorkflowError error, Optional<Duration> retryAfter) {
    WorkflowError current = error;
    long inner = from;
    for (Activation a = at(from); a != null; a = at(a.parent())) {
      if (a.work() instanceof Work.Trying trying && trying.handling().isEmpty()) {
        Task.Try task = (Task.Try) turn.step(a.task()).task();
        try {
          if (catches(task.caught(), current, a)) {
            clear(a, inner, current);
            caught(a, trying, task.caught(), current, retryAfter);
            return;
          }
        } catch (ExpressionFailed | IllegalArgumentException e) {
          current = turn.broken(e, a.task());
        }
      } else if (a.work() instanceof Work.Item item && turn.maps.absorbs(a)) {
        clear(a, inner, current);
        turn.maps.failed(a, item, current);
        return;
      } else if (a.work() instanceof Work.Undo) {
        clear(a, inner, current);
        turn.compensations.failed(a, current);
        return;
      }
      inner = a.id();
    }
    faultRun(current);
  }

  /** Faults a run that exceeds a memory limit. No try can catch this error. */
  Decision overgrown(Stimulus.Overgrown it) {
    if (turn.state().phase() instanceof Phase.Running) {
      // A run that only exceeds a shared limit keeps its progress for a retry.
      if (it.bound() == Bound.RUN && !turn.compensations.wanted()) {
        turn.cancelBelow(RunState.ROOT, "the run holds too much data");
      }
      String bound =
          switch (it.bound()) {
            case RUN ->
                "more than %d MiB (signalbox.runtime.runs.held-bytes)".formatted(it.most() >> 20);
            case TENANT -> crowd("its tenant's runs", it.most(), "tenant");
            case NODE -> crowd("all runs", it.most(), "node");
          };
      faultRun(
          runtime(
                  "the run's data take about %d MiB of memory, %s"
                      .formatted(Math.max(1, it.bytes() >> 20), bound),
                  "")
              .withCode(ErrorCode.LIMIT_EXCEEDED));
    }
    return turn.drive();
  }

  private static String crowd(String whose, long most, String key) {
    return ("and %s on this node together more than %d MiB (signalbox.runtime.runs.memory.%s);"
            + " retry it when fewer runs are active")
        .formatted(whose, most >> 20, key);
  }

  /**
   * Faults the run. Waiting and in-flight tasks are cancelled, and composite tasks stay for a
   * retry.
   */
  void faultRun(WorkflowError error) {
    if (turn.compensations.wanted()) {
      turn.compensations.fault(error);
      return;
    }
    turn.state().live().values().stream()
        .filter(
            a ->
                a.work().list().isEmpty()
                    && !(a.work() instanceof Work.Forking)
                    && !(a.work() instanceof Work.Mapping)
                    && !(a.work() instanceof Work.Leaving))
        .sorted(Comparator.comparingLong(Activation::id).reversed())
        .toList()
        .forEach(a -> turn.cancel(a, "the run faulted"));
    turn.record(new Fact.RunFaulted(error));
  }

  private @Nullable Activation at(long id) {
    return turn.state().live().get(id);
  }

  /** Removes the rest of the failed branch below the catching try. */
  private void clear(Activation trying, long inner, WorkflowError error) {
    Activation branch = at(inner);
    if (branch != null && branch.id() != trying.id()) {
      for (long id : turn.state().below(branch.id()).reversed()) {
        turn.cancel(turn.state().get(id), "the enclosing task failed");
      }
      turn.record(new Fact.TaskFaulted(branch.id(), branch.task(), error));
    }
    turn.cancelBelow(trying.id(), "the enclosing task failed");
  }

  private void caught(
      Activation a, Work.Trying trying, Catch spec, WorkflowError error, Optional<Duration> after) {
    if (spec.retry().isPresent()) {
      Optional<Instant> again = nextTry(a, trying, spec.retry().get(), spec.as(), error, after);
      if (again.isPresent()) {
        int attempt = trying.retries() + 1;
        turn.record(new Fact.RetryScheduled(a.id(), a.task(), attempt, again.get(), error));
        if (!again.get().isAfter(turn.now)) {
          retry(turn.state().get(a.id()));
        }
        return;
      }
    }
    if (spec.handler().isPresent()) {
      turn.record(new Fact.ErrorCaught(a.id(), a.task(), error));
      turn.ready(a.id());
    } else if (spec.retry().isPresent()) {
      // The retries are exhausted and there is no handler, so the error must propagate.
      raise(turn.state().get(a.id()), error, after);
    } else {
      turn.record(new Fact.ErrorCaught(a.id(), a.task(), error));
      turn.complete(turn.state().get(a.id()), a.input(), false, Optional.empty());
    }
  }

  /** Retries a try whose backoff has elapsed. */
  void retry(Activation a) {
    Work.Trying trying = (Work.Trying) a.work();
    Task.Try task = (Task.Try) turn.step(a.task()).task();
    try {
      Map<String, JsonNode> variables = Scope.of(turn.run, turn.definition, turn.state(), a);
      Optional<Instant> until =
          task.caught()
              .retry()
              .flatMap(Retry::attemptDuration)
              .map(d -> turn.now.plus(turn.duration(d, a.input(), variables)));
      turn.record(new Fact.TaskRetried(a.id(), a.task(), trying.retries(), until));
      turn.ready(a.id());
    } catch (ExpressionFailed | IllegalArgumentException e) {
      raise(a, turn.broken(e, a.task()), Optional.empty());
    }
  }

  private boolean catches(Catch spec, WorkflowError error, Activation a) {
    JsonNode tree = Json.tree(error);
    Map<String, JsonNode> variables = variables(a, spec.as(), tree);
    JsonNode with = Expressions.evaluate(spec.with(), a.input(), variables);
    for (Map.Entry<String, JsonNode> wanted : with.properties()) {
      // The DSL's schema says "details" where its errors have "detail".
      String name = wanted.getKey().equals("details") ? "detail" : wanted.getKey();
      if (!same(name, wanted.getValue(), tree.path(name))) {
        return false;
      }
    }
    return spec.when().map(w -> Expressions.holds(w, tree, variables)).orElse(true)
        && !spec.exceptWhen().map(w -> Expressions.holds(w, tree, variables)).orElse(false);
  }

  private static boolean same(String name, JsonNode wanted, JsonNode actual) {
    if (name.equals("type")) {
      return plain(wanted.asText()).equals(plain(actual.asText()));
    }
    if (wanted.isNumber() && actual.isNumber()) {
      return wanted.decimalValue().compareTo(actual.decimalValue()) == 0;
    }
    return wanted.equals(actual);
  }

  /** Maps all spellings of a standard error type to the same value. */
  private static String plain(String type) {
    Matcher standard = STANDARD.matcher(type);
    return standard.matches() ? "standard " + standard.group(3) : type;
  }

  private Map<String, JsonNode> variables(Activation a, String as, JsonNode error) {
    Map<String, JsonNode> variables = Scope.of(turn.run, turn.definition, turn.state(), a);
    variables.put(as, error);
    return variables;
  }

  private Optional<Instant> nextTry(
      Activation a,
      Work.Trying trying,
      Retry policy,
      String as,
      WorkflowError error,
      Optional<Duration> after) {
    JsonNode tree = Json.tree(error);
    Map<String, JsonNode> variables = variables(a, as, tree);
    int attempt = trying.retries() + 1;
    if (policy.maxAttempts().map(max -> attempt > max).orElse(false)
        || !policy.when().map(w -> Expressions.holds(w, tree, variables)).orElse(true)
        || policy.exceptWhen().map(w -> Expressions.holds(w, tree, variables)).orElse(false)) {
      return Optional.empty();
    }
    Duration wait = Delays.before(attempt, policy, d -> turn.duration(d, a.input(), variables));
    Duration jittered = wait.plus(jitter(policy, a, variables));
    Duration asked = after.orElse(Duration.ZERO);
    Instant at = turn.now.plus(asked.compareTo(jittered) > 0 ? asked : jittered);
    boolean late =
        policy
            .maxDuration()
            .map(d -> at.isAfter(trying.since().plus(turn.duration(d, a.input(), variables))))
            .orElse(false);
    return late ? Optional.empty() : Optional.of(at);
  }

  /**
   * Returns a random jitter. It is seeded from the history, so deciding the same batch again gives
   * the same value.
   */
  private Duration jitter(Retry policy, Activation a, Map<String, JsonNode> variables) {
    if (policy.jitterTo().isEmpty()) {
      return Duration.ZERO;
    }
    long from =
        policy
            .jitterFrom()
            .map(d -> turn.duration(d, a.input(), variables))
            .orElse(Duration.ZERO)
            .toMillis();
    long to = turn.duration(policy.jitterTo().get(), a.input(), variables).toMillis();
    long seed = turn.run.hashCode() * 31L + turn.nextSeq();
    return Duration.ofMillis(to <= from ? from : new SplittableRandom(seed).nextLong(from, to + 1));
  }
}
