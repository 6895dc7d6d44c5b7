package io.signalbox.protocol.connection;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ImmutableSortedMap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A model provider that a tenant stored.
 *
 * @param baseUrl absent for the default address of the kind
 * @param apiKeySecret the secret that holds the key, as {@code NAME} or {@code NAME.FIELD}
 * @param apis the APIs that the server speaks, or none for those of the kind
 * @param prices the prices by the provider's name for a model, or by {@code *} for all its models
 * @param models the real model behind each ARN or deployment that does not show it in its name
 * @param modelInfo the fields that LiteLLM's clients are shown for each model
 */
public record ProviderDefinition(
    String name,
    String kind,
    Optional<String> baseUrl,
    Optional<String> apiKeySecret,
    List<String> apis,
    Map<String, Price> prices,
    Map<String, String> models,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, JsonNode> modelInfo,
    @JsonUnwrapped CloudAccess cloud,
    @JsonUnwrapped UpstreamAccess access) {
  /** The kind in the resource table. */
  public static final String KIND = "provider";

  public ProviderDefinition {
    apis = List.copyOf(apis);
    modelInfo = ImmutableSortedMap.copyOf(Objects.requireNonNullElse(modelInfo, Map.of()));
    prices = Collections.unmodifiableMap(new TreeMap<>(prices));
    models =
        Collections.unmodifiableMap(new TreeMap<>(Objects.requireNonNullElse(models, Map.of())));
  }

  /** Returns the secrets that the provider uses, each as {@code NAME} or {@code NAME.FIELD}. */
  public List<String> secrets() {
    var keys = Stream.concat(apiKeySecret.stream(), cloud.secrets());
    return Stream.concat(keys, access.secrets().stream()).toList();
  }

  /**
   * Dollars per million tokens. A rate that is absent equals the next more general one.
   *
   * @param tiers the rates for long prompts
   * @param above in a tier, the number of input tokens beyond which it applies
   * @param multipliers the factors by which options change the cost, by option name
   * @param units the dollars for one image, second, character or search
   * @param rates the rates of all other quantities, by their names
   */
  public record Price(
      double input,
      double output,
      Optional<Double> cachedInput,
      Optional<Double> cacheWrite,
      Optional<Double> cacheWrite1h,
      Optional<Double> reasoning,
      Optional<Integer> maxOutputTokens,
      Optional<Integer> maxInputTokens,
      Optional<List<Price>> tiers,
      Optional<Integer> above,
      Optional<Map<String, Double>> multipliers,
      Optional<Map<String, Double>> units,
      Optional<Map<String, Double>> rates) {}
}
