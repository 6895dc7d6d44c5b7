package io.signalbox.formats;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The options of a request. An absent option leaves the provider's default in force.
 *
 * @param cache asks the provider to cache the longest prefix that it can
 * @param extras options that only some APIs have, under their names in the Chat Completions API,
 *     such as {@code seed}, {@code n}, {@code user}, {@code service_tier} or {@code
 *     prompt_cache_key}; a provider's codec sends or reports each of them
 */
public record GenerationOptions(
    Optional<Integer> maxOutputTokens,
    Sampling sampling,
    Optional<Thinking> thinking,
    Optional<OutputFormat> format,
    Optional<CacheMarker> cache,
    Map<String, JsonNode> extras) {
  public static final GenerationOptions NONE =
      new GenerationOptions(
          Optional.empty(),
          Sampling.NONE,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Map.of());

  public GenerationOptions {
    extras = Collections.unmodifiableMap(new TreeMap<>(extras));
  }

  /** How tokens are chosen, and where the reply stops. */
  public record Sampling(
      Optional<Double> temperature,
      Optional<Double> topP,
      Optional<Integer> topK,
      List<String> stopSequences) {
    public static final Sampling NONE =
        new Sampling(Optional.empty(), Optional.empty(), Optional.empty(), List.of());

    public Sampling {
      stopSequences = List.copyOf(stopSequences);
    }
  }

  /**
   * How much the model reasons. With neither an effort nor a budget, the model decides.
   *
   * @param effort {@code none}, {@code minimal}, {@code low}, {@code medium}, {@code high}, {@code
   *     xhigh} or {@code max}; {@code none} turns reasoning off
   * @param visible whether the client asked to see the reasoning or a summary of it
   */
  public record Thinking(Optional<String> effort, Optional<Integer> budgetTokens, boolean visible) {
    /** Returns whether the client turned reasoning off. */
    public boolean isOff() {
      return effort.equals(Optional.of("none")) || budgetTokens.equals(Optional.of(0));
    }

    /** Returns the effort, derived from the budget for a provider that takes no budget. */
    public Optional<String> asEffort() {
      return effort.or(
          () ->
              budgetTokens.map(
                  it -> it == 0 ? "none" : it <= 2_048 ? "low" : it <= 12_000 ? "medium" : "high"));
    }

    /** Returns the budget, derived from the effort for a provider that takes no effort. */
    public Optional<Integer> asBudget() {
      return budgetTokens.or(
          () ->
              effort.map(
                  it ->
                      switch (it) {
                        case "none" -> 0;
                        case "minimal" -> 1_024;
                        case "low" -> 2_048;
                        case "medium" -> 8_192;
                        default -> 24_576;
                      }));
    }
  }

  /**
   * Requires the reply to be JSON.
   *
   * @param schema absent if any JSON object will do
   */
  public record OutputFormat(String name, Optional<JsonNode> schema, boolean strict) {}
}
