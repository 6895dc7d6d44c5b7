package io.signalbox.protocol.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.wire.RawJson;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A named fallback chain of models. The first eligible model that responds supplies the response.
 *
 * @param retries the number of extra rounds over the models whose failure was transient
 * @param timeout the deadline of an attempt without a stream, and the default of the next two
 * @param firstToken the timeout for a model's first token
 * @param betweenTokens the timeout between two tokens
 * @param cache how long an identical request of the same tenant gets the cached response
 * @param live whether tokens are streamed to the caller while a fallback is still possible
 * @param content what is stored of the route's calls; if absent, their content is kept
 * @param onOutage what the route's calls do without the database; if absent, the tenant decides
 * @param cacheMarkers whether the conversations of clients that set no cache marker get one; if
 *     absent, they do
 * @param alias the name that clients see and may use, if it has characters that a name cannot have
 */
public record ModelRoute(
    String name,
    String description,
    List<Target> models,
    int retries,
    Optional<Duration> timeout,
    Optional<Duration> firstToken,
    Optional<Duration> betweenTokens,
    CircuitBreakerConfig circuit,
    Optional<Duration> cache,
    boolean live,
    Optional<ContentRetention> content,
    Optional<OutageChoice> onOutage,
    Optional<Boolean> cacheMarkers,
    Optional<String> alias) {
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
        List.of(Target.of(model)),
        0,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        CircuitBreakerConfig.DEFAULT,
        Optional.empty(),
        true,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns whether the caller named a route, and so cannot know which model answers. */
  public boolean hasName() {
    return !name.isEmpty();
  }

  /** Returns the route whose models have this text in place of their {@code *}. */
  public ModelRoute fill(String matched) {
    return new ModelRoute(
        name,
        description,
        models.stream().map(it -> it.withModel(it.model().replace("*", matched))).toList(),
        retries,
        timeout,
        firstToken,
        betweenTokens,
        circuit,
        cache,
        live,
        content,
        onOutage,
        cacheMarkers,
        alias);
  }

  /** Returns whether the prompts and responses of the route's calls may be stored. */
  public boolean keepsContent() {
    return content.orElse(ContentRetention.KEEP) == ContentRetention.KEEP;
  }

  /**
   * One model of a route.
   *
   * @param model {@code provider/model}
   * @param order the priority; the lowest is tried first, and models of equal order share the
   *     threads by {@code weight}
   * @param maxInFlight the number of concurrent calls per node above which the model is skipped
   * @param parameters the options of requests that do not set them, under their names in the Chat
   *     Completions API
   * @param headers the headers that the provider gets in addition
   * @param secretHeaders further headers, each with the name of the secret that holds its value
   */
  public record Target(
      String model,
      int order,
      int weight,
      Optional<Conditions> when,
      Optional<Integer> maxOutputTokens,
      Optional<Integer> maxInFlight,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, JsonNode> parameters,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> headers,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> secretHeaders) {

    @JsonCreator
    public Target(
        String model,
        int order,
        int weight,
        Optional<Conditions> when,
        Optional<Integer> maxOutputTokens,
        Optional<Integer> maxInFlight,
        @Nullable Map<String, JsonNode> parameters,
        @Nullable Map<String, String> headers,
        @Nullable Map<String, String> secretHeaders) {
      this.model = model;
      this.order = order;
      this.weight = weight;
      this.when = when;
      this.maxOutputTokens = maxOutputTokens;
      this.maxInFlight = maxInFlight;
      this.parameters = sorted(parameters);
      this.headers = sorted(headers);
      this.secretHeaders = sorted(secretHeaders);
    }

    private static <T> Map<String, T> sorted(@Nullable Map<String, T> map) {
      return map == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(map));
    }

    /** Returns a model without conditions, limits or options. */
    public static Target of(String model) {
      return new Target(
          model,
          0,
          1,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Map.of(),
          Map.of(),
          Map.of());
    }

    /** Returns the output limit of a request that sets none. */
    public Optional<Integer> presetOutputTokens() {
      return parameters.isEmpty()
          ? Optional.empty()
          : ChatFormat.maxOutputTokens(Json.object().setAll(parameters));
    }

    /** Returns a request that has only the parameters. */
    public RawJson parametersAsRequest() {
      return RawJson.of(Json.object().setAll(parameters));
    }

    private Target withModel(String other) {
      return new Target(
          other,
          order,
          weight,
          when,
          maxOutputTokens,
          maxInFlight,
          parameters,
          headers,
          secretHeaders);
    }
  }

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
