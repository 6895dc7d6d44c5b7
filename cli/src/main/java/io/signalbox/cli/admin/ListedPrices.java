package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliJson;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A public price list, converted to the gateway's prices. The list is LiteLLM's {@code
 * model_prices_and_context_window.json} or the {@code api.json} of models.dev. An entry that costs
 * nothing yields no price, because the lists also write zero for a price that they do not know. Nor
 * does one with a rate that cannot be read.
 *
 * @param prices the prices by provider and model name
 * @param skipped the entries without a usable price, by provider
 */
record ListedPrices(Map<String, ObjectNode> prices, Map<String, List<String>> skipped) {
  /** The name under which entries are skipped whose provider is missing or unreadable. */
  static final String NO_PROVIDER = "";

  private static final Pattern PROVIDER = Pattern.compile("[a-z0-9]([a-z0-9_.-]*[a-z0-9])?");
  private static final Pattern MODEL = Pattern.compile("[^\\s*]{1,200}");

  /** The gateway's kinds by the names that the lists have for them. */
  private static final Map<String, String> KINDS =
      Map.of(
          "text-completion-openai", "openai",
          "google", "gemini",
          "amazon-bedrock", "bedrock",
          "bedrock_converse", "bedrock",
          "azure_ai", "azure",
          "azure_text", "azure",
          "azure-cognitive-services", "azure",
          "cohere_chat", "cohere");

  /** LiteLLM lists each quality and size of an image as a model of its own. */
  private static final Pattern IMAGE_VARIANT =
      Pattern.compile("(?:([a-z]{1,16})/)?(\\d{1,5})-x-(\\d{1,5})/([^/]+)");

  private static final Pattern LITELLM_TIER =
      Pattern.compile("input_cost_per_token(_above_(\\d{1,5})k_tokens)");

  /** The modes in which a model is billed in another unit than tokens, with that unit. */
  private static final Map<String, String> UNITS_BY_MODE =
      Map.of(
          "image_generation", "image",
          "image_edit", "image",
          "audio_transcription", "second",
          "audio_speech", "character",
          "rerank", "search");

  /** LiteLLM's fields for the tokens of a modality, by the name of their quantity. */
  private static final Map<String, String> LITELLM_TOKENS =
      Map.of(
          "input/audio", "input_cost_per_audio_token",
          "input/image", "input_cost_per_image_token",
          "input/video", "input_cost_per_video_token",
          "cached-input/audio", "cache_read_input_audio_token_cost",
          "cached-input/image", "cache_read_input_image_token_cost",
          "output/audio", "output_cost_per_audio_token",
          "output/image", "output_cost_per_image_token",
          "output/video", "output_cost_per_video_token");

  private static final Map<String, String> LITELLM_FEES =
      Map.of(
          "maps-grounding", "google_maps_grounding_cost_per_query",
          "citation-token", "citation_cost_per_token");
  private static final List<String> SIDES = List.of("input", "output");
  private static final Pattern LITELLM_COST =
      Pattern.compile("\\w*(cost_per_|_token_cost|search_context_size_)\\w*");
  private static final Pattern MODELS_DEV_COST =
      Pattern.compile("(in|out)put_audio|cache_(read|write)|reasoning");
  private static final MathContext PRECISION = new MathContext(6);
  private static final BigDecimal MAX_FACTOR = BigDecimal.valueOf(100);
  private static final BigDecimal MAX_RATE = BigDecimal.valueOf(999_999);

  /** Returns a result without providers if the document is neither list. */
  static ListedPrices read(JsonNode document) {
    ListedPrices listed = new ListedPrices(new TreeMap<>(), new TreeMap<>());
    document.forEachEntry(
        (name, entry) -> {
          String ownFields = "litellm_provider|\\w*put_cost_per_\\w+";
          boolean isLiteLlm = entry.propertyStream().anyMatch(it -> it.getKey().matches(ownFields));
          if (isLiteLlm && !name.equals("sample_spec")) {
            listed.addLiteLlm(name, entry);
          } else if (entry.path("models").isObject()) {
            entry
                .path("models")
                .forEachEntry((model, it) -> listed.add(kindOf(name), model, modelsDevPrice(it)));
          }
        });
    return listed;
  }

  /** Returns the gateway's name for a list's provider. */
  static String kindOf(String provider) {
    boolean isVertex = provider.startsWith("vertex_ai") || provider.startsWith("google-vertex");
    return isVertex ? "vertex" : KINDS.getOrDefault(provider, provider);
  }

  /**
   * Returns whether a list's provider is the gateway's kind or provider of this name. A provider
   * that {@code import-litellm} named needs its own copy, unless its kind already gets the prices.
   */
  static boolean isListOf(String listed, String name, List<String> kinds) {
    String plain = listed.replace('_', '-');
    return name.equals(plain)
        || (!kinds.contains(plain)
            && name.matches("imported-" + Pattern.quote(plain) + "(-\\d+)?"));
  }

