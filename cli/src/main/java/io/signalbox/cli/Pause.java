package io.signalbox.cli;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits between two polls of an external process. */
public final class Pause {
  private Pause() {}

  /** Sleeps for the duration. Returns early if the thread is interrupted. */
  public static void of(Duration time) {
    long until = System.nanoTime() + time.toNanos();
    long left = time.toNanos();
    while (left > 0 && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(left);
      left = until - System.nanoTime();
    }
  }
}
