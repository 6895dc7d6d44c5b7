package io.signalbox.bench.traffic;

import java.time.Duration;

/** The timing of a stream from the stand-in model. */
public record TokenPace(Duration firstToken, int tokens, Duration interval) {
  /** The first token after 500 ms, then 250 tokens at 50 per second. */
  public static final TokenPace AGENT =
      new TokenPace(Duration.ofMillis(500), 250, Duration.ofMillis(20));

  /** Returns the pace of a stream that lasts for the given time with one token per second. */
  public static TokenPace slow(int seconds) {
    return new TokenPace(AGENT.firstToken, seconds + 1, Duration.ofSeconds(1));
  }

  public Duration total() {
    return firstToken.plus(interval.multipliedBy(tokens));
  }
}
