package io.signalbox.agents.model.routing;

import com.google.common.cache.CacheBuilder;
import io.signalbox.agents.model.provider.ModelTimeouts;
import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.ExponentialBackoff;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Calls the models of a route in order until one answers. It blocks, so call it on a virtual
 * thread.
 */
public final class ModelFallbackRouter {
  private static final ExponentialBackoff BACKOFF =
      new ExponentialBackoff(Duration.ofMillis(250), Duration.ofSeconds(8));

  /** A longer Retry-After is returned to the caller instead of being waited for. */
  private static final Duration MAX_RETRY_AFTER = Duration.ofSeconds(20);

  private final Map<CircuitKey, ModelCircuitBreaker> circuits =
      CacheBuilder.newBuilder()
          .maximumSize(10_000)
          .<CircuitKey, ModelCircuitBreaker>build()
          .asMap();
  private final InstantSource clock;

  private record CircuitKey(String tenant, ModelRoute route, ModelRoute.Target target) {}

  public ModelFallbackRouter(InstantSource clock) {
    this.clock = clock;
  }

  /** One principal's request on a route, with its deadline. */
  public record RoutingRequest(
      String tenant, String caller, ModelRoute route, PromptProfile profile, Instant deadline) {

    /** Returns the request for one attempt with one model, to which no conditions apply. */
    public static RoutingRequest direct(String tenant, String model, Instant deadline) {
      return new RoutingRequest(
          tenant,
          "",
          ModelRoute.direct(model),
          new PromptProfile(0, false, false, false),
          deadline);
    }
  }

  /**
   * One attempt with one model.
   *
   * @param number the attempt number, starting at 1
   * @param last whether this is the last model of the round
   */
  public record Attempt(
      ModelRoute.Target target, int number, boolean last, ModelTimeouts timeouts) {}

  static boolean isTransient(ModelAnswer.Failed it) {
    return it.limited().isEmpty()
        && (it.status() == 408 || it.status() == 429 || it.status() >= 500);
  }

  /**
   * Calls the models until one answers or {@code isFinal} holds, for example because the caller has
   * left.
   */
  public <T> RoutedResult<T> execute(
      RoutingRequest routingRequest,
      Function<Attempt, ProviderResult<T>> modelCall,
      BooleanSupplier isFinal) {
    ModelRoute route = routingRequest.route();
    ModelTimeouts timeouts =
        new ModelTimeouts(
            route.firstToken(), route.betweenTokens(), Optional.of(routingRequest.deadline()));
    List<ModelRoute.Target> targets =
        RouteTargetSelector.select(
            route, routingRequest.profile(), routingRequest.caller(), ThreadLocalRandom.current());
    if (targets.isEmpty()) {
      return new RoutedResult<>(
          ProviderResult.unsent(
              new ModelAnswer.Failed(
                  400,
                  "No model of route "
                      + route.name()
                      + " takes such a request. Check the conditions of its models.")),
          List.of());
    }
    List<RoutedResult.Tried> attempts = new ArrayList<>();
    ProviderResult<T> result = null;
    for (int round = 1; ; round++) {
      Map<ModelRoute.Target, Duration> retryable = new LinkedHashMap<>();
      for (ModelRoute.Target target : targets) {
        result =
            callThroughBreaker(
                routingRequest,
                new Attempt(
                    target, attempts.size() + 1, target.equals(targets.getLast()), timeouts),
                modelCall);
        result
            .contact()
            .findDropped()
            .ifPresent(it -> attempts.add(RoutedResult.Tried.of(target.model(), it)));
        attempts.add(RoutedResult.Tried.of(target.model(), result));
        ModelAnswer.Failed failed = result.findFailure().orElse(null);
        if (failed == null
            || isFinal.getAsBoolean()
            || clock.instant().isAfter(routingRequest.deadline())) {
          return new RoutedResult<>(result, attempts);
        }
        if (isTransient(failed) && failed.mayPass()) {
          retryable.put(target, failed.retryAfter().orElse(Duration.ZERO));
        }
      }
      Optional<Duration> wait =
          retryable.values().stream()
              .min(Comparator.naturalOrder())
              .filter(it -> it.compareTo(MAX_RETRY_AFTER) <= 0)
              .map(BACKOFF.after(round)::plus)
              .filter(it -> clock.instant().plus(it).isBefore(routingRequest.deadline()));
      if (round > route.retries() || wait.isEmpty()) {
        return new RoutedResult<>(Objects.requireNonNull(result), attempts);
      }
      Blocking.pause(wait.get());
      targets = List.copyOf(retryable.keySet());
    }
  }

  private <T> ProviderResult<T> callThroughBreaker(
      RoutingRequest routingRequest,
      Attempt attempt,
      Function<Attempt, ProviderResult<T>> modelCall) {
    if (routingRequest.route().name().isEmpty()) {
      return modelCall.apply(attempt);
    }
    ModelCircuitBreaker circuit =
        circuits.computeIfAbsent(
            new CircuitKey(routingRequest.tenant(), routingRequest.route(), attempt.target()),
            _ -> new ModelCircuitBreaker(routingRequest.route().circuit()));
    return circuit.execute(attempt.target(), clock, () -> modelCall.apply(attempt));
  }
}
