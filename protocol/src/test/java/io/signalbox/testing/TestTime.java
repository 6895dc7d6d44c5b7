package io.signalbox.testing;

import java.time.Duration;

/** Multiplies the time that a test may wait by {@code SIGNALBOX_TEST_TIME_FACTOR}. */
public final class TestTime {
  static final int FACTOR =
      Integer.parseInt(System.getenv().getOrDefault("SIGNALBOX_TEST_TIME_FACTOR", "1"));

  private TestTime() {}

  public static Duration scale(Duration timeout) {
    return timeout.multipliedBy(FACTOR);
  }

  /** Scales a timeout whose unit the caller states separately. */
  public static long scale(long timeout) {
    return timeout * FACTOR;
  }
}
