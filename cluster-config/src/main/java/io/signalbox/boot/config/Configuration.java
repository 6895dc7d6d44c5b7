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
public final class Configuration {
  private static final int CONNECTORS = 7443;

  private Configuration() {}

  /** Reads settings and fails on the first invalid one. */
  public interface Reader {
    void read(Config config) throws ConfigurationFault;
  }

  /** Merges all sources. Fails with a list of all unknown keys under {@code signalbox}. */
  public static Config load(Arguments arguments, Map<String, String> environment)
      throws ConfigurationFault {
    return load(arguments, environment, _ -> {});
  }

  /** Merges all sources, and also reports every setting that the validator rejects. */
  public static Config load(Arguments arguments, Map<String, String> environment, Reader reader)
      throws ConfigurationFault {
    Config given =
        given(
            arguments.config(),
            it ->
                arguments.settings(
                    port(it, "signalbox.http.port", 0),
                    port(it, "signalbox.http.connectors.port", CONNECTORS)),
            environment);
    return checked(given, ConfigFactory.parseResourcesAnySyntax("application"), reader);
  }

  /**
   * Loads the configuration of another program.
   *
   * @param commandLine computes the command line's settings from all other settings
   * @param builtIn overrides the defaults of the modules
   * @param reader reports each invalid setting
   */
  public static Config load(
      Optional<Path> file,
      UnaryOperator<Config> commandLine,
      Config builtIn,
      Map<String, String> environment,
      Reader reader)
      throws ConfigurationFault {
    return checked(given(file, commandLine, environment), builtIn, reader);
  }

  private static Config checked(Config given, Config builtIn, Reader reader)
      throws ConfigurationFault {
    try {
      Map<String, String> unknown = unknown(given);
      Config known = given;
      for (String path : unknown.keySet()) {
        known = known.withoutPath(path);
      }
      List<String> faults = new ArrayList<>(unknown.values());
      faults.addAll(new Faults(it -> first(it, builtIn, reader)).in(known));
      if (!faults.isEmpty()) {
        throw new ConfigurationFault(faults);
      }
      return whole(given, builtIn);
    } catch (ConfigException e) {
      throw new ConfigurationFault(String.valueOf(e.getMessage()));
    }
  }

  private static Config given(
      Optional<Path> file, UnaryOperator<Config> commandLine, Map<String, String> environment)
      throws ConfigurationFault {
    try {
      Config overrides = ConfigFactory.systemProperties();
      Config given =
          (overrides.hasPath("signalbox")
                  ? overrides.withOnlyPath("signalbox")
                  : ConfigFactory.empty())
              .withFallback(EnvironmentKeys.of(environment, ConfigFactory.defaultReference()))
              .withFallback(file(file));
      return commandLine.apply(given).withFallback(given);
    } catch (ConfigException e) {
      throw new ConfigurationFault(String.valueOf(e.getMessage()));
    }
  }

  private static Map<String, String> unknown(Config given) {
    return given.hasPath("signalbox")
        ? UnknownKeys.in(
            given.getObject("signalbox"),
            ConfigFactory.defaultReference().getObject("signalbox"),
            "signalbox")
        : Map.of();
  }

  private static Config whole(Config given, Config builtIn) throws ConfigurationFault {
    Config whole =
        ConfigFactory.systemProperties()
            .withoutPath("signalbox")
            .withFallback(given)
            .withFallback(builtIn)
            .withFallback(ConfigFactory.defaultReferenceUnresolved());
    return bound(credentialled(whole)).resolve();
  }

  private static Optional<String> first(Config given, Config builtIn, Reader reader) {
    try {
      reader.read(whole(given, builtIn));
      return Optional.empty();
    } catch (ConfigurationFault | ConfigException | IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private static Config file(Optional<Path> given) throws ConfigurationFault {
    if (given.isEmpty()) {
      return ConfigFactory.empty();
    }
    Path path = given.get();
    if (!Files.isReadable(path)) {
      throw new ConfigurationFault("--config: " + path + " cannot be read");
    }
    return ConfigFactory.parseFile(
        path.toFile(), ConfigParseOptions.defaults().setAllowMissing(false));
  }

  private static int port(Config given, String path, int otherwise) {
    try {
      return given.hasPath(path) ? given.getInt(path) : otherwise;
    } catch (ConfigException.WrongType e) {
      return otherwise; // The error is reported later, together with all others.
    }
  }

  /** Setting the admin key counts as having configured credentials. */
  private static Config credentialled(Config whole) {
    return whole.resolve().getString("signalbox.admin-key").isBlank()
        ? whole
        : whole.withValue(
            "signalbox.http.credentials", ConfigValueFactory.fromAnyRef("configured"));
  }

  /**
   * Resolves the cluster host {@code auto} to the machine's address, and binds to the cluster host
   * by default.
   */
  private static Config bound(Config whole) throws ConfigurationFault {
    Config resolved = whole.resolve();
    String host = resolved.getString("signalbox.cluster.host");
    Config named = whole;
    if (host.equals("auto")) {
      host = OwnAddress.find();
      named = named.withValue("signalbox.cluster.host", ConfigValueFactory.fromAnyRef(host));
    }
    return resolved.getString("signalbox.cluster.bind-host").isEmpty()
        ? named.withValue("signalbox.cluster.bind-host", ConfigValueFactory.fromAnyRef(host))
        : named;
  }
}
