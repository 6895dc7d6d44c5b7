package io.signalbox.agents.guard.injection;

import java.time.Instant;

/**
 * The size and deadline of one inspection. Longer content produces more chance matches, so its
 * windows need a higher score to count.
 *
 * @param characters the total length of all texts
 */
public record Scope(int characters, Instant until) {
  private static final double SHORT = 10_000;

  /** Returns a scope for a single text without a deadline. */
  public static Scope of(String text) {
    return new Scope(text.length(), Instant.MAX);
  }

  /** Throws if the deadline has passed. */
  public void checkTime() throws TookTooLong {
    if (Instant.now().isAfter(until)) {
      throw new TookTooLong();
    }
  }

  boolean isLong() {
    return characters > SHORT;
  }

  double needed(double threshold) {
    if (!isLong() || threshold <= 0 || threshold >= 1) {
      return threshold;
    }
    double odds = Math.log(threshold / (1 - threshold)) + Math.log(characters / SHORT) / 3;
    return 1 / (1 + Math.exp(-odds));
  }
}
