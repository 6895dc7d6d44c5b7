package io.signalbox.runtime.calllog;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Limits many short waits with one timer. A timed wait of a virtual thread would wake the JVM's
 * timer thread twice, which costs about as much as the commit that it waits for. Thread-safe.
 */
final class SharedTimeout {
  private final Duration interval;
  private volatile CompletableFuture<Boolean> expiry = CompletableFuture.completedFuture(true);

  SharedTimeout(Duration interval) {
    this.interval = interval;
  }

  /** Waits for at most the interval, and returns whether the future is done in any way. */
  boolean awaitDone(CompletableFuture<?> future) {
    if (expiry.isDone()) { // A race only starts a second timer.
      expiry =
          new CompletableFuture<Boolean>()
              .completeOnTimeout(true, interval.toNanos(), TimeUnit.NANOSECONDS);
    }
    try {
      CompletableFuture.anyOf(future, expiry).get();
    } catch (ExecutionException _) {
      // The caller reads the result itself.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The wait was interrupted.");
    }
    return future.isDone();
  }
}
