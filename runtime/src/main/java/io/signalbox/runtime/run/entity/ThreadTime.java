package io.signalbox.runtime.run.entity;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;

/**
 * Measures the CPU time of a piece of work on this thread, overestimating by at most a millisecond.
 * The system call costs a tenth of a fast decision, so it is only made occasionally.
 */
final class ThreadTime {
  private static final long MOMENT = Duration.ofMillis(1).toNanos();
  private static final ThreadMXBean CPU = ManagementFactory.getThreadMXBean();
  private static final ThreadLocal<ThreadTime> OWN = ThreadLocal.withInitial(ThreadTime::new);

  private long askedAt = System.nanoTime() - MOMENT;
  private long told;
  private long began;

  private ThreadTime() {}

  /** Starts a measurement. A thread has one at a time. */
  static ThreadTime begin() {
    ThreadTime time = OWN.get();
    time.began = System.nanoTime();
    if (time.began - time.askedAt >= MOMENT) {
      time.told = CPU.getCurrentThreadCpuTime();
      time.askedAt = time.began;
    }
    return time;
  }

  /** Returns the nanoseconds since the start, excluding long waits. */
  long took() {
    long passed = System.nanoTime() - began;
    return passed < MOMENT ? passed : Math.min(passed, CPU.getCurrentThreadCpuTime() - told);
  }
}
