package io.signalbox.agents.model.provider;

import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.model.provider.descriptor.ProviderConfig;
import io.signalbox.agents.model.provider.descriptor.ProviderRegistry;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.connection.ProviderDefinition;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Turns a stored provider into a configuration. It starts from the shipped defaults of the kind, so
 * the provider inherits no key, address or cloud identity from the settings or the environment. All
 * methods are pure.
 */
final class StoredProviderSettings {
  private StoredProviderSettings() {}

  static List<ConnectionDirectory.Kind> kinds() {
    return ProviderRegistry.BUILT_IN.descriptors().stream()
        .map(
            it -> {
              Optional<ProviderConfig> standard = it.configure(it.defaults());
              return new ConnectionDirectory.Kind(
                  it.kind(),
                  standard.map(config -> config.settings().displayAddress()),
                  standard.map(ProviderConfig::needsKey).orElse(true),
                  it.settingsOnlyReason());
            })
        .toList();
  }

  /** Returns nothing if the kind cannot be stored, or if it needs an address and has none. */
  static Optional<ProviderConfig> configure(ProviderDefinition provider, Optional<String> key) {
    Map<String, Object> own = new HashMap<>(Map.of("api-key", key.orElse("")));
    own.put("apis", provider.apis());
    provider.baseUrl().ifPresent(it -> own.put("base-url", it));
    return ProviderRegistry.BUILT_IN
        .find(provider.kind())
        .filter(it -> it.settingsOnlyReason().isEmpty())
        .flatMap(it -> it.configure(ConfigFactory.parseMap(own).withFallback(it.defaults())));
  }

  static List<ValidationError> validate(ProviderDefinition provider) {
    Optional<ProviderConfig> config = configure(provider, Optional.empty());
    if (config.isEmpty()) {
      return List.of(
          new ValidationError(
              "/baseUrl",
              "is required, because the kind " + provider.kind() + " has no default address"));
    }
    return config.get().needsKey() && provider.apiKeySecret().isEmpty()
        ? List.of(
            new ValidationError(
                "/apiKeySecret",
                "is required, because %s needs a key. Store the key with PUT /v1/secrets/NAME, and give that name here."
                    .formatted(config.get().settings().displayAddress())))
        : List.of();
  }

  /** Returns whether the provider calls its kind's own service, whose list prices then apply. */
  static boolean callsVendor(ProviderDefinition provider) {
    Optional<String> standard =
        ProviderRegistry.BUILT_IN
            .find(provider.kind())
            .flatMap(it -> it.configure(it.defaults()))
            .map(it -> it.settings().baseUrl().getHost());
    // Azure and Bedrock have an address for each resource or region.
    return ModelPriceTable.UNLISTED_PROVIDERS.contains(provider.kind())
        || provider.baseUrl().isEmpty()
        || provider.baseUrl().map(it -> URI.create(it).getHost()).equals(standard);
  }
}
