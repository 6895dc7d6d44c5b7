package io.signalbox.protocol.outage;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only source of the current time in a node. It shows the database's time, which it advances
 * with the monotonic clock between two comparisons, so the machine's clock may be wrong or jump
 * without any effect. A process that has not reached a database shows the machine's time.
 * Thread-safe.
 */
public final class NodeClock implements InstantSource {
  /** The clock of this process. */
  public static final NodeClock SOURCE = new NodeClock(System::nanoTime, InstantSource.system());

  /** The largest difference between two clocks that counts as agreement. */
  public static final Duration TOLERANCE = Duration.ofSeconds(2);

  private static final Logger log = LoggerFactory.getLogger(NodeClock.class);
  private static final Duration MIN_JUMP = Duration.ofMinutes(1);
  private static final Duration DISTRUST_AFTER_JUMP = Duration.ofHours(1);

  private final LongSupplier nanoTime;
  private final InstantSource machine;
  private volatile Optional<Anchor> anchor = Optional.empty();
  private volatile Instant distrustUntil = Instant.MIN;

  /**
   * Relates the two clocks.
   *
   * @param origin the database's time when the monotonic clock showed zero
   * @param floor holds the time after a small correction, so that it does not run backwards
   */
  private record Anchor(Instant origin, Instant floor) {}

  NodeClock(LongSupplier nanoTime, InstantSource machine) {
    this.nanoTime = nanoTime;
    this.machine = machine;
  }

  /** Returns the current time of this process. */
  public static Instant now() {
    return SOURCE.instant();
  }

  @Override
  public Instant instant() {
    Optional<Anchor> known = anchor;
    return known.isEmpty()
        ? machine.instant()
        : Comparators.max(
            known.get().origin().plusNanos(nanoTime.getAsLong()), known.get().floor());
  }

  /**
   * Records a time that the database has shown since the given value of the monotonic clock. This
   * clock moves only as far as the reading requires, so a slow answer does not disturb it.
   */
  public synchronized void synchronize(long askedAtNanos, Instant database) {
    long nanos = nanoTime.getAsLong();
    Instant before = anchor.map(Anchor::origin).orElse(machine.instant().minusNanos(nanos));
    Instant origin =
        Comparators.max(
            database.minusNanos(nanos), Comparators.min(before, database.minusNanos(askedAtNanos)));
    Duration step = Duration.between(before, origin).abs();
    if (anchor.isPresent() && step.compareTo(MIN_JUMP) > 0) {
      distrustUntil = origin.plusNanos(nanos).plus(DISTRUST_AFTER_JUMP);
      log.warn(
          "The database's clock has jumped by {} s, or this machine was suspended. Retention pauses for an hour.",
          Duration.between(before, origin).toSeconds());
    }
    anchor =
        Optional.of(new Anchor(origin, step.compareTo(TOLERANCE) < 0 ? instant() : Instant.MIN));
  }

  /** Shows the machine's time again, so that another database's time does not count as a jump. */
  public synchronized void forgetDatabase() {
    anchor = Optional.empty();
    distrustUntil = Instant.MIN;
  }

  /** Returns how far the machine's clock is ahead of the database's. */
  public Duration machineOffset() {
    return Duration.between(instant(), machine.instant());
  }

  /** Returns whether the database's own clock has jumped in the last hour, and may jump back. */
  public boolean hasJumped() {
    return instant().isBefore(distrustUntil);
  }
}
