package io.signalbox.agents.hands.web;

import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.outcome.Stake;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Sends the HTTP requests of one call. They share one deadline, and none starts after the lease has
 * expired.
 */
public final class Talk {
  private final Wire wire;
  private final InstantSource clock;
  private final Instant deadline;
  private final Instant leaseUntil;
  private final int maxRedirects;
  private final long maxBytes;
  private final Stake stake;

  /**
   * Creates the scope of a call.
   *
   * @param stake the classifier for the call's writes
   */
  Talk(
      Wire wire,
      InstantSource clock,
      Instant deadline,
      Instant leaseUntil,
      int maxRedirects,
      long maxBytes,
      Stake stake) {
    this.wire = wire;
    this.clock = clock;
    this.deadline = deadline;
    this.leaseUntil = leaseUntil;
    this.maxRedirects = maxRedirects;
    this.maxBytes = maxBytes;
    this.stake = stake;
  }

  /** Returns a copy that limits responses to the given number of bytes. */
  public Talk upTo(long bytes) {
    return new Talk(wire, clock, deadline, leaseUntil, maxRedirects, bytes, stake);
  }

  /** Sends the request and waits for the complete response, whatever its status. */
  public Answer ask(Ask ask) throws Setback {
    var now = clock.instant();
    if (!now.isBefore(leaseUntil)) {
      throw Setback.late();
    }
    if (!now.isBefore(deadline)) {
      throw Setback.failed("timeout", 408, "The call timed out before the request was sent.");
    }
    return wire.send(ask, Duration.between(now, deadline), maxBytes);
  }

  /**
   * Acquires a lock that other calls on this node hold during their requests, waiting at most until
   * the deadline.
   */
  public void lock(ReentrantLock lock) throws Setback {
    try {
      var left = Duration.between(clock.instant(), deadline);
      if (!lock.tryLock(Math.max(0, left.toMillis()), TimeUnit.MILLISECONDS)) {
        throw Setback.failed("timeout", 408, "The call timed out before the request was sent.");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw Setback.failed(
          "communication", 503, "The call was interrupted because the gateway is stopping.");
    }
  }

  /**
   * Acquires a permit that is shared with other calls on this node, waiting at most until the
   * deadline.
   */
  public void await(Semaphore places) throws Setback {
    try {
      var left = Duration.between(clock.instant(), deadline);
      if (!places.tryAcquire(Math.max(0, left.toMillis()), TimeUnit.MILLISECONDS)) {
        throw Setback.failed("timeout", 408, "The call timed out before the request was sent.");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw Setback.failed(
          "communication", 503, "The call was interrupted because the gateway is stopping.");
    }
  }

  /** Returns the classifier for a request, depending on whether it writes. */
  Stake stake(boolean writes) {
    return writes ? stake : Stake.READ;
  }

  /** Returns how many redirects are followed before they are treated as a loop. */
  int maxRedirects() {
    return maxRedirects;
  }

  public Instant now() {
    return clock.instant();
  }
}
