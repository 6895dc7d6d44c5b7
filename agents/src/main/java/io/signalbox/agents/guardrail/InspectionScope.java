package io.signalbox.agents.guardrail;

import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import java.time.Instant;

/**
 * The size and deadline of one inspection. Longer content produces more chance matches, so its
 * windows need a higher score to count.
 *
 * @param characters the total length of all texts
 */
public record InspectionScope(int characters, Instant deadline) {
  private static final double SHORT_CONTENT_LENGTH = 10_000;

  /** Returns a scope for a single text without a deadline. */
  public static InspectionScope of(String text) {
    return new InspectionScope(text.length(), Instant.MAX);
  }

  /** Throws if the deadline has passed. */
  public void checkDeadline() throws InspectionTimeoutException {
    YieldPoint.pass();
    if (NodeClock.now().isAfter(deadline)) {
      throw new InspectionTimeoutException();
    }
  }

  /** Returns whether the content is long enough to need a higher score. */
  public boolean isLong() {
    return characters > SHORT_CONTENT_LENGTH;
  }

  /** Returns the score that a window of this content needs. */
  public double adjustThreshold(double threshold) {
    if (!isLong() || threshold <= 0 || threshold >= 1) {
      return threshold;
    }
    double logOdds =
        Math.log(threshold / (1 - threshold)) + Math.log(characters / SHORT_CONTENT_LENGTH) / 3;
    return 1 / (1 + Math.exp(-logOdds));
  }
}
