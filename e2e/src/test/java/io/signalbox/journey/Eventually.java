package io.signalbox.journey;

import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.testing.TestTime;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/** Polls until a condition holds or a timeout expires. */
final class Eventually {
  static final Duration TIMEOUT = TestTime.scale(Duration.ofSeconds(60));
  private static final Duration PACE = Duration.ofMillis(50);

  private Eventually() {}

  static <T> T get(String what, Callable<T> look, Predicate<T> enough) throws Exception {
    return poll(what, TIMEOUT, look, enough);
  }

  static <T> T get(String what, Duration timeout, Callable<T> look, Predicate<T> enough)
      throws Exception {
    return poll(what, TestTime.scale(timeout), look, enough);
  }

  private static <T> T poll(String what, Duration timeout, Callable<T> look, Predicate<T> enough)
      throws Exception {
    long deadline = System.nanoTime() + timeout.toNanos();
    T seen = look.call();
    while (!enough.test(seen)) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError(
            what + ": not within " + timeout.toSeconds() + " s; last seen: " + seen);
      }
      RetryPause.of(PACE);
      seen = look.call();
    }
    return seen;
  }
}
