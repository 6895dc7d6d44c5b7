package io.signalbox.boot.database;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Measures the current latency of journal writes. No write completes while the database hangs, so
 * the time since the last completed write also counts.
 */
public final class JournalPace implements Extension {
  private static final ExtensionId<JournalPace> ID =
      new ExtensionId<>() {
        @Override
        public JournalPace createExtension(ExtendedActorSystem system) {
          return new JournalPace();
        }
      };

  private final AtomicInteger underWay = new AtomicInteger();
  private final LongAdder ended = new LongAdder();
  private final LongAdder took = new LongAdder();
  private final AtomicLong moved = new AtomicLong();

  private JournalPace() {}

  public static JournalPace of(ActorSystem<?> system) {
    return of(system.classicSystem());
  }

  static JournalPace of(org.apache.pekko.actor.ActorSystem system) {
    return ID.get(system);
  }

  /** Records the start of a write and returns the timestamp to pass to {@link #end}. */
  long begin() {
    long now = System.nanoTime();
    if (underWay.getAndIncrement() == 0) {
      moved.set(now);
    }
    return now;
  }

  void end(long begun) {
    long now = System.nanoTime();
    took.add(now - begun);
    ended.increment();
    moved.set(now);
    underWay.decrementAndGet();
  }

  /** Returns the average write latency since the previous call. It does not block. */
  public Duration delay() {
    long many = ended.sumThenReset();
    long all = took.sumThenReset();
    long since = underWay.get() == 0 ? 0 : System.nanoTime() - moved.get();
    return Duration.ofNanos(Math.max(many == 0 ? 0 : all / many, since));
  }
}
