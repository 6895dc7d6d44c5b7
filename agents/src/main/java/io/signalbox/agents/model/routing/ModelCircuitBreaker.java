package io.signalbox.agents.model.routing;

import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.agents.resilience.CircuitBreaker;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.wire.ProviderFailure;
import io.signalbox.protocol.model.ModelRoute;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The circuit breaker of one model of a route on this node. Unlike Pekko's breaker, it also stays
 * open for the duration of a Retry-After header.
 */
final class ModelCircuitBreaker {
  private static final Set<ErrorCode> NOT_THE_PROVIDERS =
      Set.of(
          ErrorCode.CALLER_KEY_REFUSED,
          ErrorCode.REQUEST_TOO_LARGE,
          ErrorCode.OVERLOADED,
          ErrorCode.INTERNAL_ERROR);

  private final CircuitBreaker breaker;
  private volatile int status;

  ModelCircuitBreaker(ModelRoute.CircuitBreakerConfig rule) {
    this.breaker =
        new CircuitBreaker(
            rule.failures(), rule.resetAfter(), CircuitBreaker.LateCalls.COUNT, _ -> {});
  }

  /** Makes the call if the circuit admits it, and otherwise returns the reason as a failure. */
  <T> ProviderResult<T> execute(
      ModelRoute.Target target, InstantSource clock, Supplier<ProviderResult<T>> call) {
    Instant now = clock.instant();
    return switch (breaker.acquire(now, target.maxInFlight().orElse(Integer.MAX_VALUE))) {
      case CircuitBreaker.Open(Instant openUntil) -> {
        String reason = "skipped because its circuit is open until " + openUntil;
        yield skipped(status, reason, Duration.between(now, openUntil), ErrorCode.CIRCUIT_OPEN);
      }
      case CircuitBreaker.Saturated(int inFlight) -> {
        String reason = "skipped because it has " + inFlight + " calls in flight";
        yield skipped(429, reason, Duration.ofSeconds(1), ErrorCode.OVERLOADED);
      }
      case CircuitBreaker.Permit permit -> {
        ProviderResult<T> answer;
        try {
          answer = call.get();
        } catch (RuntimeException | Error e) {
          permit.release(clock.instant());
          throw e;
        }
        recordAnswer(permit, answer, clock.instant());
        yield answer;
      }
    };
  }

  private static <T> ProviderResult<T> skipped(
      int status, String reason, Duration retryAfter, ErrorCode code) {
    return ProviderResult.unsent(
        new ModelAnswer.Failed(status, reason, Optional.of(retryAfter)).withCode(code));
  }

  private void recordAnswer(CircuitBreaker.Permit permit, ProviderResult<?> answer, Instant now) {
    if (!(answer instanceof ProviderResult.Failed<?> failed)) {
      permit.succeed(now);
    } else if (isProviderFault(failed)) {
      status = failed.status() == 429 ? 429 : 503;
      permit.fail(now, failed.failure().retryAfter().orElse(Duration.ZERO));
    } else {
      permit.release(now);
    }
  }

  /**
   * Returns whether another caller's request would have failed too. Failures of one request, of a
   * budget or of the gateway do not count. A 404 counts only if it is about the model. A 400 never
   * counts, because a provider also answers so if only one of its APIs lacks the model.
   */
  static boolean isProviderFault(ProviderResult.Failed<?> failed) {
    ModelAnswer.Failed failure = failed.failure();
    return failed.contact().hasProvider()
        && (ModelFallbackRouter.isTransient(failure)
            || failure.status() == 401
            || (failure.status() == 404 && lacksModel(failed)))
        && !NOT_THE_PROVIDERS.contains(failure.errorCode())
        && !failed.overflowed()
        && !failure.wroteMalformedCall();
  }

  /** Every 404 has the gateway's code for a missing model, so the provider's own code decides. */
  static boolean lacksModel(ProviderResult.Failed<?> failed) {
    Optional<String> code = failed.details().flatMap(ProviderFailure::code);
    return failed.failure().errorCode() == ErrorCode.MODEL_NOT_FOUND
        && (failed.status() != 404 || code.equals(Optional.of(ErrorCode.MODEL_NOT_FOUND.id())));
  }
}
