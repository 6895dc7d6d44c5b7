package io.signalbox.http.rest.connection;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.connection.ProviderDefinition;
import io.signalbox.protocol.llm.PriceOption;
import io.signalbox.protocol.llm.Quantity;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Parses the prices of a stored provider or a price list. */
final class PriceParser {
  static final Pattern MODEL = Pattern.compile("\\*|[^\\s*]{1,200}");
  private static final int MAX_RATE = 999_999;
  private static final int MAX_FACTOR = 100;
  private static final int MAX_ENTRIES = 50;

  /** Parses the field {@code prices}, which is keyed by model name. */
  static Map<String, ProviderDefinition.Price> parseAll(JsonFieldReader fields, int maxModels) {
    JsonNode prices = fields.object("prices").orElseGet(Json::object);
    if (prices.size() > maxModels) {
      fields.addError("prices", "must have at most " + maxModels + " models");
      return Map.of();
    }
    if (prices.isEmpty()) {
      return Map.of();
    }
    JsonFieldReader byModel = fields.nestedObject("prices");
    Map<String, ProviderDefinition.Price> parsed = new HashMap<>();
    for (Map.Entry<String, JsonNode> entry : prices.properties()) {
      if (!MODEL.matcher(entry.getKey()).matches()) {
        byModel.addError(entry.getKey(), "must be a model's whole name, or * for all models");
      }
      parsed.put(entry.getKey(), parse(byModel.nestedObject(entry.getKey()), false));
    }
    return parsed;
  }

  /** A tier has only its rates and its threshold, so any other field is refused as unknown. */
  private static ProviderDefinition.Price parse(JsonFieldReader price, boolean isTier) {
    Optional<JsonFieldReader> whole = Optional.of(price).filter(_ -> !isTier);
    Predicate<String> isUnit = Quantity.UNIT_NAME.asMatchPredicate();
    Optional<Map<String, Double>> units =
        whole.flatMap(it -> numbers(it, "units", isUnit, "one of " + Quantity.UNITS, MAX_FACTOR));
    for (String name : List.of("input", "output")) {
      if (units.isEmpty() && !isSet(price, name)) {
        price.addError(name, "is required, in dollars per million tokens");
      }
    }
    List<String> options = PriceOption.multiplied();
    Predicate<String> isRate = Quantity.RATE_NAME.asMatchPredicate();
    String rateRule =
        "the name of a quantity without a field of its own, such as input/audio or web-search";
    return new ProviderDefinition.Price(
        rate(price, "input").orElse(0.0),
        rate(price, "output").orElse(0.0),
        rate(price, "cachedInput"),
        rate(price, "cacheWrite"),
        rate(price, "cacheWrite1h"),
        rate(price, "reasoning"),
        whole.flatMap(it -> tokens(it, "maxOutputTokens")),
        whole.flatMap(it -> tokens(it, "maxInputTokens")),
        whole.flatMap(PriceParser::tiers),
        isTier ? tokens(price, "above") : Optional.empty(),
        whole.flatMap(
            it -> numbers(it, "multipliers", options::contains, "one of " + options, MAX_FACTOR)),
        units,
        whole.flatMap(it -> numbers(it, "rates", isRate, rateRule, MAX_RATE)));
  }

  private static Optional<List<ProviderDefinition.Price>> tiers(JsonFieldReader price) {
    if (!isSet(price, "tiers")) {
      return Optional.empty();
    }
    List<ProviderDefinition.Price> tiers =
        price.objects("tiers").stream().map(it -> parse(it, true)).toList();
    if (tiers.size() > MAX_ENTRIES
        || tiers.stream().flatMap(it -> it.above().stream()).distinct().count() < tiers.size()) {
      price.addError(
          "tiers",
          "must have at most " + MAX_ENTRIES + " tiers, each with its own value for above");
    }
    return Optional.of(tiers).filter(it -> !it.isEmpty());
  }

  private static Optional<Map<String, Double>> numbers(
      JsonFieldReader price, String name, Predicate<String> isKey, String keys, int max) {
    JsonNode given = price.object(name).orElseGet(Json::object);
    if (given.isEmpty()) {
      return Optional.empty();
    }
    if (given.size() > MAX_ENTRIES) {
      price.addError(name, "must have at most " + MAX_ENTRIES + " entries");
    }
    JsonFieldReader values = price.nestedObject(name);
    Map<String, Double> parsed = new TreeMap<>();
    given.forEachEntry(
        (key, _) -> {
          if (!isKey.test(key)) {
            values.addError(key, "is not " + keys);
          }
          values.number(key, 0, max).ifPresent(it -> parsed.put(key, it.doubleValue()));
        });
    return Optional.of(parsed).filter(it -> !it.isEmpty());
  }

  private static Optional<Integer> tokens(JsonFieldReader price, String name) {
    return isSet(price, name)
        ? Optional.of(price.integer(name, 1, 1, Integer.MAX_VALUE))
        : Optional.empty();
  }

  private static boolean isSet(JsonFieldReader price, String name) {
    return price.any(name).filter(it -> !it.isNull()).isPresent();
  }

  private static Optional<Double> rate(JsonFieldReader price, String name) {
    return price.number(name, 0, MAX_RATE).map(BigDecimal::doubleValue);
  }
}
