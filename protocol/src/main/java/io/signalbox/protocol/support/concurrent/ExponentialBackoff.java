package io.signalbox.protocol.support.concurrent;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** A delay that doubles after each failure up to a maximum, plus up to 20% of random jitter. */
public record ExponentialBackoff(Duration minDelay, Duration maxDelay) {
  /** Returns the delay after the given number of consecutive failures, counted from 1. */
  public Duration after(int failures) {
    return after(failures, ThreadLocalRandom.current().nextDouble());
  }

  /** Returns the delay for a {@code jitter} between 0 and 1 that the caller supplies. */
  public Duration after(int failures, double jitter) {
    double doubled = (double) minDelay.toMillis() * Math.pow(2, Math.max(0, failures - 1));
    double bounded = Math.min(doubled, (double) maxDelay.toMillis());
    return Duration.ofMillis(Math.round(bounded * (1 + jitter / 5)));
  }
}
