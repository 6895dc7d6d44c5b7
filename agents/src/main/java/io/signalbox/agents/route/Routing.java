package io.signalbox.agents.route;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.CacheBuilder;
import io.signalbox.agents.model.Load;
import io.signalbox.agents.model.Pace;
import io.signalbox.protocol.Backoff;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.run.Usage;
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
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Calls the models of a route in order until one answers. It blocks, so call it on a virtual
 * thread.
 */
public final class Routing {
  /** The metadata field that lists every attempted model with its result and cost. */
  public static final String TRIED = "tried";

  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(8));

  /** A longer Retry-After is returned to the caller instead of being waited for. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(20);

  private final Map<Place, Circuit> circuits =
      CacheBuilder.newBuilder().maximumSize(10_000).<Place, Circuit>build().asMap();
  private final InstantSource clock;

  private record Place(String tenant, ModelRoute route, ModelRoute.Leg leg) {}

  public Routing(InstantSource clock) {
    this.clock = clock;
  }

  /** One principal's request on a route, with its deadline. */
  public record Trip(String tenant, String caller, ModelRoute route, Load load, Instant until) {}

  /**
   * One attempt with one model.
   *
   * @param number the attempt number, starting at 1
   * @param last whether this is the last model of the round
   */
  public record Attempt(ModelRoute.Leg leg, int number, boolean last, Pace pace) {}

  private record Tried(String model, ModelAnswer answer) {}

  static boolean mayPass(ModelAnswer.Failed it) {
    return it.limited().isEmpty()
        && (it.status() == 408 || it.status() == 429 || it.status() >= 500);
  }

  /**
   * Returns the first successful answer, or one failure that describes all attempts. Either
   * includes the usage of all attempts.
   */
  public ModelAnswer travel(Trip trip, Function<Attempt, ModelAnswer> ask) {
    ModelRoute route = trip.route();
    Pace pace = new Pace(route.firstToken(), route.betweenTokens(), Optional.of(trip.until()));
    List<ModelRoute.Leg> legs =
        Legs.of(route, trip.load(), trip.caller(), ThreadLocalRandom.current());
    if (legs.isEmpty()) {
      return new ModelAnswer.Failed(
          400,
          "No model of route "
              + route.name()
              + " takes such a request. Check the conditions of its models.");
    }
    List<Tried> tried = new ArrayList<>();
    for (int round = 1; ; round++) {
      Map<ModelRoute.Leg, Duration> again = new LinkedHashMap<>();
      for (ModelRoute.Leg leg : legs) {
        ModelAnswer answer =
            through(
                trip, new Attempt(leg, tried.size() + 1, leg.equals(legs.getLast()), pace), ask);
        tried.add(new Tried(leg.model(), answer));
        if (!(answer instanceof ModelAnswer.Failed failed)
            || clock.instant().isAfter(trip.until())) {
          return told(tried);
        }
        if (mayPass(failed)) {
          again.put(leg, failed.retryAfter().orElse(Duration.ZERO));
        }
      }
      Optional<Duration> wait =
          again.values().stream()
              .min(Comparator.naturalOrder())
              .filter(it -> it.compareTo(LONGEST_WAIT) <= 0)
              .map(BACKOFF.after(round)::plus)
              .filter(it -> clock.instant().plus(it).isBefore(trip.until()));
      if (round > route.retries() || wait.isEmpty()) {
        return told(tried);
      }
      Patiently.pause(wait.get());
      legs = List.copyOf(again.keySet());
    }
  }

  private ModelAnswer through(Trip trip, Attempt attempt, Function<Attempt, ModelAnswer> ask) {
    if (trip.route().name().isEmpty()) {
      return ask.apply(attempt);
    }
    Circuit circuit =
        circuits.computeIfAbsent(
            new Place(trip.tenant(), trip.route(), attempt.leg()),
            _ -> new Circuit(trip.route().circuit()));
    return circuit.execute(attempt.leg(), clock, () -> ask.apply(attempt));
  }

  private static ModelAnswer told(List<Tried> tried) {
    Usage all = tried.stream().map(it -> it.answer().usage()).reduce(Usage.NONE, Usage::plus);
    return switch (tried.getLast().answer()) {
      case ModelAnswer.Text it ->
          new ModelAnswer.Text(it.content(), noted(it.metadata(), tried), all, it.attached());
      case ModelAnswer.ToolCalls it ->
          new ModelAnswer.ToolCalls(
              it.content(), it.calls(), noted(it.metadata(), tried), all, it.attached());
      case ModelAnswer.Failed it ->
          new ModelAnswer.Failed(
                  it.status(),
                  tried.stream()
                      .map(one -> one.model() + ": " + ((ModelAnswer.Failed) one.answer()).detail())
                      .distinct()
                      .collect(Collectors.joining("; ")),
                  it.retryAfter(),
                  it.limited(),
                  Optional.of(all))
              .withCode(it.errorCode());
    };
  }

  private static JsonNode noted(JsonNode metadata, List<Tried> tried) {
    ObjectNode noted = metadata.deepCopy();
    for (Tried it : tried) {
      ObjectNode line =
          noted
              .withArrayProperty(TRIED)
              .addObject()
              .put("model", it.model())
              .put("costMicros", it.answer().usage().costMicros());
      if (it.answer() instanceof ModelAnswer.Failed failed) {
        line.put("status", failed.status()).put("error", failed.detail());
      }
    }
    return noted;
  }
}
