package io.signalbox.runtime.event;

import static com.google.common.base.Preconditions.checkArgument;

import io.signalbox.protocol.support.settings.SettingChecks;
import java.time.Duration;

/** The settings of event routing. Each key is described in reference.conf. */
public record EventSettings(
    int publications,
    int batch,
    int writers,
    int deliveries,
    int maxQueuedDeliveries,
    Duration deliveryTimeout,
    Duration pollInterval,
    Duration minBackoff,
    Duration maxBackoff,
    int attempts,
    Duration deduplicationWindow,
    Duration lookback,
    int maxKept,
    Duration keepDeadLetters,
    Duration keepCorrelated,
    Duration keepForRuns,
    Duration trimInterval,
    int trimBatch) {
  private static final SettingChecks CHECKS = new SettingChecks("events");

  public EventSettings {
    CHECKS.requirePositive("publications", publications);
    CHECKS.requirePositive("batch", batch);
    CHECKS.requirePositive("writers", writers);
    CHECKS.requirePositive("deliveries", deliveries);
    CHECKS.requirePositive("max-queued-deliveries", maxQueuedDeliveries);
    CHECKS.requirePositive("attempts", attempts);
    CHECKS.requirePositive("max-kept", maxKept);
    CHECKS.requirePositive("trim-batch", trimBatch);
    CHECKS.requirePositive("delivery-timeout", deliveryTimeout);
    CHECKS.requirePositive("poll-interval", pollInterval);
    CHECKS.requirePositive("min-backoff", minBackoff);
    CHECKS.requirePositive("deduplication-window", deduplicationWindow);
    CHECKS.requirePositive("trim-interval", trimInterval);
    CHECKS.requirePositive("keep-dead-letters", keepDeadLetters);
    CHECKS.requirePositive("keep-correlated", keepCorrelated);
    CHECKS.requirePositive("keep-for-runs", keepForRuns);
    checkArgument(
        !lookback.isNegative() && lookback.compareTo(deduplicationWindow) <= 0,
        "signalbox.runtime.events.lookback must be from 0 to deduplication-window, but is %s",
        lookback);
    checkArgument(
        maxQueuedDeliveries >= deliveries,
        "signalbox.runtime.events.max-queued-deliveries must not be less than deliveries");
    checkArgument(
        maxBackoff.compareTo(minBackoff) >= 0,
        "signalbox.runtime.events.max-backoff must not be less than min-backoff");
  }

  boolean lateSubscribers() {
    return !lookback.isZero();
  }
}
