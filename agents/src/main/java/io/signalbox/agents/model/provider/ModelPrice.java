package io.signalbox.agents.model.provider;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import io.signalbox.protocol.llm.TokenUsage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The price of a model's tokens.
 *
 * @param tiers the rates for long prompts, in ascending order of their thresholds
 * @param maxOutputTokens the length of the longest response that the model can produce
 * @param maxInputTokens the length of the longest prompt, which lists of models show
 */
public record ModelPrice(
    TokenRates rates,
    List<Tier> tiers,
    Optional<Integer> maxOutputTokens,
    Optional<Integer> maxInputTokens) {
  /** The rates for all tokens of a call that has more than {@code above} input tokens. */
  public record Tier(long above, TokenRates rates) {}

  public ModelPrice {
    tiers = tiers.stream().sorted(Comparator.comparingLong(Tier::above)).toList();
    List<Long> thresholds = tiers.stream().map(Tier::above).toList();
    if (thresholds.stream().filter(it -> it > 0).distinct().count() < tiers.size()) {
      throw new IllegalArgumentException(
          "Each tier needs a positive value of its own for above, not " + thresholds + ".");
    }
    if (maxInputTokens.filter(it -> it < 1).isPresent()) {
      throw new IllegalArgumentException(
          "max-input-tokens must be at least 1, not " + maxInputTokens.get() + ".");
    }
    if (maxOutputTokens.filter(it -> it < 1).isPresent()) {
      throw new IllegalArgumentException(
          "max-output-tokens must be at least 1, not " + maxOutputTokens.get() + ".");
    }
  }

  /** Creates a price with one rate for input and one for output, in dollars per million tokens. */
  public ModelPrice(double input, double output) {
    this(TokenRates.of(input, output), List.of(), Optional.empty(), Optional.empty());
  }

  /** Reads prices that are keyed by model name. */
  static Map<String, ModelPrice> readAll(Config prices) {
    return prices.root().keySet().stream()
        .collect(Collectors.toUnmodifiableMap(model -> model, model -> read(prices, model)));
  }

  private static ModelPrice read(Config prices, String model) {
    try {
      Config price = prices.getConfig(ConfigUtil.joinPath(model));
      return new ModelPrice(
          readRates(price, "max-input-tokens", "max-output-tokens", "tiers"),
          price.hasPath("tiers")
              ? price.getConfigList("tiers").stream().map(ModelPrice::readTier).toList()
              : List.of(),
          Optional.of("max-output-tokens").filter(price::hasPath).map(price::getInt),
          Optional.of("max-input-tokens").filter(price::hasPath).map(price::getInt));
    } catch (ConfigException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "prices.\"" + model + "\" is not a valid price. " + e.getMessage(), e);
    }
  }

  private static Tier readTier(Config tier) {
    TokenRates rates = readRates(tier, "above");
    return new Tier(tier.getLong("above"), rates);
  }

  private static TokenRates readRates(Config config, String... otherKeys) {
    List<String> known = Stream.concat(TokenRates.KEYS.stream(), Stream.of(otherKeys)).toList();
    for (String key : config.root().keySet()) {
      if (!known.contains(key)) {
        throw new IllegalArgumentException(
            "The key \"" + key + "\" is unknown. Use " + String.join(", ", known) + ".");
      }
    }
    return TokenRates.from(config);
  }

  /** Returns the cost of a call in millionths of a dollar. */
  public long costMicros(TokenUsage usage) {
    return ratesUpTo(usage.input()).toList().getLast().costMicros(usage);
  }

  /** Returns the highest cost of any call that has at most this many tokens. */
  public long maxCostMicros(long inputTokens, long outputTokens) {
    return ratesUpTo(inputTokens)
        .mapToLong(it -> it.maxCostMicros(inputTokens, outputTokens))
        .max()
        .orElseThrow();
  }

  /** Returns the base rates, followed by those of the tiers that this much input reaches. */
  private Stream<TokenRates> ratesUpTo(long inputTokens) {
    return Stream.concat(
        Stream.of(rates), tiers.stream().filter(it -> inputTokens > it.above()).map(Tier::rates));
  }
}
