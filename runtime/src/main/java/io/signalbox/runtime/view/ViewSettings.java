package io.signalbox.runtime.view;

import java.time.Duration;

/** The settings for reading the journal into views. Each key is described in reference.conf. */
public record ViewSettings(
    Duration pollInterval,
    Duration maxPollInterval,
    int batch,
    int readers,
    Duration statementTimeout,
    Duration minBackoff,
    Duration maxBackoff,
    int maxConcurrentQueries,
    int traceRows,
    WakerSettings waker) {
  private static final int SMALL_BATCH_ROWS = 20;

  public ViewSettings {
    requirePositive("poll-interval", pollInterval);
    requireOrdered("poll-interval", pollInterval, "max-poll-interval", maxPollInterval);
    requireRange("batch", batch, 1, 10_000);
    requireRange("readers", readers, 1, 64);
    requirePositive("statement-timeout", statementTimeout);
    requirePositive("min-backoff", minBackoff);
    requireOrdered("min-backoff", minBackoff, "max-backoff", maxBackoff);
    requireRange("max-concurrent-queries", maxConcurrentQueries, 1, 10_000);
    requireRange("trace-rows", traceRows, 1, 1_000_000);
  }

  /** The settings of the wake-up service. */
  public record WakerSettings(
      Duration interval,
      int batch,
      Duration minBackoff,
      Duration maxBackoff,
      Duration sweepInterval,
      Duration sweepTimeout) {
    public WakerSettings {
      requirePositive("waker.interval", interval);
      requireRange("waker.batch", batch, 1, 10_000);
      requirePositive("waker.min-backoff", minBackoff);
      requireOrdered("waker.min-backoff", minBackoff, "waker.max-backoff", maxBackoff);
      requirePositive("waker.sweep-interval", sweepInterval);
      requirePositive("waker.sweep-timeout", sweepTimeout);
    }
  }

  /**
   * Returns the pause after a batch of the given duration. Under load the reader works a tenth of
   * the time, so that rows that change several times in between are written only once. A small
   * batch shows that there is little to combine, so its pause is shorter.
   */
  Duration pauseAfter(int rows, Duration elapsed) {
    Duration pause = elapsed.multipliedBy(rows <= SMALL_BATCH_ROWS ? 3 : 9);
    return pause.compareTo(pollInterval) < 0
        ? pollInterval
        : pause.compareTo(maxPollInterval) > 0 ? maxPollInterval : pause;
  }

  private static void requirePositive(String key, Duration value) {
    if (value.isZero() || value.isNegative()) {
      throw invalid(key, value, "must be positive");
    }
  }

  private static void requireRange(String key, int value, int min, int max) {
    if (value < min || value > max) {
      throw invalid(key, value, "must be from " + min + " to " + max);
    }
  }

  private static void requireOrdered(
      String shortKey, Duration shortest, String key, Duration longest) {
    if (longest.compareTo(shortest) < 0) {
      throw invalid(key, longest, "must not be shorter than " + shortKey + ", " + shortest);
    }
  }

  private static IllegalArgumentException invalid(String key, Object value, String rule) {
    return new IllegalArgumentException(
        "signalbox.runtime.views." + key + " " + rule + ", but is " + value);
  }
}