  private void addLiteLlm(String key, JsonNode entry) {
    String provider = kindOf(entry.path("litellm_provider").asText(""));
    if (!PROVIDER.matcher(provider).matches()) {
      add(NO_PROVIDER, key, Optional.empty());
      return;
    }
    int slash = key.indexOf('/');
    String prefix = key.substring(0, Math.max(0, slash));
    String model = kindOf(prefix).equals(provider) ? key.substring(slash + 1) : key;
    Matcher variant = IMAGE_VARIANT.matcher(model);
    if (!variant.matches()) {
      ObjectNode usable = entry.deepCopy();
      if (provider.equals("openai")
          && !model.contains("search")
          && !entry.path("supports_reasoning").asBoolean()) {
        // The fee of these models depends on the type of the tool, which the list does not state.
        usable.remove("search_context_cost_per_query");
      }
      add(provider, model, liteLlmPrice(usable));
      return;
    }
    long pixels = Long.parseLong(variant.group(2)) * Long.parseLong(variant.group(3));
    Optional<BigDecimal> dollars = liteLlmImagePrice(entry, pixels);
    if (dollars.isEmpty()) {
      add(provider, model, Optional.empty());
      return;
    }
    ObjectNode units =
        listOf(provider).withObjectProperty(variant.group(4)).withObjectProperty("units");
    // A request that names no listed variant is charged for the dearest one.
    units.put("image", dollars.get().max(units.path("image").decimalValue()));
    if (variant.group(1) != null) {
      units.put(
          "image/%s/%sx%s".formatted(variant.group(1), variant.group(2), variant.group(3)),
          dollars.get());
    }
  }

  /** A list may have a model twice under the names of one kind. Its first token rates count. */
  private void add(String provider, String model, Optional<ObjectNode> price) {
    if (price.isEmpty() || !MODEL.matcher(model).matches()) {
      skipped.computeIfAbsent(provider, _ -> new ArrayList<>()).add(model);
    } else if (!listOf(provider).path(model).has("input")) {
      ObjectNode known = listOf(provider).withObjectProperty(model);
      price.get().forEachEntry(known::putIfAbsent);
    }
  }

  private ObjectNode listOf(String provider) {
    return prices.computeIfAbsent(provider, _ -> CliJson.object());
  }

  /** Converts an entry of LiteLLM's list, whose rates are dollars per token. */
  private static Optional<ObjectNode> liteLlmPrice(JsonNode entry) {
    String mode = entry.path("mode").asText();
    boolean isGoogle =
        entry.path("litellm_provider").asText().matches("gemini|vertex_ai(-language-models)?");
    if (isUnreadable(entry, "", LITELLM_COST, "_cost_per_token")) {
      return Optional.empty();
    }
    ObjectNode price = liteLlmRates(entry, "");
    if (UNITS_BY_MODE.containsKey(mode)) {
      // Only Google always reports the modality. Elsewhere tokens without one get the highest rate.
      for (String side : isGoogle && mode.startsWith("image") ? List.<String>of() : SIDES) {
        Optional<BigDecimal> text = number(entry.path(side + "_cost_per_token"), 6);
        Stream.of("_cost_per_token", "_cost_per_audio_token", "_cost_per_image_token")
            .flatMap(it -> number(entry.path(side + it), 6).stream())
            .max(Comparator.naturalOrder())
            .ifPresent(
                it -> {
                  price.put(side, it);
                  addRate(price, side + "/text", text.filter(rate -> rate.compareTo(it) < 0));
                });
      }
      String unit = UNITS_BY_MODE.get(mode);
      String field = "cost_per_" + (unit.equals("search") ? "query" : unit);
      Stream.of("output_" + field, "input_" + field, field)
          .flatMap(it -> factor(entry.path(it)).stream())
          .findFirst()
          .ifPresent(it -> price.putObject("units").put(unit, it));
    }
    for (var field : entry.properties()) {
      Matcher tier = LITELLM_TIER.matcher(field.getKey());
      if (tier.matches()) {
        addTier(price, 1000 * Long.parseLong(tier.group(2)), liteLlmRates(entry, tier.group(1)));
      }
    }
    for (JsonNode range : entry.path("tiered_pricing")) {
      long above = range.at("/range/0").asLong();
      if (above > 0) {
        addTier(price, above, liteLlmRates(range, ""));
      } else {
        liteLlmRates(range, "").forEachEntry(price::putIfAbsent);
      }
    }
    for (String tier : List.of("priority", "ultrafast", "flex")) {
      addMultiplier(price, tier, ratio(liteLlmRates(entry, "_" + tier), liteLlmRates(entry, "")));
    }
    addMultiplier(price, "fast", factor(entry.at("/provider_specific_entry/fast")));
    Stream<BigDecimal> uplifts =
        Stream.of(
                "/provider_specific_entry/us",
                "/regional_endpoint_uplift_multiplier",
                "/regional_processing_uplift_multiplier_eu",
                "/regional_processing_uplift_multiplier_us")
            .flatMap(it -> factor(entry.at(it)).stream());
    addMultiplier(price, "regional", uplifts.max(Comparator.naturalOrder()));
    addSizes(price, entry.path("max_input_tokens"), entry.path("max_output_tokens"));
    addQuantities(price, entry, isGoogle);
    boolean hasBothSides =
        SIDES.stream().allMatch(it -> price.has(it) || entry.has(it + "_cost_per_token"));
    if (!hasBothSides && List.of("", "chat", "completion", "responses").contains(mode)) {
      return Optional.empty();
    }
    // Moderation is the one service that providers give away.
    return complete(price, mode.equals("moderation"));
  }

