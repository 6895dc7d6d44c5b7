package io.signalbox.runtime.event;

import static com.google.common.base.Preconditions.checkArgument;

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
    Duration trimInterval,
    int trimBatch) {
  public EventSettings {
    atLeastOne("publications", publications);
    atLeastOne("batch", batch);
    atLeastOne("writers", writers);
    atLeastOne("deliveries", deliveries);
    atLeastOne("max-queued-deliveries", maxQueuedDeliveries);
    atLeastOne("attempts", attempts);
    atLeastOne("max-kept", maxKept);
    atLeastOne("trim-batch", trimBatch);
    positive("delivery-timeout", deliveryTimeout);
    positive("poll-interval", pollInterval);
    positive("min-backoff", minBackoff);
    positive("deduplication-window", deduplicationWindow);
    positive("trim-interval", trimInterval);
    positive("keep-dead-letters", keepDeadLetters);
    positive("keep-correlated", keepCorrelated);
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

  private static void atLeastOne(String key, int value) {
    checkArgument(
        value >= 1, "signalbox.runtime.events.%s must be at least 1, but is %s", key, value);
  }

  private static void positive(String key, Duration value) {
    if (value.isNegative() || value.isZero()) {
      throw new IllegalArgumentException(
          "signalbox.runtime.events." + key + " must be more than 0, but is " + value);
    }
  }

  boolean lateSubscribers() {
    return !lookback.isZero();
  }
}
