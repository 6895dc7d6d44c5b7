package io.signalbox.agents.model.routing;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import io.signalbox.agents.model.provider.Deployment;
import io.signalbox.agents.model.provider.ModelTimeouts;
import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.wire.ProviderFailure;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.ExponentialBackoff;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Calls the models of a route in order until one answers. It blocks, so call it on a virtual
 * thread.
 */
public final class ModelFallbackRouter {
  private static final ExponentialBackoff BACKOFF =
      new ExponentialBackoff(Duration.ofMillis(250), Duration.ofSeconds(8));

  private static final Set<Integer> REQUEST_ERRORS = Set.of(400, 413, 422);

  /** An outage of unknown length counts as this long, so that a shorter stated wait precedes it. */
  private static final Duration UNSTATED_OUTAGE = Duration.ofMinutes(1);

  /** A longer Retry-After is returned to the caller instead of being waited for. */
  private static final Duration MAX_RETRY_AFTER = Duration.ofSeconds(20);

  private final Map<CircuitKey, ModelCircuitBreaker> circuits =
      CacheBuilder.newBuilder()
          .maximumSize(10_000)
          .<CircuitKey, ModelCircuitBreaker>build()
          .asMap();

  /** An entry lasts about as long as the prompt cache that the thread has built up elsewhere. */
  private final Cache<ThreadKey, ThreadFailures> threads =
      CacheBuilder.newBuilder()
          .maximumSize(50_000)
          .expireAfterAccess(Duration.ofMinutes(10))
          .build();

  private final InstantSource clock;

  private record ThreadKey(String tenant, String route, String thread) {}

  private record CircuitKey(String tenant, ModelRoute route, ModelRoute.Target target) {}

  public ModelFallbackRouter(InstantSource clock) {
    this.clock = clock;
  }

  /** One principal's request on a route, with its deadline. */
  public record RoutingRequest(
      String tenant,
      String caller,
      ModelRoute route,
      PromptProfile profile,
      RouteAffinity affinity,
      Instant deadline) {

    /** Returns the request for one attempt with one model, to which no conditions apply. */
    public static RoutingRequest direct(String tenant, String model, Instant deadline) {
      var profile = new PromptProfile(0, false, false, false);
      return new RoutingRequest(
          tenant, "", ModelRoute.direct(model), profile, RouteAffinity.NONE, deadline);
    }
  }

