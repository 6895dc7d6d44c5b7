package io.signalbox.boot.connector;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.tool.ToolSettings;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.InvalidConfigurationException;
import io.signalbox.boot.config.LogSettings;
import io.signalbox.extension.ExtensionRegistry;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The connector's command line. It covers the most common settings, and the rest come from a file.
 */
record ConnectorOptions(Optional<Path> config, Config settings) {
  private static final Map<String, String> KEYS =
      Map.of(
          "--certificate", "certificate",
          "--key", "key",
          "--authorities", "authorities",
          "--proxy", "proxy");

  static ConnectorOptions parse(List<String> args) throws InvalidConfigurationException {
    Map<String, Object> overrides = new HashMap<>();
    List<String> gateways = new ArrayList<>();
    List<String> tools = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    Optional<Path> config = Optional.empty();
    for (int i = 0; i < args.size(); i++) {
      int equals = args.get(i).indexOf('=');
      String option = equals < 0 ? args.get(i) : args.get(i).substring(0, equals);
      boolean known =
          KEYS.containsKey(option) || List.of("--gateway", "--tools", "--config").contains(option);
      if (!known) {
        errors.add(option + ": unknown option");
        continue;
      }
      if (equals < 0 && i + 1 == args.size()) {
        errors.add(option + ": a value must follow");
        continue;
      }
      String value = equals < 0 ? args.get(++i) : args.get(i).substring(equals + 1);
      switch (option) {
        case "--gateway" -> gateways.add(value);
        case "--tools" -> tools.addAll(List.of(value.split(",", -1)));
        case "--config" -> config = Optional.of(Path.of(value));
        default -> overrides.put("signalbox.connector." + KEYS.get(option), value);
      }
    }
    if (!errors.isEmpty()) {
      throw new InvalidConfigurationException(errors);
    }
    if (!gateways.isEmpty()) {
      overrides.put("signalbox.connector.gateways", gateways);
    }
    if (!tools.isEmpty()) {
      overrides.put("signalbox.connector.tools", tools);
    }
    return new ConnectorOptions(config, ConfigFactory.parseMap(overrides, "the command line"));
  }

  /** A connector executes no built-in tools, but masks their credentials. */
  static ToolSettings toolSettings(Config config) {
    return ToolSettings.from(config, Optional.empty(), ExtensionRegistry.installed().tools(config));
  }

  /** Merges these options with all other configuration sources and reports all errors at once. */
  Config load(Map<String, String> environment, Consumer<String> warnings)
      throws InvalidConfigurationException {
    return ConfigLoader.load(
        config,
        _ -> settings,
        ConfigFactory.parseResources("connector.conf")
            .withFallback(ConfigFactory.parseResourcesAnySyntax("application")),
        environment,
        fullConfig -> {
          var _ = SettingsBinder.bind(fullConfig.getConfig("signalbox.log"), LogSettings.class);
          var _ = toolSettings(fullConfig);
          // This comes last because a missing setting ends the search for further errors.
          Config connectorConfig = fullConfig.getConfig("signalbox.connector");
          var _ = ConnectorToolAllowlist.of(connectorConfig.getStringList("tools"));
          var _ = ConnectorSettings.from(connectorConfig);
        },
        warnings);
  }
}
