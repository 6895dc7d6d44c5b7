package io.signalbox.agents.model.provider;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.signalbox.protocol.llm.PriceOption;
import io.signalbox.protocol.llm.Quantity;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rates of one model, by the names of the {@link Quantity quantities} that they price.
 *
 * @param rates dollars per million tokens, or for one of anything else
 * @param tiers the rates for long prompts, in ascending order of their thresholds
 * @param maxOutputTokens the length of the longest response that the model can produce
 * @param maxInputTokens the length of the longest prompt, which lists of models show
 * @param multipliers the factors by which options change the cost of all tokens, by option name
 * @param changes the prices that replace this one, by their first day in UTC
 */
public record ModelPrice(
    Map<String, Double> rates,
    List<Tier> tiers,
    Optional<Integer> maxOutputTokens,
    Optional<Integer> maxInputTokens,
    Map<String, Double> multipliers,
    Map<LocalDate, ModelPrice> changes) {
  private static final int MAX_FACTOR = 100;
  private static final double MAX_RATE = 1_000_000;

  private static final Config NO_TOKEN_RATES = ConfigFactory.parseString("input = 0, output = 0");

  /** The rates for all tokens of a call that has more than {@code above} input tokens. */
  public record Tier(long above, Map<String, Double> rates) {
    public Tier {
      rates = complete(rates);
    }
  }

  public ModelPrice {
    rates = complete(rates);
    multipliers = Map.copyOf(multipliers);
    changes = Map.copyOf(changes);
    requireValid(
        "multipliers", multipliers, PriceOption.multiplied()::contains, PriceOption.multiplied());
    tiers = tiers.stream().sorted(Comparator.comparingLong(Tier::above)).toList();
    List<Long> thresholds = tiers.stream().map(Tier::above).toList();
    if (thresholds.stream().filter(it -> it > 0).distinct().count() < tiers.size()) {
      throw new IllegalArgumentException(
          "Each tier needs a positive value of its own for above, not " + thresholds + ".");
    }
    maxInputTokens.ifPresent(
        it -> checkArgument(it >= 1, "max-input-tokens must be at least 1, not %s.", it));
    maxOutputTokens.ifPresent(
        it -> checkArgument(it >= 1, "max-output-tokens must be at least 1, not %s.", it));
  }

  /** Creates a price with one rate for input and one for output, in dollars per million tokens. */
  public ModelPrice(double input, double output) {
    this(Map.of(Quantity.INPUT, input, Quantity.OUTPUT, output));
  }

  /** Creates a price that has only rates. */
  public ModelPrice(Map<String, Double> rates) {
    this(rates, List.of(), Optional.empty(), Optional.empty(), Map.of(), Map.of());
  }

  /** Gives each kind of token without a rate the next more general one. */
  private static Map<String, Double> complete(Map<String, Double> rates) {
    for (double rate : rates.values()) {
      checkArgument(
          rate >= 0 && rate < MAX_RATE,
          "A price must be at least 0 and less than 1000000 dollars per million tokens, not %s.",
          rate);
    }
    Map<String, Double> all = new HashMap<>(rates);
    double input = all.computeIfAbsent(Quantity.INPUT, _ -> 0.0);
    all.putIfAbsent(Quantity.CACHED_INPUT, input);
    all.putIfAbsent(
        Quantity.CACHE_WRITE_LONG, all.computeIfAbsent(Quantity.CACHE_WRITE, _ -> input));
    all.putIfAbsent(Quantity.REASONING, all.computeIfAbsent(Quantity.OUTPUT, _ -> 0.0));
    return Map.copyOf(all);
  }

  private static void requireValid(
      String field, Map<String, Double> values, Predicate<String> isKey, List<String> keys) {
    values.forEach(
        (key, value) -> {
          if (!isKey.test(key) || !(value >= 0 && value <= MAX_FACTOR)) {
            throw new IllegalArgumentException(
                "%s cannot have %s = %s. Use the keys %s, with values from 0 to %d."
                    .formatted(field, key, value, String.join(", ", keys), MAX_FACTOR));
          }
        });
  }

  /** Reads prices that are keyed by model name. */
  static Map<String, ModelPrice> readAll(Config prices) {
    return prices.root().keySet().stream()
        .collect(Collectors.toUnmodifiableMap(model -> model, model -> read(prices, model)));
  }

  private static ModelPrice read(Config prices, String model) {
    try {
      return read(prices.getConfig(ConfigUtil.joinPath(model)));
    } catch (ConfigException | DateTimeException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "prices.\"" + model + "\" is not a valid price. " + e.getMessage(), e);
    }
  }

  private static ModelPrice read(Config price) {
    Map<String, Double> rates = readNumbers(price, "units");
    requireValid("units", rates, Quantity.UNIT_NAME.asMatchPredicate(), Quantity.UNITS);
    readNumbers(price, "rates")
        .forEach(
            (name, rate) -> {
              checkArgument(
                  Quantity.RATE_NAME.matcher(name).matches(),
                  "rates cannot have %s. Use the name of a quantity without a key of its own, such as input/audio or web-search.",
                  name);
              rates.put(name, rate);
            });
    rates.putAll(
        readRates(
            price.hasPath("units") ? price.withFallback(NO_TOKEN_RATES) : price,
            "max-input-tokens",
            "max-output-tokens",
            "tiers",
            "multipliers",
            "units",
            "changes",
            "rates"));
    return new ModelPrice(
        rates,
        price.hasPath("tiers")
            ? price.getConfigList("tiers").stream().map(ModelPrice::readTier).toList()
            : List.of(),
        Optional.of("max-output-tokens").filter(price::hasPath).map(price::getInt),
        Optional.of("max-input-tokens").filter(price::hasPath).map(price::getInt),
        readNumbers(price, "multipliers"),
        readChanges(price));
  }

  /** A change keeps the keys that it leaves out. */
  private static Map<LocalDate, ModelPrice> readChanges(Config price) {
    Map<LocalDate, ModelPrice> changes = new HashMap<>();
    Config current = price.withoutPath("changes");
    LocalDate previous = LocalDate.MIN;
    for (Config it :
        price.hasPath("changes") ? price.getConfigList("changes") : List.<Config>of()) {
      LocalDate from = LocalDate.parse(it.getString("from"));
      checkArgument(from.isAfter(previous), "The changes must be in the order of their dates.");
      checkArgument(!it.hasPath("changes"), "A change cannot have changes of its own.");
      current = it.withoutPath("from").withFallback(current);
      changes.put(from, read(current));
      previous = from;
    }
    return changes;
  }

  private static Map<String, Double> readNumbers(Config price, String key) {
    Config numbers = price.hasPath(key) ? price.getConfig(key) : ConfigFactory.empty();
    Map<String, Double> all = new HashMap<>();
    numbers.root().keySet().forEach(it -> all.put(it, numbers.getDouble(ConfigUtil.joinPath(it))));
    return all;
  }

  private static Tier readTier(Config tier) {
    Map<String, Double> rates = readRates(tier, "above");
    return new Tier(tier.getLong("above"), rates);
  }

  private static Map<String, Double> readRates(Config config, String... otherKeys) {
    List<String> known = Stream.concat(Quantity.TOKENS.stream(), Stream.of(otherKeys)).toList();
    for (String key : config.root().keySet()) {
      if (!known.contains(key)) {
        throw new IllegalArgumentException(
            "The key \"" + key + "\" is unknown. Use " + String.join(", ", known) + ".");
      }
    }
    return Quantity.TOKENS.stream()
        .filter(it -> it.equals(Quantity.INPUT) || it.equals(Quantity.OUTPUT) || config.hasPath(it))
        .collect(Collectors.toMap(it -> it, config::getDouble));
  }

  /** Returns the price that applies on this day. */
  ModelPrice on(LocalDate day) {
    var begun = changes.entrySet().stream().filter(it -> !it.getKey().isAfter(day));
    return begun.max(Map.Entry.comparingByKey()).map(Map.Entry::getValue).orElse(this);
  }

  /** Returns whether the other price has the rates that a change has replaced by this day. */
  boolean supersedes(ModelPrice other, LocalDate day) {
    return !on(day).hasTextRatesOf(other)
        && changes.keySet().stream()
            .anyMatch(it -> !it.isAfter(day) && on(it.minusDays(1)).hasTextRatesOf(other));
  }

  private boolean hasTextRatesOf(ModelPrice other) {
    return rate(Quantity.INPUT) == other.rate(Quantity.INPUT)
        && rate(Quantity.OUTPUT) == other.rate(Quantity.OUTPUT);
  }

  /** Returns the base rate of a kind of token. */
  public double rate(String kind) {
    return rates.getOrDefault(kind, 0.0);
  }

  /** Returns whether the price declares every call to be free. */
  boolean isFree() {
    return rates.size() == Quantity.TOKENS.size()
        && rate(Quantity.INPUT) == 0
        && rate(Quantity.OUTPUT) == 0;
  }

  /** Returns the rate of tokens in a call with this much input. A tier raises variants alike. */
  double rate(Quantity tokens, double inputTokens) {
    double general = rate(tokens.kind());
    double tiered = ratesUpTo(inputTokens).toList().getLast().getOrDefault(tokens.kind(), general);
    Double own = rates.get(tokens.name());
    return own == null || own == general ? tiered : general > 0 ? own * tiered / general : own;
  }

  /** Returns the highest cost of text with at most this many tokens, and of any output for it. */
  long maxCostMicros(long inputTokens, long outputTokens, boolean longCache) {
    double input = 0;
    double output = 0;
    for (Map<String, Double> tier : ratesUpTo((double) inputTokens).toList()) {
      for (Map.Entry<String, Double> it : tier.entrySet()) {
        String name = it.getKey();
        if (Quantity.INPUTS.contains(name)) {
          boolean applies = longCache || !name.equals(Quantity.CACHE_WRITE_LONG);
          input = Math.max(input, applies ? it.getValue() : 0);
        } else if (Quantity.TOKENS.contains(name) || name.startsWith(Quantity.OUTPUT + "/")) {
          output = Math.max(output, it.getValue());
        }
      }
    }
    return Math.round(inputTokens * input + outputTokens * output);
  }

  /** Returns the base rates, followed by those of the tiers that this much input reaches. */
  private Stream<Map<String, Double>> ratesUpTo(double inputTokens) {
    return Stream.concat(
        Stream.of(rates), tiers.stream().filter(it -> inputTokens > it.above()).map(Tier::rates));
  }
}
