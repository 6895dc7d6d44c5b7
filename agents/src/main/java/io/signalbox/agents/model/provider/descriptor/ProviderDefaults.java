package io.signalbox.agents.model.provider.descriptor;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Supplies a provider's default settings: its block in {@code reference.conf} without any override,
 * or generic settings if it has no block.
 */
public final class ProviderDefaults {
  private static final String PATH = "signalbox.agents.models";
  private static final Config SHIPPED =
      ConfigFactory.defaultReferenceUnresolved()
          .withOnlyPath(PATH)
          .resolve(ConfigResolveOptions.noSystem())
          .getConfig(PATH);

  private ProviderDefaults() {}

  /** Returns the provider's block, or else generic settings with the given address. */
  public static Config of(String kind, Optional<String> baseUrl) {
    if (SHIPPED.hasPath(kind)) {
      return SHIPPED.getConfig(kind);
    }
    String address =
        baseUrl.orElseThrow(
            () ->
                new IllegalStateException(
                    "The provider \"%s\" has no address. Override defaultBaseUrl() in its descriptor, or add the block %s.%s to reference.conf."
                        .formatted(kind, PATH, kind)));
    return ConfigFactory.parseMap(
        Map.of("base-url", address, "api-key", "", "timeout", "10m", "apis", List.of()));
  }

  /**
   * Returns the API key in the variable {@code KIND_API_KEY} as a setting, if the provider has no
   * block. A block names its own variables.
   */
  public static Config fromEnvironment(String kind, Map<String, String> environment) {
    String key = environment.get(kind.toUpperCase(Locale.ROOT).replace('-', '_') + "_API_KEY");
    return key == null || SHIPPED.hasPath(kind)
        ? ConfigFactory.empty()
        : ConfigFactory.parseMap(Map.of("api-key", key));
  }
}
