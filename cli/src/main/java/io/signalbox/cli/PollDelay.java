package io.signalbox.cli;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits between two polls of an external process. */
public final class PollDelay {
  private PollDelay() {}

  /** Sleeps for the duration. Returns early if the thread is interrupted. */
  public static void sleep(Duration duration) {
    long deadline = System.nanoTime() + duration.toNanos();
    long remainingNanos = duration.toNanos();
    while (remainingNanos > 0 && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(remainingNanos);
      remainingNanos = deadline - System.nanoTime();
    }
  }
}
