package io.signalbox.agents.model.provider;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigUtil;
import io.signalbox.protocol.quota.ModelFacts;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The list prices that Signalbox ships with, and the rules that match a model name to them. */
final class ShippedModelPrices {
  private static final String HOSTS = "hosts";
  private static final Map<String, String> VENDORS_BY_HOST = new HashMap<>();

  /** The day on which the oldest part of the lists was read from its source. */
  static final LocalDate READ_ON = LocalDate.of(2026, 12, 26);

  /** The prices, keyed by {@code provider/model}. */
  static final Map<String, ModelPrice> BY_MODEL = load();

  /** Further prices by address and model. They include retired models, so no list offers them. */
  private static final Map<String, Map<String, ModelPrice>> BY_ADDRESS = loadByAddress();

  /** What models can do, keyed by {@code provider/model}. */
  static final Map<String, ModelFacts.Abilities> ABILITIES = loadAbilities();

  /** Bedrock's regional inference profiles. The profiles global and us-gov have other prices. */
  private static final Pattern REGION = Pattern.compile("^(?:us|eu|apac|jp|au|ca|in)\\.");

  /** Bedrock's model versions, as in {@code -v1:0} and {@code -1:0}. */
  private static final Pattern VERSION = Pattern.compile("-(?:v\\d+(?::\\d+)?|\\d+:\\d+)$");

  /** Four digits are not a snapshot, because Mistral's releases differ in price. */
  private static final Pattern SNAPSHOT =
      Pattern.compile("[-@](?:\\d{4}-\\d\\d-\\d\\d|\\d{8}|00\\d|latest|default)$");

  private static Map<String, ModelPrice> load() {
    Map<String, ModelPrice> prices = new HashMap<>();
    for (String file : List.of("model-prices.conf", "vendor-prices.conf")) {
      Config all = parse(file);
      if (all.hasPath(HOSTS)) {
        all.getObject(HOSTS)
            .unwrapped()
            .forEach((host, it) -> VENDORS_BY_HOST.put(host, it.toString()));
      }
      for (String provider : all.withoutPath(HOSTS).root().keySet()) {
        ModelPrice.readAll(all.getConfig(provider))
            .forEach((model, price) -> prices.put(provider + "/" + model, price));
      }
    }
    return Map.copyOf(prices);
  }

  private static Map<String, Map<String, ModelPrice>> loadByAddress() {
    Config all = parse("address-prices.conf");
    return all.root().keySet().stream()
        .collect(
            Collectors.toUnmodifiableMap(
                it -> it, it -> ModelPrice.readAll(all.getConfig(ConfigUtil.joinPath(it)))));
  }

  private static Map<String, ModelFacts.Abilities> loadAbilities() {
    Map<String, ModelFacts.Abilities> all = new HashMap<>();
    for (Config group : parse("model-abilities.conf").getConfigList("groups")) {
      var abilities =
          new ModelFacts.Abilities(group.getString("mode"), group.getStringList("supports"));
      group.getStringList("models").forEach(it -> all.put(it, abilities));
    }
    return Map.copyOf(all);
  }

  private static Config parse(String file) {
    return ConfigFactory.parseResources(
        ShippedModelPrices.class, file, ConfigParseOptions.defaults().setAllowMissing(false));
  }

  /** Returns the prices that a model has only at this host and path, under any of its names. */
  static Stream<ModelPrice> findAt(String address, List<String> names) {
    return BY_ADDRESS.entrySet().stream()
        .filter(it -> (address + "/").startsWith(it.getKey() + "/"))
        .flatMap(list -> names.stream().map(it -> list.getValue().get(it.toLowerCase(Locale.ROOT))))
        .flatMap(Stream::ofNullable);
  }

  /** Returns the name of the list of the vendor that has this host. */
  static Optional<String> findVendor(String host) {
    return Optional.ofNullable(VENDORS_BY_HOST.get(host));
  }

  /**
   * Returns the names under which a model's price may be listed, from the most to the least
   * specific. A path before the name, as in an ARN or in {@code models/gemini-2.5-pro}, is ignored.
   */
  static List<String> namesOf(String kind, String model) {
    String name = model.substring(model.lastIndexOf('/') + 1);
    boolean isBedrock = kind.equals("bedrock");
    String anyRegion = isBedrock ? REGION.matcher(name).replaceFirst("") : name;
    String anyVersion =
        isBedrock ? VERSION.matcher(anyRegion).replaceFirst("") : anyRegion.replace("-v2@", "@");
    String anySnapshot = SNAPSHOT.matcher(anyVersion).replaceFirst("");
    return Stream.of(model, name, anyRegion, anyVersion, anySnapshot).distinct().toList();
  }
}
