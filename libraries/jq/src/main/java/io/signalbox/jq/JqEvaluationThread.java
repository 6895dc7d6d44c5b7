package io.signalbox.jq;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A dedicated thread for evaluations that exceed the caller's stack or time allowance. It has a
 * fixed stack size and counts regular expression steps, so the result is the same on every machine,
 * which a timeout could not guarantee.
 */
final class JqEvaluationThread<T> extends Thread {
  private static final long STACK_BYTES = 256L << 20;
  private static final long MAX_REGEX_STEPS = 60_000_000;

  /** Joni checks for an interrupt after this many steps, and doubles the interval each time. */
  private static final int FIRST_POLL_INTERVAL = 256;

  private static final int MAX_POLL_INTERVAL = 32_768;

  private final Supplier<T> work;
  private @Nullable T result;
  private @Nullable Throwable failure;
  private long steps;
  private int pollInterval = FIRST_POLL_INTERVAL;

  private JqEvaluationThread(Supplier<T> work) {
    super(null, null, "expression", STACK_BYTES, false);
    this.work = work;
  }

  static <T> T run(Supplier<T> work) {
    JqEvaluationThread<T> thread = new JqEvaluationThread<>(work);
    thread.setDaemon(true);
    thread.start();
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        // The evaluation is bounded and ends soon, so keep waiting.
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return thread.result();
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
  static void beforeMatch() {
    if (Thread.currentThread() instanceof JqEvaluationThread<?> thread) {
      thread.pollInterval = FIRST_POLL_INTERVAL;
      thread.steps++;
    }
  }

  /**
   * Counts steps when Joni polls during a match, and reports an interrupt once the limit is
   * exceeded.
   */
  @Override
  public boolean isInterrupted() {
    steps += pollInterval;
    pollInterval = Math.min(pollInterval * 2, MAX_POLL_INTERVAL);
    return steps > MAX_REGEX_STEPS;
  }
}