  private static void addQuantities(ObjectNode price, JsonNode entry, boolean isGoogle) {
    LITELLM_TOKENS.forEach((name, field) -> addRate(price, name, number(entry.path(field), 6)));
    LITELLM_FEES.forEach((name, field) -> addRate(price, name, factor(entry.path(field))));
    if (isGoogle
        && entry.path("supports_audio_input").asBoolean()
        && !entry.has("input_cost_per_audio_token")) {
      addRate(price, "input/audio", number(price.path("input"), 0));
      addRate(price, "cached-input/audio", number(price.path("cachedInput"), 0));
    }
    JsonNode searches = entry.path("search_context_cost_per_query");
    Optional<BigDecimal> usual = factor(searches.path("search_context_size_medium"));
    boolean isPerPrompt =
        isGoogle && !entry.path("web_search_billing_unit").asText().equals("per_query");
    addRate(price, "web-search", usual.map(it -> isPerPrompt ? BigDecimal.ZERO : it));
    var grounding = usual.filter(_ -> isGoogle).map(it -> isPerPrompt ? it : BigDecimal.ZERO);
    addRate(price, "grounding", grounding);
    for (String size : List.of("low", "high")) {
      Optional<BigDecimal> rate = factor(searches.path("search_context_size_" + size));
      addRate(price, "web-search/" + size, rate.filter(_ -> !rate.equals(usual)));
    }
  }

  private static void addRate(ObjectNode price, String name, Optional<BigDecimal> rate) {
    rate.ifPresent(it -> price.withObjectProperty("rates").put(name, it));
  }

  /**
   * Returns whether a rate is written in a way that would make it count as zero or as another rate.
   * A null stands for an absent rate, which input and output cannot have.
   */
  private static boolean isUnreadable(JsonNode value, String name, Pattern rates, String suffix) {
    if (value.isContainerNode()) {
      return value.isArray()
          ? value.valueStream().anyMatch(it -> isUnreadable(it, "", rates, suffix))
          : value
              .propertyStream()
              .anyMatch(it -> isUnreadable(it.getValue(), it.getKey(), rates, suffix));
    }
    boolean isRequired = SIDES.stream().anyMatch(it -> name.equals(it + suffix));
    boolean isZero = value.isNumber() && value.doubleValue() == 0;
    return (isRequired || (!value.isNull() && rates.matcher(name).matches()))
        && !isZero
        && number(value, isRequired && !suffix.isEmpty() ? 6 : 0).isEmpty();
  }

  /** Returns the dollars for one image of this size. */
  private static Optional<BigDecimal> liteLlmImagePrice(JsonNode entry, long pixels) {
    return factor(entry.path("output_cost_per_image"))
        .or(() -> factor(entry.path("input_cost_per_image")))
        .or(
            () ->
                factor(entry.path("input_cost_per_pixel"))
                    .map(it -> it.multiply(BigDecimal.valueOf(pixels), new MathContext(3))));
  }

  private static ObjectNode liteLlmRates(JsonNode entry, String suffix) {
    ObjectNode rates = CliJson.object();
    BiConsumer<String, String> copy =
        (to, from) -> number(entry.path(from + suffix), 6).ifPresent(it -> rates.put(to, it));
    copy.accept("input", "input_cost_per_token");
    copy.accept("output", "output_cost_per_token");
    copy.accept("cachedInput", "cache_read_input_token_cost");
    copy.accept("cacheWrite", "cache_creation_input_token_cost");
    copy.accept("cacheWrite1h", "cache_creation_input_token_cost_above_1hr");
    copy.accept("cacheWrite1h", "cache_creation_input_token_cost_above_12hr");
    copy.accept("reasoning", "output_cost_per_reasoning_token");
    return rates;
  }

