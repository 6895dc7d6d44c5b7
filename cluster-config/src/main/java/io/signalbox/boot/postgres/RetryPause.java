package io.signalbox.boot.postgres;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pauses between two attempts. Use it only on threads that may block. */
public final class RetryPause {
  private static final Logger log = LoggerFactory.getLogger(RetryPause.class);

  private RetryPause() {}

  public static void of(Duration duration) throws InterruptedIOException {
    try {
      if (!new CountDownLatch(1).await(duration.toMillis(), TimeUnit.MILLISECONDS)) {
        log.trace("Paused for {}.", duration);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(
          "The thread was interrupted while waiting for the database.");
    }
  }
}