  /**
   * One attempt with one model.
   *
   * @param number the attempt number, starting at 1
   * @param next the model that follows in this round
   */
  public record Attempt(
      Deployment deployment, int number, Optional<ModelRoute.Target> next, ModelTimeouts timeouts) {
    public ModelRoute.Target target() {
      return deployment.target();
    }

    /** Returns whether this is the last model of the round. */
    public boolean last() {
      return next.isEmpty();
    }
  }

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
    var routedThread = routingRequest.affinity().thread().filter(_ -> route.models().size() > 1);
    Optional<ThreadKey> thread =
        routedThread.map(it -> new ThreadKey(routingRequest.tenant(), route.name(), it));
    ThreadFailures before = thread.map(threads::getIfPresent).orElse(ThreadFailures.NONE);
    List<ModelRoute.Target> targets =
        selectTargets(routingRequest, before, ThreadLocalRandom.current());
    if (targets.isEmpty()) {
      String detail =
          "No model of route %s takes such a request. Check the conditions of its models."
              .formatted(route.name());
      return new RoutedResult<>(
          ProviderResult.unsent(new ModelAnswer.Failed(400, detail)), List.of());
    }
    Map<ModelRoute.Target, ProviderResult<T>> latest = new LinkedHashMap<>();
    RoutedResult<T> result = callInRounds(routingRequest, targets, latest, modelCall, isFinal);
    thread.ifPresent(
        key -> {
          ThreadFailures after = before.after(latest);
          if (!after.equals(before)) {
            threads.put(key, after);
          }
        });
    return result;
  }

  /** Calls the models, and puts the latest result of each into {@code latest}. */
  private <T> RoutedResult<T> callInRounds(
      RoutingRequest routingRequest,
      List<ModelRoute.Target> selected,
      Map<ModelRoute.Target, ProviderResult<T>> latest,
      Function<Attempt, ProviderResult<T>> modelCall,
      BooleanSupplier isFinal) {
    ModelRoute route = routingRequest.route();

    List<RoutedResult.Tried> attempts = new ArrayList<>();
    List<ModelRoute.Target> targets = selected;
    for (int round = 1; ; round++) {
      Map<ModelRoute.Target, Duration> retryable = new LinkedHashMap<>();
      for (int i = 0; i < targets.size(); i++) {
        ModelRoute.Target target = targets.get(i);
        Attempt attempt =
            new Attempt(
                new Deployment(route, target, routingRequest.caller()),
                attempts.size() + 1,
                targets.stream().skip(i + 1L).findFirst(),
                ModelTimeouts.of(route, i + 1 < targets.size(), routingRequest.deadline()));
        ProviderResult<T> result = callThroughBreaker(routingRequest, attempt, modelCall);
        for (int drop = 0; drop < result.contact().droppedAfter().size(); drop++) {
          attempts.add(RoutedResult.Tried.of(target.model(), result.contact().droppedResult()));
        }
        attempts.add(RoutedResult.Tried.of(target.model(), result));
        latest.put(target, result);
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
        var failures = latest.values().stream().map(it -> (ProviderResult.Failed<T>) it).toList();
        return new RoutedResult<>(selectFailure(failures), attempts);
      }
      Blocking.pause(wait.get());
      targets = List.copyOf(retryable.keySet());
    }
  }

  private <T> ProviderResult<T> callThroughBreaker(
      RoutingRequest routingRequest,
      Attempt attempt,
      Function<Attempt, ProviderResult<T>> modelCall) {
    if (!routingRequest.route().hasName()) {
      return modelCall.apply(attempt);
    }
    ModelCircuitBreaker circuit =
        circuits.computeIfAbsent(
            new CircuitKey(routingRequest.tenant(), routingRequest.route(), attempt.target()),
            _ -> new ModelCircuitBreaker(routingRequest.route().circuit()));
    return circuit.execute(attempt.target(), clock, () -> modelCall.apply(attempt));
  }

  /**
   * Selects the failure that helps a caller most after all models have failed, which is the first
   * of these that exists.
   *
   * <ol>
   *   <li>The first model that was asked refused the request, so the caller has to change it.
   *   <li>A rate limit ends soon.
   *   <li>The prompt is too long for a model that works, and clients then shorten it.
   *   <li>The failure that passes soonest.
   *   <li>Any refusal of the request, a provider's error if the last model could not take the
   *       request, and otherwise the last failure.
   * </ol>
   *
   * @param failures the latest failure of each model, in the order in which they were first tried
   */
  private static <T> ProviderResult.Failed<T> selectFailure(
      List<ProviderResult.Failed<T>> failures) {
    Optional<ProviderResult.Failed<T>> soonest =
        failures.stream()
            .filter(it -> it.failure().mayPass() || it.failure().limited().isPresent())
            .min(Comparator.comparing(it -> expectedWait(it.failure())));
    Predicate<ProviderResult.Failed<T>> isBriefLimit =
        it -> it.status() == 429 && expectedWait(it.failure()).compareTo(UNSTATED_OUTAGE) <= 0;
    var firstSent = failures.stream().filter(it -> it.contact().hasProvider()).findFirst();
    var reported = failures.stream().filter(it -> it.details().isPresent()).findFirst();
    boolean isUntranslatable =
        failures.getLast().status() == 400 && failures.getLast().details().isEmpty();
    return firstSent
        .filter(ModelFallbackRouter::refusesRequest)
        .or(() -> soonest.filter(isBriefLimit))
        .or(() -> failures.stream().filter(ProviderResult.Failed::overflowed).findFirst())
        .or(() -> soonest)
        .or(() -> failures.stream().filter(ModelFallbackRouter::refusesRequest).findFirst())
        .or(() -> reported.filter(_ -> isUntranslatable))
        .orElse(failures.getLast());
  }

  /** A missing key, missing credit and a billed response that was unusable are no such refusals. */
  private static boolean refusesRequest(ProviderResult.Failed<?> failed) {
    // A client restores missing state, such as a message thread, when it sees the provider's code.
    boolean lacksState =
        failed.status() == 404
            && failed.details().flatMap(ProviderFailure::code).isPresent()
            && !ModelCircuitBreaker.isProviderFault(failed);
    return failed.overflowed()
        || lacksState
        || (REQUEST_ERRORS.contains(failed.status())
            && failed.details().isPresent()
            && !ModelCircuitBreaker.lacksModel(failed)
            && failed.failure().errorCode() != ErrorCode.PROVIDER_QUOTA_EXHAUSTED);
  }

  private static Duration expectedWait(ModelAnswer.Failed failure) {
    Duration unstated = failure.status() == 429 ? Duration.ZERO : UNSTATED_OUTAGE;
    Duration fallback = failure.limited().isPresent() ? ChronoUnit.FOREVER.getDuration() : unstated;
    return failure.retryAfter().orElse(fallback);
  }

  private record RankedTarget(ModelRoute.Target target, double time) {}

  /**
   * Selects the models of a route that suit a request and orders them. Models of equal order each
   * get an exponential delay at the rate of their weight, so each comes first in proportion to its
   * weight. For a thread the delay comes from a hash (weighted rendezvous hashing). All nodes
   * therefore agree without shared state, and adding or removing a model moves only the threads
   * that it gains or held.
   */
  private static List<ModelRoute.Target> selectTargets(
      RoutingRequest request, ThreadFailures failures, RandomGenerator random) {
    List<ModelRoute.Target> models = request.route().models();
    RouteAffinity affinity = request.affinity();
    Map<String, Integer> occurrences = new HashMap<>();
    List<RankedTarget> ranked = new ArrayList<>();
    for (ModelRoute.Target target : models) {
      int occurrence = occurrences.merge(target.model(), 1, Integer::sum);
      if (affinity.admits(target.model())
          && target.when().stream()
              .allMatch(it -> matches(it, request.profile(), request.caller()))) {
        var ofThread = affinity.thread().map(it -> hashedDelay(it, target.model(), occurrence));
        double delay = ofThread.orElseGet(random::nextExponential);
        ranked.add(new RankedTarget(target, delay / target.weight()));
      }
    }
    var preference =
        Comparator.<RankedTarget, Boolean>comparing(
                it -> !affinity.holder().equals(Optional.of(it.target().model())))
            .thenComparing(it -> failures.brokeOff(it.target()))
            .thenComparingInt(it -> it.target().order())
            .thenComparing(it -> failures.hasLeft(it.target()))
            .thenComparingDouble(RankedTarget::time);
    return ranked.stream().sorted(preference).map(RankedTarget::target).toList();
  }

  /** Changing this function would move every thread during a rolling upgrade. */
  private static double hashedDelay(String thread, String model, int occurrence) {
    String seed = thread + "\n" + model + "\n" + occurrence;
    long hash = Hashing.murmur3_128().hashString(seed, StandardCharsets.UTF_8).asLong();
    return -StrictMath.log(((hash >>> 11) + 1) * 0x1.0p-53);
  }

  private static boolean matches(ModelRoute.Conditions when, PromptProfile profile, String caller) {
    return profile.tokens() >= when.minInputTokens().orElse(0)
        && profile.tokens() <= when.maxInputTokens().orElse(Integer.MAX_VALUE)
        && when.tools().orElse(profile.tools()) == profile.tools()
        && when.images().orElse(profile.images()) == profile.images()
        && (when.callers().isEmpty()
            || when.callers().stream().anyMatch(it -> GlobPattern.matches(it, caller)));
  }

  /**
   * The models that have failed one thread. After one failure a thread returns to its model, which
   * still holds its cache. After a second one it stays with the model that took over.
   *
   * @param counts the number of calls in a row in which each model was unavailable
   * @param interrupted the model that broke off the latest stream, so that the client's retry needs
   *     another one
   */
  private record ThreadFailures(
      Map<ModelRoute.Target, Integer> counts, Optional<ModelRoute.Target> interrupted) {
    static final ThreadFailures NONE = new ThreadFailures(Map.of(), Optional.empty());

    boolean hasLeft(ModelRoute.Target target) {
      return counts.getOrDefault(target, 0) > 1;
    }

    boolean brokeOff(ModelRoute.Target target) {
      return interrupted.filter(target::equals).isPresent();
    }

    /** Returns the state after a call, given the latest result of each model that it tried. */
    ThreadFailures after(Map<ModelRoute.Target, ? extends ProviderResult<?>> results) {
      Map<ModelRoute.Target, Integer> next = new HashMap<>(counts);
      Optional<ModelRoute.Target> broken = Optional.empty();
      for (var it : results.entrySet()) {
        if (!(it.getValue() instanceof ProviderResult.Failed<?> failed)) {
          next.remove(it.getKey());
        } else if (ModelCircuitBreaker.isProviderFault(failed) || !failed.contact().hasProvider()) {
          next.merge(it.getKey(), 1, Integer::sum);
          if (failed.failure().errorCode() == ErrorCode.STREAM_INTERRUPTED) {
            broken = Optional.of(it.getKey());
          }
        }
      }
      return new ThreadFailures(Map.copyOf(next), broken);
    }
  }
}