  /** Converts a model of models.dev, whose rates are dollars per million tokens. */
  private static Optional<ObjectNode> modelsDevPrice(JsonNode model) {
    JsonNode cost = model.path("cost");
    if (isUnreadable(cost, "", MODELS_DEV_COST, "") || !SIDES.stream().allMatch(cost::has)) {
      return Optional.empty();
    }
    // The list has no rate for a long-lived cache. Anthropic's is 1.6 times the other, OpenAI's 2.
    BigDecimal longCache =
        new BigDecimal(model.path("id").asText().contains("claude") ? "1.6" : "2");
    ObjectNode price = modelsDevRates(cost, longCache);
    SIDES.forEach(it -> addRate(price, it + "/audio", number(cost.path(it + "_audio"), 0)));
    for (JsonNode tier : cost.path("tiers")) {
      addTier(price, tier.at("/tier/size").asLong(), modelsDevRates(tier, longCache));
    }
    if (!price.has("tiers")) {
      addTier(price, 200_000, modelsDevRates(cost.path("context_over_200k"), longCache));
    }
    for (JsonNode mode : model.at("/experimental/modes")) {
      JsonNode body = mode.at("/provider/body");
      String option = body.path("speed").asText(body.path("service_tier").asText());
      if (List.of("fast", "priority", "ultrafast", "flex").contains(option)) {
        addMultiplier(price, option, ratio(modelsDevRates(mode.path("cost"), longCache), price));
      }
    }
    JsonNode limit = model.path("limit");
    addSizes(price, limit.path(limit.has("input") ? "input" : "context"), limit.path("output"));
    return complete(price, false);
  }

  private static ObjectNode modelsDevRates(JsonNode cost, BigDecimal longCache) {
    ObjectNode rates = CliJson.object();
    BiConsumer<String, String> copy =
        (to, from) -> number(cost.path(from), 0).ifPresent(it -> rates.put(to, it));
    copy.accept("input", "input");
    copy.accept("output", "output");
    copy.accept("cachedInput", "cache_read");
    copy.accept("cacheWrite", "cache_write");
    copy.accept("reasoning", "reasoning");
    number(cost.path("cache_write"), 0)
        .ifPresent(it -> rates.put("cacheWrite1h", it.multiply(longCache).min(MAX_RATE)));
    return rates;
  }

  private static void addTier(ObjectNode price, long above, ObjectNode rates) {
    if (above > 0
        && above <= Integer.MAX_VALUE
        && rates.has("input")
        && price.path("tiers").valueStream().noneMatch(it -> it.path("above").asLong() == above)) {
      rates.putIfAbsent("output", price.has("output") ? price.get("output") : rates.numberNode(0));
      price.withArrayProperty("tiers").add(rates.put("above", above));
    }
  }

  /** Returns the larger of the factors by which the rates for input and for output differ. */
  private static Optional<BigDecimal> ratio(JsonNode rates, JsonNode standard) {
    return Stream.of("input", "output")
        .filter(it -> rates.has(it) && standard.has(it))
        .map(it -> divide(rates.get(it), standard.get(it)))
        .max(Comparator.naturalOrder())
        .filter(it -> it.signum() > 0 && it.compareTo(MAX_FACTOR) <= 0);
  }

  private static BigDecimal divide(JsonNode rate, JsonNode standard) {
    return rate.decimalValue().divide(standard.decimalValue(), 2, RoundingMode.HALF_UP);
  }

  private static void addMultiplier(ObjectNode price, String option, Optional<BigDecimal> factor) {
    factor.ifPresent(it -> price.withObjectProperty("multipliers").put(option, it));
  }

  private static void addSizes(ObjectNode price, JsonNode input, JsonNode output) {
    Map.of("maxInputTokens", input, "maxOutputTokens", output)
        .forEach(
            (name, size) -> {
              if (size.asLong() > 0 && size.asLong() <= Integer.MAX_VALUE) {
                price.put(name, size.asInt());
              }
            });
  }

  private static Optional<ObjectNode> complete(ObjectNode price, boolean mayBeFree) {
    if (price.has("input") || price.has("output") || mayBeFree) {
      price.putIfAbsent("input", price.numberNode(0));
      price.putIfAbsent("output", price.numberNode(0));
    }
    return Optional.of(price).filter(it -> it.has("input") || it.has("units"));
  }

  private static Optional<BigDecimal> factor(JsonNode value) {
    return number(value, 0).filter(it -> it.compareTo(MAX_FACTOR) <= 0);
  }

  /** Returns a positive number times a power of ten, if the gateway accepts that as a rate. */
  private static Optional<BigDecimal> number(JsonNode value, int exponent) {
    return Optional.of(value)
        .filter(it -> it.isNumber() && it.doubleValue() > 1e-15 && it.doubleValue() < 1e15)
        .map(it -> it.decimalValue().round(PRECISION).movePointRight(exponent))
        .filter(it -> it.compareTo(MAX_RATE) <= 0);
  }
}
