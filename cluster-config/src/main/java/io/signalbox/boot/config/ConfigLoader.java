package io.signalbox.boot.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Loads the configuration. In order of precedence, the sources are the command line, system
 * properties, the environment, the configuration file and the built-in defaults. Every source may
 * use the old names in {@link SettingAliases}; the result contains only current names.
 */
public final class ConfigLoader {
  private static final String DATA = "signalbox.data";
  private static final Pattern LOCAL_DATABASE =
      Pattern.compile("^[^/]*$|(//|@)(localhost|127\\.[0-9.]+|\\[::1])?[:/]");
  private static final String IMPLIED_HOST = "the default for a cluster secret";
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
    return load(arguments, environment, validator, _ -> {});
  }

  /** Merges and validates all sources, and warns about each old name and unknown variable. */
  public static Config load(
      ServerArguments arguments,
      Map<String, String> environment,
      Validator validator,
      Consumer<String> warnings)
      throws InvalidConfigurationException {
    UnaryOperator<Config> flags =
        it ->
            arguments.toConfig(
                port(it, "signalbox.http.port", 0),
                port(it, "signalbox.http.connectors.port", DEFAULT_CONNECTOR_PORT));
    Config application = ConfigFactory.parseResourcesAnySyntax("application");
    Config config = load(arguments.config(), flags, application, environment, validator, warnings);
    // Nodes on one machine share their settings, but each imports all spools in its folder.
    String spool = "signalbox.runtime.call-log.spool-folder";
    return arguments.node() == 1
        ? config
        : config.withValue(
            spool,
            ConfigValueFactory.fromAnyRef(config.getString(spool) + "/node-" + arguments.node()));
  }

  /**
   * Loads the configuration of another program.
   *
   * @param commandLine computes the command line's settings from all other settings
   * @param builtIn overrides the defaults of the modules
   * @param validator reports each invalid setting
   * @param warnings receives one warning for each old name in use and each unknown variable
   */
  public static Config load(
      Optional<Path> file,
      UnaryOperator<Config> commandLine,
      Config builtIn,
      Map<String, String> environment,
      Validator validator,
      Consumer<String> warnings)
      throws InvalidConfigurationException {
    try {
      Config parsedFile = parseFile(file);
      ConfigSources sources =
          ConfigSources.of(ConfigFactory.systemProperties(), environment, parsedFile);
      Config given = commandLine.apply(sources.merged()).withFallback(sources.merged());
      validate(given, sources, builtIn, validator);
      Set<String> allWarnings = new TreeSet<>(sources.warnings());
      Config config = fullConfig(given, sources, builtIn, allWarnings::add);
      allWarnings.addAll(UnknownVariableFinder.find(environment, parsedFile, config));
      findIgnoredData(parsedFile, config.getString(DATA)).ifPresent(allWarnings::add);
      allWarnings.forEach(warnings);
      return config;
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(String.valueOf(e.getMessage()));
    }
  }

  /** The launcher, the image and the systemd unit choose a folder without the user's doing. */
  private static Optional<String> findIgnoredData(Config file, String used) {
    return ConfigTree.find(file, DATA)
        .filter(it -> it.atKey("value").isResolved())
        .map(it -> Path.of(String.valueOf(it.unwrapped())).toAbsolutePath().normalize())
        .filter(it -> !it.equals(Path.of(used).toAbsolutePath().normalize()))
        .map(
            it ->
                "The data folder is %s, not the configuration file's %s, because the launcher, --data and SIGNALBOX_DATA override signalbox.data. Pass the folder with --data."
                    .formatted(used, it));
  }

  private static void validate(
      Config given, ConfigSources sources, Config builtIn, Validator validator)
      throws InvalidConfigurationException {
    Config known = given;
    for (String path : sources.unknownKeys().keySet()) {
      known = known.withoutPath(path);
    }
    List<String> errors = new ArrayList<>(sources.conflicts());
    errors.addAll(sources.unknownKeys().values());
    errors.addAll(
        new ConfigErrorCollector(
                it -> firstError(it, sources, builtIn, validator), sources::displayName)
            .collect(known));
    if (!errors.isEmpty()) {
      throw new InvalidConfigurationException(errors);
    }
  }

  private static Config fullConfig(
      Config given, ConfigSources sources, Config builtIn, Consumer<String> warnings)
      throws InvalidConfigurationException {
    Config merged =
        ConfigFactory.systemProperties()
            .withoutPath("signalbox")
            .withFallback(given)
            .withFallback(builtIn)
            .withFallback(ConfigFactory.defaultReferenceUnresolved());
    Config resolved =
        withClusterHost(withCredentialMode(sources.substitutions().addOldNames(merged))).resolve();
    return SinkAliases.translate(sources.substitutions().removeOldNames(resolved), warnings);
  }

  private static Optional<String> firstError(
      Config given, ConfigSources sources, Config builtIn, Validator validator) {
    Config config = ConfigFactory.empty();
    try {
      config = fullConfig(given, sources, builtIn, _ -> {});
      validator.read(config);
      return Optional.empty();
    } catch (InvalidConfigurationException | ConfigException | IllegalArgumentException e) {
      return Optional.of(SettingsMasker.of(config).mask(String.valueOf(e.getMessage())));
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
    try {
      // A bare file name has no folder, so its includes would be skipped.
      return ConfigFactory.parseFile(
          path.toAbsolutePath().toFile(), ConfigParseOptions.defaults().setAllowMissing(false));
    } catch (ConfigException.Parse | ConfigException.BadPath | ConfigException.WrongType e) {
      throw syntaxError(e);
    }
  }

  private static Config resolve(Config config) throws InvalidConfigurationException {
    try {
      return config.resolve();
    } catch (ConfigException.WrongType e) {
      throw syntaxError(e);
    }
  }

  /** The parser's own message quotes the text around the error, which may be a secret. */
  private static InvalidConfigurationException syntaxError(ConfigException failure) {
    return new InvalidConfigurationException(
        (failure.origin() == null ? "--config" : failure.origin().description())
            + ": The syntax is invalid. Close every brace, bracket and quote, put a value with"
            + " special characters in double quotes, and one with several lines in triple quotes.");
  }

  private static int port(Config given, String path, int fallback) {
    try {
      return given.hasPath(path) ? given.getInt(path) : fallback;
    } catch (ConfigException.WrongType e) {
      return fallback; // The error is reported later, together with all others.
    }
  }

  /** Setting the admin key counts as having configured credentials. */
  private static Config withCredentialMode(Config full) throws InvalidConfigurationException {
    return resolve(full).getString("signalbox.admin-key").isBlank()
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
    boolean isImplied = needsNetworkDefaults(resolved);
    if (isImplied) {
      host = "auto";
      if (isDefault(resolved, "signalbox.cluster.port")) {
        named = named.withValue("signalbox.cluster.port", ConfigValueFactory.fromAnyRef(25_520));
      }
    }
    if (host.equals("auto")) {
      host = LocalAddressResolver.find();
      var value = ConfigValueFactory.fromAnyRef(host, isImplied ? IMPLIED_HOST : "auto");
      named = named.withValue("signalbox.cluster.host", value);
    }
    return resolved.getString("signalbox.cluster.bind-host").isEmpty()
        ? named.withValue("signalbox.cluster.bind-host", ConfigValueFactory.fromAnyRef(host))
        : named;
  }

  /** Returns whether a loaded configuration listens on the network only because it has a secret. */
  public static boolean hasNetworkDefaults(Config loaded) {
    return loaded.getValue("signalbox.cluster.host").origin().description().equals(IMPLIED_HOST);
  }

  /** A node with only a cluster secret and a remote database has its peers on other machines. */
  static boolean needsNetworkDefaults(Config config) {
    return !config.getString("signalbox.cluster.discovery.secret").isEmpty()
        && !LOCAL_DATABASE.matcher(config.getString("signalbox.database.url")).find()
        && Stream.of("host", "seeds", "discovery.method")
            .allMatch(it -> isDefault(config, "signalbox.cluster." + it));
  }

  private static boolean isDefault(Config config, String path) {
    return "reference.conf".equals(config.getValue(path).origin().resource());
  }

  /** Determines the address at which other nodes reach this machine. */
  static final class LocalAddressResolver {
    /** Determines the address from the machine's host name and network interfaces. */
    static String find() throws InvalidConfigurationException {
      try {
        return of(
            InetAddress.getLocalHost(),
            NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses));
      } catch (IOException e) {
        throw hostError("Could not determine this machine's address: " + e.getMessage());
      }
    }

    /**
     * Returns the address of the machine's host name. Many systems map that name to a loopback
     * address, which other nodes cannot reach. In that case the machine's only other address is
     * used.
     */
    static String of(InetAddress hostAddress, Stream<InetAddress> all)
        throws InvalidConfigurationException {
      if (!hostAddress.isLoopbackAddress()) {
        return hostAddress.getHostAddress();
      }
      List<String> found =
          all.filter(Inet4Address.class::isInstance)
              .filter(it -> !it.isLoopbackAddress() && !it.isLinkLocalAddress())
              .map(InetAddress::getHostAddress)
              .toList();
      if (found.size() != 1) {
        throw hostError(
            "'auto' cannot choose an address, because the host name resolves to "
                + hostAddress.getHostAddress()
                + " and the interfaces have "
                + (found.isEmpty() ? "no address of their own" : String.join(", ", found))
                + ". Set this machine's address.");
      }
      return found.getFirst();
    }

    private static InvalidConfigurationException hostError(String message) {
      return new InvalidConfigurationException("signalbox.cluster.host: " + message);
    }
  }

  /** Finds {@code SIGNALBOX_*} environment variables that have no effect, such as mistyped ones. */
  private static final class UnknownVariableFinder {
    private static final Pattern VARIABLE = Pattern.compile("SIGNALBOX_\\w+");

    /** The variables of the launcher and the CLI, and the short name of the database URL. */
    private static final Set<String> OTHER_VARIABLES =
        Set.of(
            "SIGNALBOX_BACKGROUND_CACHE",
            "SIGNALBOX_DB_URL",
            "SIGNALBOX_DOWNLOADS",
            "SIGNALBOX_EXTENSIONS",
            "SIGNALBOX_JAVA_OPTS",
            "SIGNALBOX_KEY",
            "SIGNALBOX_MVN",
            "SIGNALBOX_START_TIMEOUT",
            "SIGNALBOX_TEST_ROUNDS",
            "SIGNALBOX_TEST_TIME_FACTOR",
            "SIGNALBOX_URL");

    /**
     * Matches {@code NAME=VALUE} as Kubernetes sets it for a service whose name is signalbox[-*].
     */
    private static final Pattern SERVICE_LINK =
        Pattern.compile(
            "\\w+_(SERVICE_(HOST|PORT\\w*)=|PORT_\\d+_(TCP|UDP|SCTP)\\w*=|PORT=(tcp|udp|sctp)://).*");

    /**
     * Returns a warning for each unknown variable. A warning never contains the value.
     *
     * @param file the configuration file, with unresolved substitutions
     * @param resolved the complete configuration, whose values may name variables
     */
    static List<String> find(Map<String, String> environment, Config file, Config resolved) {
      Set<String> known = new HashSet<>(OTHER_VARIABLES);
      for (var setting : ConfigTree.defaults().entrySet()) {
        known.add(EnvironmentOverrides.variableName(setting.getKey()));
        known.add(EnvironmentOverrides.variableName(SettingAliases.oldPath(setting.getKey())));
      }
      for (Config config : List.of(file, resolved.withOnlyPath("signalbox"))) {
        var variables = VARIABLE.matcher(config.root().render(ConfigRenderOptions.concise()));
        variables.results().forEach(it -> known.add(it.group()));
      }
      String secretPrefix = resolved.getString("signalbox.agents.tools.secrets.env-prefix");
      return environment.keySet().stream()
          .filter(name -> name.startsWith("SIGNALBOX_") && !known.contains(name))
          .filter(name -> secretPrefix.isEmpty() || !name.startsWith(secretPrefix))
          .filter(name -> !SERVICE_LINK.matcher(name + "=" + environment.get(name)).matches())
          .map(
              name ->
                  "The environment variable " + name + " is not a known setting and is ignored.")
          .toList();
    }
  }

  /**
   * Translates old keys in the entries of the list of lifecycle sinks. An entry has the same keys
   * as the group of sink defaults, so that group's aliases apply. Entries can come from
   * substitutions, so this runs on the resolved configuration.
   */
  private static final class SinkAliases {
    private static final String SINKS = "signalbox.runtime.lifecycle-events.sinks";
    private static final String SINK_DEFAULTS = "signalbox.runtime.lifecycle-events.sink";

    static Config translate(Config resolved, Consumer<String> warnings) {
      ConfigList sinks = resolved.getList(SINKS);
      List<ConfigValue> translated =
          sinks.stream()
              .map(it -> it instanceof ConfigObject sink ? translate(sink, resolved, warnings) : it)
              .toList();
      return resolved.withValue(
          SINKS, ConfigValueFactory.fromIterable(translated).withOrigin(sinks.origin()));
    }

    private static ConfigObject translate(
        ConfigObject sink, Config resolved, Consumer<String> warnings) {
      ConfigObject translated = sink;
      for (SettingAliases.Alias alias : SettingAliases.ALL) {
        ConfigValue old = sink.get(alias.oldName());
        if (old == null || !alias.group().equals(SINK_DEFAULTS)) {
          continue;
        }
        translated = translated.withoutKey(alias.oldName());
        ConfigValue value = sink.get(alias.newName());
        ConfigValue inherited = resolved.getValue(SINK_DEFAULTS + "." + alias.newName());
        if (value != null && isCopyOf(inherited, old)) {
          continue;
        }
        String oldPath = SINKS + "[]." + alias.oldName();
        String path = SINKS + "[]." + alias.newName();
        if (value != null && !value.equals(old) && !isCopyOf(inherited, value)) {
          throw new ConfigException.Generic(TranslatedSource.conflict(path, value, oldPath, old));
        }
        warnings.accept(SettingAliases.warning(oldPath, path));
        translated = translated.withValue(alias.newName(), old);
      }
      return translated;
    }

    /** An entry that extends the defaults through a substitution inherits both names of a key. */
    private static boolean isCopyOf(ConfigValue original, ConfigValue value) {
      return value.equals(original) && value.origin().equals(original.origin());
    }
  }

  /**
   * The operator's system properties, environment variables and file, merged under the current
   * names of the settings.
   *
   * @param merged the sources in order of precedence, with unresolved substitutions
   * @param sources the sources, in order of precedence
   * @param unknownKeys an error for each unknown key in the file, by path
   * @param conflicts an error for each setting whose two names disagree within one source
   * @param warnings one warning for each old name in use and for each unknown system property
   */
  record ConfigSources(
      Config merged,
      List<TranslatedSource> sources,
      SubstitutionAliases substitutions,
      Map<String, String> unknownKeys,
      List<String> conflicts,
      Set<String> warnings) {

    static ConfigSources of(
        Config systemProperties, Map<String, String> variables, Config parsedFile) {
      Config defaults = ConfigTree.defaults();
      var properties = TranslatedSource.of(systemProperties.withOnlyPath("signalbox"), defaults);
      var environment = TranslatedSource.of(EnvironmentOverrides.of(variables, defaults), defaults);
      var file = TranslatedSource.of(parsedFile, defaults);

      Set<String> warnings = new TreeSet<>();
      var references = SubstitutionAliases.oldReferences(parsedFile);
      for (Map<String, String> renamed :
          List.of(properties.renamed(), file.renamed(), references)) {
        renamed.forEach((old, current) -> warnings.add(SettingAliases.warning(old, current)));
      }
      environment
          .renamed()
          .forEach((old, current) -> warnings.add(EnvironmentOverrides.warning(old, current)));
      // The launcher sets properties such as signalbox.home, which are not settings.
      findUnknownKeys(properties.config(), defaults).keySet().stream()
          .filter(path -> ConfigUtil.splitPath(path).size() > 2)
          .forEach(
              path -> warnings.add("The system property " + path + " is not a known setting."));

      List<String> conflicts = new ArrayList<>(properties.conflicts());
      conflicts.addAll(environment.conflicts());
      conflicts.addAll(file.conflicts());
      var substitutions = new SubstitutionAliases(file, defaults);
      conflicts.addAll(substitutions.findMixedSelfReferences(file.config()));
      Config merged =
          properties.config().withFallback(environment.config()).withFallback(file.config());
      var sources = List.of(properties, environment, file);
      var unknown = findUnknownKeys(file.config(), defaults);
      return new ConfigSources(merged, sources, substitutions, unknown, conflicts, warnings);
    }

    /**
     * Returns the name under which a setting was written, followed by its current name if renamed.
     */
    String displayName(String path) {
      return sources.stream()
          .filter(source -> ConfigTree.find(source.config(), path).isPresent())
          .findFirst()
          .flatMap(source -> source.oldName(path))
          .map(old -> old + " (now " + path + ")")
          .orElse(path);
    }

    private static Map<String, String> findUnknownKeys(Config source, Config defaults) {
      return source.hasPath("signalbox")
          ? UnknownKeyFinder.find(
              source.getObject("signalbox"), defaults.getObject("signalbox"), "signalbox")
          : Map.of();
    }

    /**
     * Finds keys that no reference.conf defines. An object that is empty in the reference is a map
     * whose keys the operator chooses.
     */
    private static final class UnknownKeyFinder {
      /** Returns an error message for each unknown key, by path. */
      static Map<String, String> find(ConfigObject given, ConfigObject reference, String path) {
        Map<String, String> unknown = new TreeMap<>();
        for (Map.Entry<String, ConfigValue> entry : given.entrySet()) {
          String keyPath = path + "." + ConfigUtil.joinPath(entry.getKey());
          ConfigValue known = reference.get(entry.getKey());
          if (known == null) {
            unknown.put(keyPath, keyPath + ": unknown key" + origin(entry.getValue()));
          } else if (known instanceof ConfigObject inner && !inner.isEmpty()) {
            if (entry.getValue() instanceof ConfigObject object) {
              unknown.putAll(find(object, inner, keyPath));
            } else {
              unknown.put(
                  keyPath,
                  keyPath + ": must be a group of keys, not a value" + origin(entry.getValue()));
            }
          }
        }
        return unknown;
      }

      private static String origin(ConfigValue value) {
        return " (" + value.origin().description() + ")";
      }
    }
  }

  /**
   * Finds all invalid settings instead of only the first. An error is attributed to the setting
   * whose removal makes it disappear. That setting is removed and the rest is validated again.
   */
  private record ConfigErrorCollector(
      Function<Config, Optional<String>> firstError, UnaryOperator<String> displayName) {
    /** A setting that the user supplied. */
    private record Setting(String path, ConfigValue value) {}

    /**
     * Creates a collector.
     *
     * @param firstError returns the first error of a configuration after the defaults are applied
     * @param displayName returns the name by which an error refers to the setting at a path
     */
    List<String> collect(Config given) {
      List<String> errors = new ArrayList<>();
      List<String> removed = new ArrayList<>();
      Config remaining = given;
      Optional<String> error = firstError.apply(remaining);
      while (error.isPresent()) {
        String message = error.get();
        Optional<Setting> cause = findCause(remaining, message);
        if (removed.stream().noneMatch(it -> mentions(message, it))) {
          // Otherwise the error is about a removed setting, which has already been reported.
          errors.add(cause.map(it -> withLocation(it, message)).orElse(message));
        }
        if (cause.isEmpty()) {
          return errors;
        }
        removed.add(cause.get().path());
        remaining = remaining.withoutPath(cause.get().path());
        error = firstError.apply(remaining);
      }
      return errors;
    }

    private Optional<Setting> findCause(Config remaining, String error) {
      List<Setting> candidates = new ArrayList<>();
      collectSettings(remaining.root(), "", candidates);
      // Removing a valid setting can cause a different error. Settings that the error mentions are
      // therefore tried first, and a setting that is then reported as missing is not the cause.
      return Stream.concat(
              candidates.stream().filter(it -> mentions(error, it.path())), candidates.stream())
          .filter(it -> causes(it, remaining, error))
          .findFirst();
    }

    private boolean causes(Setting candidate, Config remaining, String error) {
      String path = candidate.path();
      return firstError
          .apply(remaining.withoutPath(path))
          .map(
              nextError ->
                  !nextError.equals(error) && (mentions(error, path) || !mentions(nextError, path)))
          .orElse(true);
    }

    /** Returns whether the error mentions this setting or a key below it. */
    private static boolean mentions(String error, String path) {
      return mentionsOf(error, path).find();
    }

    private static Matcher mentionsOf(String error, String path) {
      return Pattern.compile(Pattern.quote(path) + "(?![\\w-])").matcher(error);
    }

    private static void collectSettings(ConfigObject object, String prefix, List<Setting> found) {
      for (Map.Entry<String, ConfigValue> entry : object.entrySet()) {
        String path = prefix + ConfigUtil.joinPath(entry.getKey());
        if (entry.getValue() instanceof ConfigObject inner && isGroup(inner)) {
          collectSettings(inner, path + ".", found);
        } else {
          found.add(new Setting(path, entry.getValue()));
        }
      }
    }

    /** An object with unresolved substitutions counts as a single setting. */
    private static boolean isGroup(ConfigObject object) {
      try {
        return !object.isEmpty();
      } catch (ConfigException.NotResolved e) {
        return false;
      }
    }

    private String withLocation(Setting cause, String error) {
      String origin = cause.value().origin().description();
      String name = displayName.apply(cause.path());
      return (mentions(error, cause.path())
              ? mentionsOf(error, cause.path()).replaceFirst(Matcher.quoteReplacement(name))
              : name + ": " + error)
          + (error.contains(origin) ? "" : " (" + origin + ")");
    }
  }
}
