package io.signalbox.runtime.run.entity;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;

/**
 * Measures the CPU time of a piece of work on this thread, overestimating by at most a millisecond.
 * The system call costs a tenth of a fast decision, so it is only made occasionally.
 */
final class ThreadCpuTimer {
  private static final long SAMPLE_INTERVAL_NANOS = Duration.ofMillis(1).toNanos();
  private static final ThreadMXBean CPU = ManagementFactory.getThreadMXBean();
  private static final ThreadLocal<ThreadCpuTimer> CURRENT =
      ThreadLocal.withInitial(ThreadCpuTimer::new);

  private long sampledAt = System.nanoTime() - SAMPLE_INTERVAL_NANOS;
  private long sampledCpuNanos;
  private long startNanos;

  private ThreadCpuTimer() {}

  /** Starts a measurement. A thread has one at a time. */
  static ThreadCpuTimer begin() {
    ThreadCpuTimer time = CURRENT.get();
    time.startNanos = System.nanoTime();
    if (time.startNanos - time.sampledAt >= SAMPLE_INTERVAL_NANOS) {
      time.sampledCpuNanos = CPU.getCurrentThreadCpuTime();
      time.sampledAt = time.startNanos;
    }
    return time;
  }

  /** Returns the nanoseconds since the start, excluding long waits. */
  long elapsedNanos() {
    long elapsed = System.nanoTime() - startNanos;
    return elapsed < SAMPLE_INTERVAL_NANOS
        ? elapsed
        : Math.min(elapsed, CPU.getCurrentThreadCpuTime() - sampledCpuNanos);
  }
}
