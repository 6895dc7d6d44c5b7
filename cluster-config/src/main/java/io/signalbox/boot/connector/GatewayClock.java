package io.signalbox.boot.connector;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * An upper bound on the gateway's current time, against which leases expire. The connector may
 * therefore give up a lease early, but never uses an expired one, whatever its own clock says. The
 * clock keeps counting while the process or machine is suspended.
 */
final class GatewayClock implements InstantSource {
  private final LongSupplier nanos;
  private final InstantSource wall;
  private volatile Reading reading;

  private record Reading(Instant gateway, long nanos, Instant wall) {}

  /** The local time of a request that the gateway answers with its own time. */
  record RequestTime(long nanos, Instant wall) {}

  GatewayClock(LongSupplier nanos, InstantSource wall) {
    this.nanos = nanos;
    this.wall = wall;
    // The local time applies until the gateway first answers, and no calls arrive before that.
    Instant now = wall.instant();
    this.reading = new Reading(now, nanos.getAsLong(), now);
  }

  RequestTime requestTime() {
    return new RequestTime(nanos.getAsLong(), wall.instant());
  }

  /** Records a time that the gateway's clock showed at some point after the request was sent. */
  void synchronize(RequestTime requestedAt, Instant gateway) {
    reading = new Reading(gateway, requestedAt.nanos(), requestedAt.wall());
  }

  /** Returns the time since the latest request that the gateway has answered. */
  Duration elapsedSince(RequestTime latest) {
    return elapsed(latest.nanos(), latest.wall());
  }

  @Override
  public Instant instant() {
    Reading latest = reading;
    return latest.gateway().plus(elapsed(latest.nanos(), latest.wall()));
  }

  /**
   * The monotonic clock may stop while a machine sleeps, but its wall clock is corrected when it
   * wakes.
   */
  private Duration elapsed(long sinceNanos, Instant sinceWall) {
    Duration monotonic = Duration.ofNanos(nanos.getAsLong() - sinceNanos);
    Duration wallClock = Duration.between(sinceWall, wall.instant());
    return monotonic.compareTo(wallClock) > 0 ? monotonic : wallClock;
  }
}
