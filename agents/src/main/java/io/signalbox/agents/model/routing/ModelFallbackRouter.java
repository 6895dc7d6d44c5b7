package io.signalbox.agents.model.routing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.CacheBuilder;
import io.signalbox.agents.model.provider.ModelTimeouts;
import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.run.Usage;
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
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Calls the models of a route in order until one answers. It blocks, so call it on a virtual
 * thread.
 */
public final class ModelFallbackRouter {
  /** The metadata field that lists every attempted model with its result and cost. */
  public static final String TRIED = "tried";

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
      String tenant, String caller, ModelRoute route, PromptProfile profile, Instant deadline) {}

  /**
   * One attempt with one model.
   *
   * @param number the attempt number, starting at 1
   * @param last whether this is the last model of the round
   */
  public record Attempt(
      ModelRoute.Target target, int number, boolean last, ModelTimeouts timeouts) {}

  private record AttemptResult(String model, ModelAnswer answer) {}

  static boolean isTransient(ModelAnswer.Failed it) {
    return it.limited().isEmpty()
        && (it.status() == 408 || it.status() == 429 || it.status() >= 500);
  }

  /**
   * Returns the first successful answer, or one failure that describes all attempts. Either
   * includes the usage of all attempts.
   */
  public ModelAnswer execute(
      RoutingRequest routingRequest, Function<Attempt, ModelAnswer> modelCall) {
    return execute(routingRequest, modelCall, () -> false);
  }

  /**
   * Calls the models in the same way, but tries no further one once {@code isFinal} holds, for
   * example because the caller has left.
   */
  public ModelAnswer execute(
      RoutingRequest routingRequest,
      Function<Attempt, ModelAnswer> modelCall,
      BooleanSupplier isFinal) {
    ModelRoute route = routingRequest.route();
    ModelTimeouts timeouts =
        new ModelTimeouts(
            route.firstToken(), route.betweenTokens(), Optional.of(routingRequest.deadline()));
    List<ModelRoute.Target> targets =
        RouteTargetSelector.select(
            route, routingRequest.profile(), routingRequest.caller(), ThreadLocalRandom.current());
    if (targets.isEmpty()) {
      return new ModelAnswer.Failed(
          400,
          "No model of route "
              + route.name()
              + " takes such a request. Check the conditions of its models.");
    }
    List<AttemptResult> attempts = new ArrayList<>();
    for (int round = 1; ; round++) {
      Map<ModelRoute.Target, Duration> retryable = new LinkedHashMap<>();
      for (ModelRoute.Target target : targets) {
        ModelAnswer answer =
            callThroughBreaker(
                routingRequest,
                new Attempt(
                    target, attempts.size() + 1, target.equals(targets.getLast()), timeouts),
                modelCall);
        attempts.add(new AttemptResult(target.model(), answer));
        if (!(answer instanceof ModelAnswer.Failed failed)
            || isFinal.getAsBoolean()
            || clock.instant().isAfter(routingRequest.deadline())) {
          return combine(attempts);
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
        return combine(attempts);
      }
      Blocking.pause(wait.get());
      targets = List.copyOf(retryable.keySet());
    }
  }

  private ModelAnswer callThroughBreaker(
      RoutingRequest routingRequest, Attempt attempt, Function<Attempt, ModelAnswer> modelCall) {
    if (routingRequest.route().name().isEmpty()) {
      return modelCall.apply(attempt);
    }
    ModelCircuitBreaker circuit =
        circuits.computeIfAbsent(
            new CircuitKey(routingRequest.tenant(), routingRequest.route(), attempt.target()),
            _ -> new ModelCircuitBreaker(routingRequest.route().circuit()));
    return circuit.execute(attempt.target(), clock, () -> modelCall.apply(attempt));
  }

  private static ModelAnswer combine(List<AttemptResult> attempts) {
    Usage totalUsage =
        attempts.stream().map(it -> it.answer().usage()).reduce(Usage.NONE, Usage::plus);
    return switch (attempts.getLast().answer()) {
      case ModelAnswer.Text it ->
          new ModelAnswer.Text(
              it.content(),
              withAttempts(it.metadata(), attempts),
              totalUsage,
              it.attached(),
              it.attachments());
      case ModelAnswer.ToolCalls it ->
          new ModelAnswer.ToolCalls(
              it.content(),
              it.calls(),
              withAttempts(it.metadata(), attempts),
              totalUsage,
              it.attached());
      case ModelAnswer.Failed it ->
          new ModelAnswer.Failed(
              it.status(),
              attempts.stream()
                  .map(
                      result ->
                          result.model() + ": " + ((ModelAnswer.Failed) result.answer()).detail())
                  .distinct()
                  .collect(Collectors.joining("; ")),
              it.retryAfter(),
              it.limited(),
              Optional.of(totalUsage),
              it.code());
    };
  }

  private static JsonNode withAttempts(JsonNode metadata, List<AttemptResult> attempts) {
    ObjectNode annotated = metadata.deepCopy();
    for (AttemptResult it : attempts) {
      ObjectNode entry =
          annotated
              .withArrayProperty(TRIED)
              .addObject()
              .put("model", it.model())
              .put("costMicros", it.answer().usage().costMicros());
      if (it.answer() instanceof ModelAnswer.Failed failed) {
        entry.put("status", failed.status()).put("error", failed.detail());
      }
    }
    return annotated;
  }
}
