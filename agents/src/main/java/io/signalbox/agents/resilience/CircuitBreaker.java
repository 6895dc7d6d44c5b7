package io.signalbox.agents.resilience;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * The circuit breaker for tools and for the models of a route. It opens after a number of
 * consecutive failures, or for as long as a failure's {@code Retry-After} asks. After the reset
 * timeout it admits one trial call at a time until a call succeeds.
 *
 * <p>Instances are thread-safe and never block. Callers supply the current time.
 */
public final class CircuitBreaker {
  /** Whether calls are admitted: all of them, one at a time, or none. */
  public enum Phase {
    CLOSED,
    HALF_OPEN,
    OPEN
  }

  /** How calls are treated that are still in flight when the circuit opens. */
  public enum LateCalls {
    /** Their results are recorded, and the trial call waits until they have ended. */
    COUNT,
    /** They have no further effect on the circuit. */
    IGNORE
  }

  /** The phase and the number of consecutive failures at one instant. */
  public record Status(Phase phase, int failures) {}

  /** The result of asking to make a call. */
  public sealed interface Decision {}

  /** The call is rejected because the circuit is open until the given time. */
  public record Open(Instant until) implements Decision {}

  /** The call is rejected because no further concurrent call is allowed. */
  public record Saturated(int inFlight) implements Decision {}

  /** The call is admitted. The caller ends it exactly once, with one of the three methods. */
  public final class Permit implements Decision {
    private final long issuedIn = generation;

    private Permit() {}

    /** Ends the call and resets the count of consecutive failures. */
    public void succeed(Instant now) {
      end(this, now, () -> failures = 0);
    }

    /** Ends the call as a failure and keeps the circuit open for at least {@code retryAfter}. */
    public void fail(Instant now, Duration retryAfter) {
      end(this, now, () -> recordFailure(now, retryAfter));
    }

    /** Ends a call whose result says nothing about the health of the dependency. */
    public void release(Instant now) {
      end(this, now, () -> {});
    }
  }

  private final int failureThreshold;
  private final Duration resetTimeout;
  private final LateCalls lateCalls;
  private final Consumer<Phase> listener;
  private int failures;
  private int inFlight;
  private long generation;
  private Instant openUntil = Instant.MIN;
  private Phase phase = Phase.CLOSED;

  /**
   * Creates a closed circuit breaker.
   *
   * @param failureThreshold the consecutive failures that open the circuit, or 0 for no limit
   * @param listener receives each change of phase while the lock is held, so it must not block
   */
  public CircuitBreaker(
      int failureThreshold, Duration resetTimeout, LateCalls lateCalls, Consumer<Phase> listener) {
    this.failureThreshold = failureThreshold;
    this.resetTimeout = resetTimeout;
    this.lateCalls = lateCalls;
    this.listener = listener;
  }

  /**
   * Asks to make a call. {@code maxInFlight} limits concurrent calls while the circuit is closed.
   */
  public synchronized Decision acquire(Instant now, int maxInFlight) {
    updatePhase(now);
    if (phase == Phase.OPEN) {
      return new Open(openUntil);
    }
    if (inFlight >= (phase == Phase.HALF_OPEN ? 1 : maxInFlight)) {
      return new Saturated(inFlight);
    }
    inFlight++;
    return new Permit();
  }

  /** Returns the current status, and notifies the listener if time has changed the phase. */
  public synchronized Status status(Instant now) {
    updatePhase(now);
    return new Status(phase, failures);
  }

  private synchronized void end(Permit permit, Instant now, Runnable recordResult) {
    if (permit.issuedIn == generation) {
      inFlight--;
      recordResult.run();
      updatePhase(now);
    }
  }

  private void recordFailure(Instant now, Duration retryAfter) {
    failures++;
    Duration delay = isTripped() ? Collections.max(List.of(retryAfter, resetTimeout)) : retryAfter;
    if (delay.isPositive()) {
      openUntil = Collections.max(List.of(openUntil, now.plus(delay)));
      if (lateCalls == LateCalls.IGNORE) {
        generation++;
        inFlight = 0;
      }
    }
  }

  private boolean isTripped() {
    return failureThreshold > 0 && failures >= failureThreshold;
  }

  private void updatePhase(Instant now) {
    Phase current =
        now.isBefore(openUntil) ? Phase.OPEN : isTripped() ? Phase.HALF_OPEN : Phase.CLOSED;
    if (current != phase) {
      phase = current;
      listener.accept(current);
    }
  }
}
