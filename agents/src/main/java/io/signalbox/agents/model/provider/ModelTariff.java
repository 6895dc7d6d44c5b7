package io.signalbox.agents.model.provider;

import io.signalbox.protocol.llm.PriceOption;
import io.signalbox.protocol.llm.Quantity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Everything that determines the cost of one model's calls at one provider. Whatever the prices do
 * not state is assumed to be dear, and the cost is then marked as estimated. All methods are pure.
 *
 * @param prices the entries that match the model, in order of precedence; the first gives the rates
 *     for tokens, and there is none if the model has no price
 * @param isEstimate whether the entries only stand in for the model's unknown price
 * @param isOwn whether the operator set the first entry
 * @param isRegional whether the provider's address confines all calls to a region
 */
public record ModelTariff(
    List<ModelPrice> prices, boolean isEstimate, boolean isOwn, boolean isRegional) {
  /** The highest multipliers in the shipped prices. Other options cost nothing unless listed. */
  private static final Map<PriceOption, Double> CAUTIOUS_MULTIPLIERS =
      Map.of(PriceOption.FAST, 2.0, PriceOption.PRIORITY, 2.5, PriceOption.ULTRAFAST, 6.0);

  private static final Map<String, Double> CAUTIOUS_RATES =
      Map.ofEntries(
          Map.entry("image", 0.25),
          Map.entry("second", 0.0005),
          Map.entry("character", 0.00003),
          Map.entry("search", 0.005),
          Map.entry("web-search", 0.025),
          Map.entry("grounding", 0.035),
          Map.entry("maps-grounding", 0.025),
          Map.entry("file-search", 0.0025),
          Map.entry("code-session", 0.03),
          Map.entry("code-session/4g", 0.12),
          Map.entry("code-session/16g", 0.48),
          Map.entry("code-session/64g", 1.92),
          Map.entry("audio-second", 0.0005));

  /** Providers usually charge more for these than for text, and the same for other modalities. */
  private static final Set<String> DEARER_THAN_TEXT =
      Set.of("input/audio", "cached-input/audio", "output/audio", "output/image", "output/video");

  /**
   * The cost of one model's part of a call.
   *
   * @param quantities those that were charged, with a mark on each that has no rate
   */
  record Charge(long micros, boolean isEstimate, List<Quantity> quantities) {}

  public ModelTariff {
    prices = List.copyOf(prices);
  }

  /** Returns whether calls have a cost, which may be an estimate. */
  public boolean hasPrice() {
    return !prices.isEmpty();
  }

  /** Multiplies each quantity by its rate. A model without a price has a rate for nothing. */
  Charge charge(List<Quantity> quantities, Set<PriceOption> options) {
    ModelPrice price = hasPrice() ? prices.getFirst() : new ModelPrice(0, 0);
    double input = 0;
    for (Quantity it : quantities) {
      input += Quantity.INPUTS.contains(it.kind()) ? it.count() : 0;
    }
    List<Quantity> charged = new ArrayList<>();
    double tokenMicros = 0;
    for (Quantity it : quantities) {
      if (Quantity.TOKENS.contains(it.kind())) {
        double rate = price.rate(it, input);
        boolean lacksVariant =
            DEARER_THAN_TEXT.contains(it.name()) && !price.rates().containsKey(it.name());
        tokenMicros += it.count() * rate;
        charged.add(it.withUnpriced(!hasPrice() || (rate > 0 && (isEstimate || lacksVariant))));
      }
    }
    double dollars = 0;
    for (Quantity it : quantities) {
      boolean isCovered = tokenMicros > 0 && Quantity.UNITS.contains(it.kind());
      if (!Quantity.TOKENS.contains(it.kind()) && !isCovered) {
        Optional<Double> listed =
            hasPrice() && price.isFree()
                ? Optional.of(0.0)
                : prices.stream().flatMap(each -> it.findRate(each.rates()).stream()).findFirst();
        dollars += it.count() * listed.or(() -> it.findRate(CAUTIOUS_RATES)).orElse(0.0);
        charged.add(it.withUnpriced(isEstimate || listed.isEmpty()));
      }
    }
    long micros = multiply(Math.round(tokenMicros), options) + Math.round(dollars * 1e6);
    boolean lacksMultiplier =
        options.stream()
            .anyMatch(it -> CAUTIOUS_MULTIPLIERS.containsKey(it) && findMultiplier(it).isEmpty());
    boolean isUncertain =
        (tokenMicros > 0 && lacksMultiplier)
            || charged.stream().anyMatch(it -> it.unpriced() || (it.assumed() && micros > 0));
    return new Charge(micros, isUncertain, charged);
  }

  /**
   * Returns the highest cost of a call with at most this many tokens, or zero without a price. The
   * rate of a long-lived cache counts only if that is among the options.
   */
  public long maxCostMicros(long inputTokens, long outputTokens, Set<PriceOption> options) {
    boolean longCache = options.contains(PriceOption.LONG_CACHE);
    return hasPrice()
        ? multiply(prices.getFirst().maxCostMicros(inputTokens, outputTokens, longCache), options)
        : 0;
  }

  private long multiply(long micros, Set<PriceOption> options) {
    if (options.isEmpty() && !isRegional) {
      return micros;
    }
    double product = (double) micros;
    for (PriceOption it : PriceOption.values()) {
      if (options.contains(it) || (isRegional && it == PriceOption.REGIONAL)) {
        product *= findMultiplier(it).orElse(CAUTIOUS_MULTIPLIERS.getOrDefault(it, 1.0));
      }
    }
    return Math.round(product);
  }

  private Optional<Double> findMultiplier(PriceOption option) {
    return prices.stream()
        .flatMap(it -> Stream.ofNullable(it.multipliers().get(option.id())))
        .findFirst();
  }
}
