package io.signalbox.agents.model.provider.transport;

import java.time.Duration;

/**
 * Decides how long a stream waits before it reads again. Waking up and writing to the client cost
 * far more than a token does, so a busy node passes on several tokens of a stream at once.
 *
 * @param maxDelay the longest wait; zero turns pacing off
 */
public record StreamPacing(Duration maxDelay) {
  /** Passes on every token at once. */
  public static final StreamPacing NONE = new StreamPacing(Duration.ZERO);

  /** This lets a node's streams wake up about 5 000 times a second in total. */
  private static final Duration DELAY_PER_CALL = Duration.ofNanos(200_000);

  /** With fewer calls, the delay would be too short to collect several tokens. */
  private static final int MIN_CALLS = 100;

  /** Returns the wait for a node with this many calls in flight. */
  Duration delay(int calls) {
    Duration delay = calls < MIN_CALLS ? Duration.ZERO : DELAY_PER_CALL.multipliedBy(calls);
    return delay.compareTo(maxDelay) < 0 ? delay : maxDelay;
  }
}
