package io.signalbox.boot.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Loads the configuration. In order of precedence, the sources are the command line, system
 * properties, the environment, the configuration file and the built-in defaults.
 */
public final class ConfigLoader {
  private static final int DEFAULT_CONNECTOR_PORT = 7443;

  private ConfigLoader() {}

  /** Reads settings and fails on the first invalid one. */
  public interface Validator {
    void read(Config config) throws InvalidConfigurationException;
  }

  /** Merges all sources. Fails with a list of all unknown keys under {@code signalbox}. */
  public static Config load(ServerArguments arguments, Map<String, String> environment)
      throws InvalidConfigurationException {
    return load(arguments, environment, _ -> {});
  }

  /** Merges all sources, and also reports every setting that the validator rejects. */
  public static Config load(
      ServerArguments arguments, Map<String, String> environment, Validator validator)
      throws InvalidConfigurationException {
    Config given =
        userConfig(
            arguments.config(),
            it ->
                arguments.toConfig(
                    port(it, "signalbox.http.port", 0),
                    port(it, "signalbox.http.connectors.port", DEFAULT_CONNECTOR_PORT)),
            environment);
    return validate(given, ConfigFactory.parseResourcesAnySyntax("application"), validator);
  }

  /**
   * Loads the configuration of another program.
   *
   * @param commandLine computes the command line's settings from all other settings
   * @param builtIn overrides the defaults of the modules
   * @param validator reports each invalid setting
   */
  public static Config load(
      Optional<Path> file,
      UnaryOperator<Config> commandLine,
      Config builtIn,
      Map<String, String> environment,
      Validator validator)
      throws InvalidConfigurationException {
    return validate(userConfig(file, commandLine, environment), builtIn, validator);
  }

  private static Config validate(Config given, Config builtIn, Validator validator)
      throws InvalidConfigurationException {
    try {
      Map<String, String> unknown = findUnknownKeys(given);
      Config known = given;
      for (String path : unknown.keySet()) {
        known = known.withoutPath(path);
      }
      List<String> errors = new ArrayList<>(unknown.values());
      errors.addAll(
          new ConfigErrorCollector(it -> firstError(it, builtIn, validator)).collect(known));
      if (!errors.isEmpty()) {
        throw new InvalidConfigurationException(errors);
      }
      return fullConfig(given, builtIn);
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(String.valueOf(e.getMessage()));
    }
  }

  private static Config userConfig(
      Optional<Path> file, UnaryOperator<Config> commandLine, Map<String, String> environment)
      throws InvalidConfigurationException {
    try {
      Config overrides = ConfigFactory.systemProperties();
      Config given =
          (overrides.hasPath("signalbox")
                  ? overrides.withOnlyPath("signalbox")
                  : ConfigFactory.empty())
              .withFallback(EnvironmentOverrides.of(environment, ConfigFactory.defaultReference()))
              .withFallback(parseFile(file));
      return commandLine.apply(given).withFallback(given);
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(String.valueOf(e.getMessage()));
    }
  }

  private static Map<String, String> findUnknownKeys(Config given) {
    return given.hasPath("signalbox")
        ? UnknownKeyFinder.find(
            given.getObject("signalbox"),
            ConfigFactory.defaultReference().getObject("signalbox"),
            "signalbox")
        : Map.of();
  }

  private static Config fullConfig(Config given, Config builtIn)
      throws InvalidConfigurationException {
    Config full =
        ConfigFactory.systemProperties()
            .withoutPath("signalbox")
            .withFallback(given)
            .withFallback(builtIn)
            .withFallback(ConfigFactory.defaultReferenceUnresolved());
    return withClusterHost(withCredentialMode(full)).resolve();
  }

  private static Optional<String> firstError(Config given, Config builtIn, Validator validator) {
    try {
      validator.read(fullConfig(given, builtIn));
      return Optional.empty();
    } catch (InvalidConfigurationException | ConfigException | IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private static Config parseFile(Optional<Path> given) throws InvalidConfigurationException {
    if (given.isEmpty()) {
      return ConfigFactory.empty();
    }
    Path path = given.get();
    if (!Files.isReadable(path)) {
      throw new InvalidConfigurationException("--config: " + path + " cannot be read");
    }
    return ConfigFactory.parseFile(
        path.toFile(), ConfigParseOptions.defaults().setAllowMissing(false));
  }

  private static int port(Config given, String path, int fallback) {
    try {
      return given.hasPath(path) ? given.getInt(path) : fallback;
    } catch (ConfigException.WrongType e) {
      return fallback; // The error is reported later, together with all others.
    }
  }

  /** Setting the admin key counts as having configured credentials. */
  private static Config withCredentialMode(Config full) {
    return full.resolve().getString("signalbox.admin-key").isBlank()
        ? full
        : full.withValue("signalbox.http.credentials", ConfigValueFactory.fromAnyRef("configured"));
  }

  /**
   * Resolves the cluster host {@code auto} to the machine's address, and binds to the cluster host
   * by default.
   */
  private static Config withClusterHost(Config full) throws InvalidConfigurationException {
    Config resolved = full.resolve();
    String host = resolved.getString("signalbox.cluster.host");
    Config named = full;
    if (host.equals("auto")) {
      host = LocalAddressResolver.find();
      named = named.withValue("signalbox.cluster.host", ConfigValueFactory.fromAnyRef(host));
    }
    return resolved.getString("signalbox.cluster.bind-host").isEmpty()
        ? named.withValue("signalbox.cluster.bind-host", ConfigValueFactory.fromAnyRef(host))
        : named;
  }
}
