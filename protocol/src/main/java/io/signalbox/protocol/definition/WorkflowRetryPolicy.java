package io.signalbox.protocol.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * A retry policy of the DSL. Durations are objects, ISO 8601 strings or expressions.
 *
 * @param maxDuration the time after the first attempt beyond which no retry starts
 * @param attemptDuration the time after which a retry fails with a timeout error
 * @param maxAttempts the number of retries after the first attempt; unlimited if absent
 */
public record WorkflowRetryPolicy(
    Optional<String> when,
    Optional<String> exceptWhen,
    Optional<JsonNode> delay,
    Backoff backoff,
    BackoffParameters growth,
    Optional<Integer> maxAttempts,
    Optional<JsonNode> maxDuration,
    Optional<JsonNode> attemptDuration,
    Optional<JsonNode> jitterFrom,
    Optional<JsonNode> jitterTo) {
  /**
   * Backoff parameters, which the DSL leaves to the runtime.
   *
   * @param increment the amount that a linear backoff adds per retry; defaults to the delay
   * @param factor the multiplier of an exponential backoff; defaults to 2
   * @param maxDelay the upper bound of the delay
   */
  public record BackoffParameters(
      Optional<JsonNode> increment, Optional<Double> factor, Optional<JsonNode> maxDelay) {
    public static final BackoffParameters STANDARD =
        new BackoffParameters(Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** How the delay grows from one retry to the next. */
  public enum Backoff {
    CONSTANT,
    LINEAR,
    EXPONENTIAL
  }
}
