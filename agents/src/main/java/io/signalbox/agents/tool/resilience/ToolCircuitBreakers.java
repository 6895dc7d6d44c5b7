package io.signalbox.agents.tool.resilience;

import io.signalbox.agents.resilience.CircuitBreaker;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.cluster.CancellationSignal;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolHealth;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import kamon.Kamon;
import kamon.metric.Metric;
import kamon.tag.TagSet;
import org.apache.pekko.actor.Scheduler;
import scala.concurrent.ExecutionContext;

/**
 * Holds the circuit breaker and bulkhead of each tool on this node. A tool that fails repeatedly is
 * not called for a while, and no tool can take all permits. Probes bypass both.
 */
public final class ToolCircuitBreakers implements ToolHealth.Source {
  private record Key(String tenant, String tool) {}

  private final ToolResilienceSettings settings;
  private final Scheduler scheduler;
  private final Map<Key, ToolCircuitBreaker> breakers = new ConcurrentHashMap<>();

  public ToolCircuitBreakers(ToolResilienceSettings settings, Scheduler scheduler) {
    this.settings = settings;
    this.scheduler = scheduler;
  }

  /** Executes the call if the tool's circuit breaker and bulkhead allow it. */
  public Outcome execute(Perform request, Supplier<Outcome> call) {
    if (request.mode() != Perform.Mode.SEND || request.tool().isEmpty()) {
      return call.get();
    }
    return breakerFor(request.run().tenant(), request.tool().get()).execute(call);
  }

  /** Returns the tool's breaker. A tool whose settings have changed gets a new one. */
  private ToolCircuitBreaker breakerFor(String tenant, ToolDefinition tool) {
    ToolResilienceSettings effective = settings.withOverrides(tool.fuse());
    if (breakers.size() > settings.maxTrackedTools()) {
      breakers.values().removeIf(ToolCircuitBreaker::isIdle);
    }
    return breakers.compute(
        new Key(tenant, tool.name()),
        (key, existing) ->
            existing != null && existing.settings.equals(effective)
                ? existing
                : new ToolCircuitBreaker(key.tenant(), key.tool(), effective, scheduler));
  }

  @Override
  public Optional<ToolHealth> of(String tenant, String tool) {
    return Optional.ofNullable(breakers.get(new Key(tenant, tool))).map(ToolCircuitBreaker::health);
  }

  /**
   * The circuit breaker and bulkhead of one tool on this node. It blocks, so call it on a virtual
   * thread.
   */
  private static final class ToolCircuitBreaker {
    private static final Metric.Gauge CIRCUIT_STATE =
        Kamon.gauge(
            "signalbox.tool.circuit",
            "State of a tool's circuit breaker: 0 is closed, 1 is half-open, 2 is open.");
    private static final Metric.Counter REJECTED_CALLS =
        Kamon.counter(
            "signalbox.tool.refused",
            "Number of calls rejected because the circuit was open or the concurrency limit was"
                + " reached.");
    private static final long ORIGIN_NANOS = System.nanoTime();
    private static final Duration MIN_RETRY_AFTER = Duration.ofMillis(1);

    final ToolResilienceSettings settings;
    private final String tool;
    private final TagSet tags;
    private final Semaphore permits;
    private final Scheduler scheduler;
    private final CircuitBreaker breaker;

    ToolCircuitBreaker(
        String tenant, String tool, ToolResilienceSettings settings, Scheduler scheduler) {
      this.settings = settings;
      this.tool = tool;
      this.tags = TagSet.of("tool", tool).withTag("tenant", tenant);
      this.permits = new Semaphore(settings.maxConcurrentCalls(), true);
      this.scheduler = scheduler;
      this.breaker =
          new CircuitBreaker(
              settings.failures(),
              settings.resetAfter(),
              CircuitBreaker.LateCalls.IGNORE,
              this::publishPhase);
    }

    /** Returns monotonic time, so that a change of the system clock does not affect the circuit. */
    private static Instant now() {
      return Instant.EPOCH.plusNanos(System.nanoTime() - ORIGIN_NANOS);
    }

