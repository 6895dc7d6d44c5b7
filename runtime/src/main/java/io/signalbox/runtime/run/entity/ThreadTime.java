package io.signalbox.runtime.run.entity;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;

/**
 * The processor time of a piece of work on this thread, too much by a millisecond at most. To ask
 * the system for it costs a tenth of a quick turn, so it is asked only once in a while.
 */
final class ThreadTime {
  private static final long MOMENT = Duration.ofMillis(1).toNanos();
  private static final ThreadMXBean CPU = ManagementFactory.getThreadMXBean();
  private static final ThreadLocal<ThreadTime> OWN = ThreadLocal.withInitial(ThreadTime::new);

  private long askedAt = System.nanoTime() - MOMENT;
  private long told;
  private long began;

  private ThreadTime() {}

  /** A piece of work begins; one at a time on a thread. */
  static ThreadTime begin() {
    ThreadTime time = OWN.get();
    time.began = System.nanoTime();
    if (time.began - time.askedAt >= MOMENT) {
      time.told = CPU.getCurrentThreadCpuTime();
      time.askedAt = time.began;
    }
    return time;
  }

  /** Nanoseconds since then; not those in which the thread had to wait for long. */
  long took() {
    long passed = System.nanoTime() - began;
    return passed < MOMENT ? passed : Math.min(passed, CPU.getCurrentThreadCpuTime() - told);
  }
}
