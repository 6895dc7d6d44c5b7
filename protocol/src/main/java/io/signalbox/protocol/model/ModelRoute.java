package io.signalbox.protocol.model;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A named fallback chain of models. The first eligible model that responds supplies the response.
 *
 * @param retries the number of extra rounds over the models whose failure was transient
 * @param firstToken the timeout for a model's first token
 * @param betweenTokens the timeout between two tokens
 * @param cache how long an identical request of the same tenant gets the cached response
 * @param live whether tokens are streamed to the caller while a fallback is still possible
 * @param content what is stored of the route's calls; if absent, their content is kept
 * @param onOutage what the route's calls do without the database; if absent, the tenant decides
 */
public record ModelRoute(
    String name,
    String description,
    List<Target> models,
    int retries,
    Optional<Duration> firstToken,
    Optional<Duration> betweenTokens,
    CircuitBreakerConfig circuit,
    Optional<Duration> cache,
    boolean live,
    Optional<ContentRetention> content,
    Optional<OutageChoice> onOutage) {
  /** The resource kind of routes in the catalog. */
  public static final String KIND = "model-route";

  /** The prefix of a route's name, used in place of a provider name. */
  public static final String PREFIX = "route/";

  public ModelRoute {
    models = List.copyOf(models);
  }

  /** Returns a route to one model without retries, which are left to the caller. */
  public static ModelRoute direct(String model) {
    return new ModelRoute(
        "",
        "",
        List.of(new Target(model, 0, 1, Optional.empty(), Optional.empty(), Optional.empty())),
        0,
        Optional.empty(),
        Optional.empty(),
        CircuitBreakerConfig.DEFAULT,
        Optional.empty(),
        true,
        Optional.empty(),
        Optional.empty());
  }

  /** Returns whether the prompts and responses of the route's calls may be stored. */
  public boolean keepsContent() {
    return content.orElse(ContentRetention.KEEP) == ContentRetention.KEEP;
  }

  /**
   * One model of a route.
   *
   * @param model {@code provider/model}
   * @param order the priority; the lowest is tried first, and ties are broken at random by {@code
   *     weight}
   * @param maxInFlight the number of concurrent calls per node above which the model is skipped
   */
  public record Target(
      String model,
      int order,
      int weight,
      Optional<Conditions> when,
      Optional<Integer> maxOutputTokens,
      Optional<Integer> maxInFlight) {}

  /**
   * The conditions under which a model is eligible. All that are set must hold. Token counts are
   * estimates.
   *
   * @param callers patterns of principals; an empty list matches every caller
   */
  public record Conditions(
      Optional<Integer> minInputTokens,
      Optional<Integer> maxInputTokens,
      Optional<Boolean> tools,
      Optional<Boolean> images,
      List<String> callers) {
    public Conditions {
      callers = List.copyOf(callers);
    }
  }

  /**
   * After {@code failures} consecutive failures, a node skips a model for {@code resetAfter}. Zero
   * disables the circuit breaker.
   */
  public record CircuitBreakerConfig(int failures, Duration resetAfter) {
    public static final CircuitBreakerConfig DEFAULT =
        new CircuitBreakerConfig(5, Duration.ofSeconds(30));
  }
}
