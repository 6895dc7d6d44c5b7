package io.signalbox.agents.model.provider;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;

/** Reads the provider settings that ship in {@code reference.conf}, ignoring every override. */
final class ProviderDefaults {
  private static final String PATH = "signalbox.agents.models";
  private static final Config SHIPPED =
      ConfigFactory.defaultReferenceUnresolved()
          .withOnlyPath(PATH)
          .resolve(ConfigResolveOptions.noSystem())
          .getConfig(PATH);

  private ProviderDefaults() {}

  static Config of(String kind) {
    return SHIPPED.getConfig(kind);
  }
}
