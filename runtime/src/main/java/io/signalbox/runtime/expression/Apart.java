package io.signalbox.runtime.expression;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A dedicated thread for evaluations that exceed the caller's stack or time allowance. It has a
 * fixed stack size and counts regular expression steps, so the result is the same on every machine,
 * which a timeout could not guarantee.
 */
final class Apart<T> extends Thread {
  private static final long STACK = 256L << 20;
  private static final long MOST_STEPS = 60_000_000;

  /** Joni checks for an interrupt after this many steps, and doubles the interval each time. */
  private static final int FIRST_ASKED = 256;

  private static final int LAST_ASKED = 32_768;

  private final Supplier<T> work;
  private @Nullable T result;
  private @Nullable Throwable failure;
  private long steps;
  private int asked = FIRST_ASKED;

  private Apart(Supplier<T> work) {
    super(null, null, "expression", STACK, false);
    this.work = work;
  }

  static <T> T run(Supplier<T> work) {
    Apart<T> apart = new Apart<>(work);
    apart.setDaemon(true);
    apart.start();
    boolean interrupted = false;
    while (apart.isAlive()) {
      try {
        apart.join();
      } catch (InterruptedException e) {
        // The evaluation is bounded and ends soon, so keep waiting.
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return apart.result();
  }

  private T result() {
    if (failure instanceof RuntimeException e) {
      throw e;
    }
    if (failure instanceof Error e) {
      throw e;
    }
    if (result == null) {
      throw new IllegalStateException("The evaluation thread ended without a result.");
    }
    return result;
  }

  @Override
  public void run() {
    try {
      result = work.get();
    } catch (RuntimeException | Error e) {
      failure = e;
    }
  }

  /** Resets the polling interval. Call it before using a new matcher. */
  static void matching() {
    if (Thread.currentThread() instanceof Apart<?> apart) {
      apart.asked = FIRST_ASKED;
      apart.steps++;
    }
  }

  /**
   * Counts steps when Joni polls during a match, and reports an interrupt once the limit is
   * exceeded.
   */
  @Override
  public boolean isInterrupted() {
    steps += asked;
    asked = Math.min(asked * 2, LAST_ASKED);
    return steps > MOST_STEPS;
  }
}