    private void publishPhase(CircuitBreaker.Phase phase) {
      int value =
          switch (phase) {
            case CLOSED -> 0;
            case HALF_OPEN -> 1;
            case OPEN -> 2;
          };
      CIRCUIT_STATE.withTags(tags).update(value);
      if (phase == CircuitBreaker.Phase.OPEN) {
        // The gauge must change to half-open even if no call arrives.
        Runnable refresh = () -> breaker.status(now());
        try {
          scheduler.scheduleOnce(
              settings.resetAfter(), refresh, ExecutionContext.fromExecutor(Runnable::run));
        } catch (IllegalStateException | IllegalArgumentException _) {
          // The scheduler has stopped or the delay exceeds its range. The next call updates the
          // gauge.
        }
      }
    }

    Outcome execute(Supplier<Outcome> call) {
      try {
        if (!permits.tryAcquire(settings.queueTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
          String detail =
              "%d calls of %s are in flight on this node, which is its limit"
                  .formatted(settings.maxConcurrentCalls(), tool);
          return reject("bulkhead", detail, Duration.ofSeconds(1));
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return reject("stopping", "the gateway is stopping", Duration.ofSeconds(2));
      }
      try {
        Instant now = now();
        return switch (breaker.acquire(now, Integer.MAX_VALUE)) {
          case CircuitBreaker.Permit permit -> execute(permit, call);
          case CircuitBreaker.Open(Instant until) -> rejectAsOpen(Duration.between(now, until));
          case CircuitBreaker.Saturated _ -> rejectAsOpen(Duration.ZERO);
        };
      } finally {
        permits.release();
      }
    }

    private static Outcome execute(CircuitBreaker.Permit permit, Supplier<Outcome> call) {
      boolean failed = true;
      try {
        Outcome outcome = call.get();
        failed = countsAsFailure(outcome);
        return outcome;
      } finally {
        if (failed) {
          permit.fail(now(), Duration.ZERO);
        } else {
          permit.succeed(now());
        }
      }
    }

    private Outcome rejectAsOpen(Duration remaining) {
      Duration left = Collections.max(List.of(MIN_RETRY_AFTER, remaining));
      String detail =
          "the circuit of %s is open after %d failures in a row, and a trial call is allowed in %d ms"
              .formatted(tool, settings.failures(), left.toMillis());
      return reject("circuit", detail, left);
    }

    private Outcome reject(String reason, String detail, Duration retryAfter) {
      REJECTED_CALLS.withTags(tags.withTag("why", reason)).increment();
      String message = "The call was rejected and nothing was sent: " + detail + ".";
      return new Outcome.Failed("communication", 503, message, Optional.of(retryAfter))
          .withCode(reason.equals("circuit") ? ErrorCode.CIRCUIT_OPEN : ErrorCode.OVERLOADED);
    }

    /**
     * Returns whether the outcome counts against the circuit: no response, a timeout, or a server
     * error.
     */
    private static boolean countsAsFailure(Outcome outcome) {
      if (CancellationSignal.current().isCancelled()) {
        return false; // A server that stops a cancelled call does not answer it.
      }
      return switch (outcome) {
        case Outcome.Unknown it ->
            !it.repeats() && it.answer().map(ToolCircuitBreaker::isServerFailure).orElse(true);
        case Outcome.Failed it -> isServerFailure(it);
        case Outcome.Succeeded _, Outcome.Absent _ -> false;
      };
    }

    private static boolean isServerFailure(Outcome.Failed it) {
      return (it.kind().equals("communication") || it.kind().equals("timeout"))
          && (it.status() >= 500 || it.status() == 408);
    }

    boolean isIdle() {
      return breaker.status(now()).phase() == CircuitBreaker.Phase.CLOSED
          && permits.availablePermits() == settings.maxConcurrentCalls();
    }

    ToolHealth health() {
      CircuitBreaker.Status status = breaker.status(now());
      return new ToolHealth(
          switch (status.phase()) {
            case CLOSED -> "closed";
            case HALF_OPEN -> "half-open";
            case OPEN -> "open";
          },
          status.phase() == CircuitBreaker.Phase.CLOSED ? status.failures() : settings.failures(),
          settings.maxConcurrentCalls() - permits.availablePermits());
    }
  }
}
