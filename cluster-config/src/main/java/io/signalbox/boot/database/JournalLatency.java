package io.signalbox.boot.database;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Measures the current latency of journal writes. No write completes while the database hangs, so
 * the time since the last completed write also counts.
 */
public final class JournalLatency implements Extension {
  private static final ExtensionId<JournalLatency> ID = _ -> new JournalLatency();

  private final AtomicInteger inFlight = new AtomicInteger();
  private final LongAdder completed = new LongAdder();
  private final LongAdder totalNanos = new LongAdder();
  private final AtomicLong lastProgressAt = new AtomicLong();

  private JournalLatency() {}

  public static JournalLatency of(ActorSystem<?> system) {
    return of(system.classicSystem());
  }

  static JournalLatency of(org.apache.pekko.actor.ActorSystem system) {
    return ID.get(system);
  }

  /** Records the start of a write and returns the timestamp to pass to {@link #end}. */
  long begin() {
    long now = System.nanoTime();
    if (inFlight.getAndIncrement() == 0) {
      lastProgressAt.set(now);
    }
    return now;
  }

  void end(long startedAt) {
    long now = System.nanoTime();
    totalNanos.add(now - startedAt);
    completed.increment();
    lastProgressAt.set(now);
    inFlight.decrementAndGet();
  }

  /** Returns the average write latency since the previous call. It does not block. */
  public Duration delay() {
    long count = completed.sumThenReset();
    long total = totalNanos.sumThenReset();
    long stalledFor = inFlight.get() == 0 ? 0 : System.nanoTime() - lastProgressAt.get();
    return Duration.ofNanos(Math.max(count == 0 ? 0 : total / count, stalledFor));
  }
}
