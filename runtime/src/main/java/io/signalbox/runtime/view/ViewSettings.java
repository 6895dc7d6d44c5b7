package io.signalbox.runtime.view;

import com.google.common.collect.Comparators;
import io.signalbox.protocol.support.settings.SettingChecks;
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
  private static final SettingChecks CHECKS = new SettingChecks("views");

  private static final int SMALL_BATCH_ROWS = 20;

  public ViewSettings {
    CHECKS.requirePositive("poll-interval", pollInterval);
    CHECKS.requireOrdered("poll-interval", pollInterval, "max-poll-interval", maxPollInterval);
    CHECKS.requireRange("batch", batch, 1, 10_000);
    CHECKS.requireRange("readers", readers, 1, 64);
    CHECKS.requirePositive("statement-timeout", statementTimeout);
    CHECKS.requirePositive("min-backoff", minBackoff);
    CHECKS.requireOrdered("min-backoff", minBackoff, "max-backoff", maxBackoff);
    CHECKS.requireRange("max-concurrent-queries", maxConcurrentQueries, 1, 10_000);
    CHECKS.requireRange("trace-rows", traceRows, 1, 1_000_000);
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
      CHECKS.requirePositive("waker.interval", interval);
      CHECKS.requireRange("waker.batch", batch, 1, 10_000);
      CHECKS.requirePositive("waker.min-backoff", minBackoff);
      CHECKS.requireOrdered("waker.min-backoff", minBackoff, "waker.max-backoff", maxBackoff);
      CHECKS.requirePositive("waker.sweep-interval", sweepInterval);
      CHECKS.requirePositive("waker.sweep-timeout", sweepTimeout);
    }
  }

  /**
   * Returns the pause after a batch of the given duration. Under load the reader works a tenth of
   * the time, so that rows that change several times in between are written only once. A small
   * batch shows that there is little to combine, so its pause is shorter.
   */
  Duration pauseAfter(int rows, Duration elapsed) {
    Duration pause = elapsed.multipliedBy(rows <= SMALL_BATCH_ROWS ? 3 : 9);
    return Comparators.max(pollInterval, Comparators.min(pause, maxPollInterval));
  }
}
