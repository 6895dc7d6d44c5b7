package io.signalbox.runtime.run.interpreter.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.WorkflowRetryPolicy;
import java.time.Duration;
import java.util.function.Function;

/** Computes the delays of a retry policy, without jitter. */
public final class RetryDelays {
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
