package io.signalbox.engine.run.interpreter.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Comparators;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CatchClause;
import io.signalbox.protocol.definition.WorkflowRetryPolicy;
import io.signalbox.protocol.run.WorkflowError;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Evaluates whether a catch clause takes an error, and when its retry policy tries again. */
public record CatchClauseEvaluator(DecisionContext context) {
  /**
   * Matches all URIs of the standard error types, because the DSL moved them and was itself
   * renamed.
   */
  private static final Pattern STANDARD_TYPE =
      Pattern.compile(
          "https://(serverlessworkflow\\.io|open-workflow-specification\\.org)"
              + "/(spec/[0-9.]+/errors|dsl/errors/types)/(.+)");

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
    return applies(spec.when(), spec.exceptWhen(), tree, variables);
  }

  private static boolean applies(
      Optional<String> when,
      Optional<String> except,
      JsonNode error,
      Map<String, JsonNode> variables) {
    Predicate<String> holds = condition -> Expressions.isTrue(condition, error, variables);
    return when.stream().allMatch(holds) && except.stream().noneMatch(holds);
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
    return Json.compareScalars(expected, actual) == 0;
  }

  /** Maps all spellings of a standard error type to the same value. */
  private static String normalizeType(String type) {
    Matcher standard = STANDARD_TYPE.matcher(type);
    return standard.matches() ? "standard " + standard.group(3) : type;
  }

  private Map<String, JsonNode> variables(TaskExecution execution, String as, JsonNode error) {
    Map<String, JsonNode> variables = context.variables(execution);
    variables.put(as, error);
    return variables;
  }

  Optional<Instant> nextRetryTime(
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
        || !applies(policy.when(), policy.exceptWhen(), tree, variables)) {
      return Optional.empty();
    }
    Function<JsonNode, Duration> durations =
        declared -> context.duration(declared, execution.input(), variables);
    Duration delay = RetryDelays.delayBefore(attempt, policy, durations);
    Duration jittered = delay.plus(jitter(policy, durations));
    Duration requested = after.orElse(Duration.ZERO);
    Instant at = context.now().plus(Comparators.max(requested, jittered));
    Optional<Instant> deadline = policy.maxDuration().map(durations).map(trying.since()::plus);
    boolean exceedsLimit = deadline.filter(at::isAfter).isPresent();
    return exceedsLimit ? Optional.empty() : Optional.of(at);
  }

  /**
   * Returns a random jitter. It is seeded from the history, so deciding the same batch again gives
   * the same value.
   */
  private Duration jitter(WorkflowRetryPolicy policy, Function<JsonNode, Duration> durations) {
    if (policy.jitterTo().isEmpty()) {
      return Duration.ZERO;
    }
    long from = policy.jitterFrom().map(durations).orElse(Duration.ZERO).toMillis();
    long to = durations.apply(policy.jitterTo().get()).toMillis();
    long seed = context.run().hashCode() * 31L + context.nextSeq();
    return Duration.ofMillis(to <= from ? from : new SplittableRandom(seed).nextLong(from, to + 1));
  }

  /** Computes the delays of a retry policy, without jitter. */
  public static final class RetryDelays {
    /** The longest duration that the DSL parser accepts. No delay grows beyond it. */
    private static final Duration MAX_DELAY = Duration.ofDays(3650);

    private RetryDelays() {}

    /**
     * Returns the delay before a retry.
     *
     * @param attempt the retry's number, counted from 1
     * @param durations parses a duration of the policy
     */
    public static Duration delayBefore(
        int attempt, WorkflowRetryPolicy policy, Function<JsonNode, Duration> durations) {
      Duration first = policy.delay().map(durations).orElse(Duration.ZERO);
      Duration max = policy.growth().maxDelay().map(durations).orElse(MAX_DELAY);
      double millis =
          switch (policy.backoff()) {
            case CONSTANT -> first.toMillis();
            case LINEAR ->
                first.toMillis()
                    + (double) policy.growth().increment().map(durations).orElse(first).toMillis()
                        * (attempt - 1);
            case EXPONENTIAL ->
                first.toMillis() * Math.pow(policy.growth().factor().orElse(2.0), attempt - 1);
          };
      return Duration.ofMillis((long) Math.min(millis, (double) max.toMillis()));
    }
  }
}
