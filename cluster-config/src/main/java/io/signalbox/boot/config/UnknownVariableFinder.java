package io.signalbox.boot.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds {@code SIGNALBOX_*} environment variables that have no effect, such as mistyped ones. */
final class UnknownVariableFinder {
  private static final Pattern VARIABLE = Pattern.compile("SIGNALBOX_\\w+");

  /** The variables of the launcher and the CLI, and the short name of the database URL. */
  private static final Set<String> OTHER_VARIABLES =
      Set.of(
          "SIGNALBOX_BACKGROUND_CACHE",
          "SIGNALBOX_DB_URL",
          "SIGNALBOX_EXTENSIONS",
          "SIGNALBOX_JAVA_OPTS",
          "SIGNALBOX_KEY",
          "SIGNALBOX_MVN",
          "SIGNALBOX_START_TIMEOUT",
          "SIGNALBOX_URL");

  /** Matches {@code NAME=VALUE} as Kubernetes sets it for a service whose name is signalbox[-*]. */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(
          "\\w+_(SERVICE_(HOST|PORT\\w*)=|PORT_\\d+_(TCP|UDP|SCTP)\\w*=|PORT=(tcp|udp|sctp)://).*");

  private UnknownVariableFinder() {}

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
      VARIABLE
          .matcher(config.root().render(ConfigRenderOptions.concise()))
          .results()
          .forEach(it -> known.add(it.group()));
    }
    String secretPrefix = resolved.getString("signalbox.agents.tools.secrets.env-prefix");
    return environment.keySet().stream()
        .filter(name -> name.startsWith("SIGNALBOX_") && !known.contains(name))
        .filter(name -> secretPrefix.isEmpty() || !name.startsWith(secretPrefix))
        .filter(name -> !SERVICE_LINK.matcher(name + "=" + environment.get(name)).matches())
        .map(name -> "The environment variable " + name + " is not a known setting and is ignored.")
        .toList();
  }
}
