package io.signalbox.protocol.outage;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A monotonic clock in nanoseconds that stands still while this process does, such as in a garbage
 * collection. Silence during a pause says nothing about the database. Thread-safe.
 */
final class RunningTime implements LongSupplier {
  private static final Duration TICK = Duration.ofMillis(100);

  /** A longer gap between two ticks is a pause, of which only this much counts. */
  private static final Duration MAX_GAP = Duration.ofMillis(500);

  /** The clock of this process. */
  static final RunningTime SOURCE = new RunningTime(System::nanoTime).keepTicking();

  private record Tick(long atNanos, long runningNanos) {
    long runningAt(long nanos) {
      return runningNanos + Math.min(nanos - atNanos, MAX_GAP.toNanos());
    }
  }

  private final LongSupplier nanoTime;
  private volatile Tick last;

  RunningTime(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.last = new Tick(nanoTime.getAsLong(), 0);
  }

  @Override
  public long getAsLong() {
    return last.runningAt(nanoTime.getAsLong());
  }

  /** Notes that the process runs. One thread at a time may tick. */
  void tick() {
    long now = nanoTime.getAsLong();
    last = new Tick(now, last.runningAt(now));
  }

  private RunningTime keepTicking() {
    var _ =
        Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("running-time").factory())
            .scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    return this;
  }
}
