package io.signalbox.sandbox;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Faults injected to test failure handling: held responses, outages and rate limits. */
final class SandboxFaultInjector {
  private static final Duration MAX_HOLD = Duration.ofMinutes(10);

  /** Holds a response back after its effect has been stored. */
  record Hold(
      String service,
      String operation,
      CountDownLatch released,
      AtomicBoolean dropped,
      Duration maxDuration) {
    /** Waits for the hold to end and returns whether the response should be sent. */
    boolean await() {
      try {
        boolean wasReleased = released.await(maxDuration.toMillis(), TimeUnit.MILLISECONDS);
        if (!wasReleased) {
          released.countDown();
        }
        return !dropped.get();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
  }

  private record Limit(String service, String operation, int remaining, int retryAfter) {}

  private record Outage(String service, Instant until) {}

  private final List<Hold> pendingHolds = new ArrayList<>();
  private final List<Hold> activeHolds = new ArrayList<>();
  private final List<Limit> limits = new ArrayList<>();
  private final List<Outage> outages = new ArrayList<>();

  /**
   * Holds the response to the next call of the operation. Without a duration, it is held until
   * released.
   */
  synchronized void hold(String service, String operation, Optional<Duration> duration) {
    pendingHolds.add(
        new Hold(
            service,
            operation,
            new CountDownLatch(1),
            new AtomicBoolean(),
            duration.orElse(MAX_HOLD)));
  }

  /** The next {@code times} calls of this operation are refused. */
  synchronized void limit(String service, String operation, int times, int retryAfter) {
    limits.add(new Limit(service, operation, times, retryAfter));
  }

  /** Starts an outage. An empty service name affects all services. */
  synchronized void outage(String service, Duration duration) {
    outages.add(new Outage(service, Instant.now().plus(duration)));
  }

  /**
   * Sends or drops all held responses and cancels unused holds. Returns the number that were held.
   */
  synchronized int release(boolean drop) {
    int held = activeHolds.size();
    activeHolds.forEach(
        hold -> {
          hold.dropped().set(drop);
          hold.released().countDown();
        });
    activeHolds.clear();
    pendingHolds.clear();
    return held;
  }

  synchronized List<Hold> held() {
    activeHolds.removeIf(hold -> hold.released().getCount() == 0);
    return List.copyOf(activeHolds);
  }

  synchronized Optional<Hold> takeHold(String service, String operation) {
    Iterator<Hold> iterator = pendingHolds.iterator();
    while (iterator.hasNext()) {
      Hold hold = iterator.next();
      if (hold.service().equals(service) && hold.operation().equals(operation)) {
        iterator.remove();
        activeHolds.add(hold);
        return Optional.of(hold);
      }
    }
    return Optional.empty();
  }

  synchronized Optional<Integer> takeLimit(String service, String operation) {
    for (int i = 0; i < limits.size(); i++) {
      Limit it = limits.get(i);
      if (it.service().equals(service) && it.operation().equals(operation)) {
        if (it.remaining() <= 1) {
          limits.remove(i);
        } else {
          limits.set(i, new Limit(service, operation, it.remaining() - 1, it.retryAfter()));
        }
        return Optional.of(it.retryAfter());
      }
    }
    return Optional.empty();
  }

  synchronized boolean isDown(String service) {
    Instant now = Instant.now();
    outages.removeIf(outage -> outage.until().isBefore(now));
    return outages.stream()
        .anyMatch(outage -> outage.service().isEmpty() || outage.service().equals(service));
  }
}
