package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.protocol.llm.PriceOption;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the options that change a call's price, under the names of all model APIs. Unknown fields
 * reach a provider unchanged, so each name counts in every API. All methods are pure.
 */
public final class PriceOptionReader {
  private static final List<String> LONG_LIFETIMES = List.of("1h", "12h");
  private static final Set<String> CACHE_FIELDS =
      Set.of("cache_control", "cachePoint", "prompt_cache_options");

  private PriceOptionReader() {}

  /** Returns the options that a request asks for, except for the lifetime of its cache. */
  public static Set<PriceOption> requested(RawJson request) {
    return served(request, MissingNode.getInstance());
  }

  /**
   * Returns the options that apply to a response. The provider's word counts, since it may serve a
   * request in another tier. If it is silent, a requested surcharge applies and a discount does
   * not.
   */
  static Set<PriceOption> served(RawJson request, JsonNode response) {
    JsonNode usage = response.path("usage");
    JsonNode metadata = response.path("usageMetadata");
    Set<PriceOption> options = EnumSet.noneOf(PriceOption.class);
    Optional<String> reportedTier =
        firstText(
                response.path("service_tier"),
                response.path("serviceTier").path("type"),
                metadata.path("serviceTier"),
                metadata.path("trafficType"))
            .filter(it -> !it.equals("auto"));
    if (reportedTier.isPresent()) {
      reportedTier.flatMap(PriceOptionReader::parseTier).ifPresent(options::add);
    } else {
      JsonNode tier = request.field("serviceTier");
      for (JsonNode name : List.of(request.field("service_tier"), tier, tier.path("type"))) {
        var named = firstText(name).flatMap(PriceOptionReader::parseTier);
        named.filter(it -> it != PriceOption.FLEX).ifPresent(options::add);
      }
    }
    firstText(usage.path("speed"), request.field("speed"))
        .filter("fast"::equals)
        .ifPresent(_ -> options.add(PriceOption.FAST));
    firstText(usage.path("inference_geo"), request.field("inference_geo"))
        .filter(it -> !it.equals("global") && !it.equals("not_available"))
        .ifPresent(_ -> options.add(PriceOption.REGIONAL));
    return options;
  }

  /** Returns whether a request asks for a long-lived cache. It parses the whole request. */
  public static boolean asksForLongCache(RawJson request) {
    return asksForLongCache(request.tree());
  }

  private static boolean asksForLongCache(JsonNode value) {
    return CACHE_FIELDS.stream()
            .anyMatch(it -> LONG_LIFETIMES.contains(value.path(it).path("ttl").asText()))
        || value.valueStream().anyMatch(PriceOptionReader::asksForLongCache);
  }

  /** Google writes a tier as in {@code ON_DEMAND_PRIORITY}, and OpenAI also calls that one fast. */
  private static Optional<PriceOption> parseTier(String name) {
    return switch (name.substring(name.lastIndexOf('_') + 1)) {
      case "priority", "fast" -> Optional.of(PriceOption.PRIORITY);
      case "ultrafast" -> Optional.of(PriceOption.ULTRAFAST);
      case "flex" -> Optional.of(PriceOption.FLEX);
      default -> Optional.empty();
    };
  }

  private static Optional<String> firstText(JsonNode... values) {
    for (JsonNode it : values) {
      if (it.isTextual() && !it.textValue().isEmpty()) {
        return Optional.of(it.textValue().toLowerCase(Locale.ROOT));
      }
    }
    return Optional.empty();
  }
}
