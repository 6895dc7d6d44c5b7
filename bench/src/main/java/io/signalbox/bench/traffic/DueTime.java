package io.signalbox.bench.traffic;

import java.util.concurrent.locks.LockSupport;

/** Waits for moments on the clock of {@link System#nanoTime}, so that delays do not add up. */
public final class DueTime {
  private DueTime() {}

  /** Returns at the given moment, or at once if it has passed. */
  public static void await(long due) throws InterruptedException {
    for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
      LockSupport.parkNanos(left);
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }
}
