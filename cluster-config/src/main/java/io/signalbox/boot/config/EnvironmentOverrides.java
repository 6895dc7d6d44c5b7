package io.signalbox.boot.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Maps environment variables such as {@code SIGNALBOX_DATABASE_POOL_SIZE} to settings such as
 * {@code signalbox.database.pool-size}.
 */
final class EnvironmentOverrides {
  private static final Pattern SEPARATOR = Pattern.compile("[.-]");
  private static final Pattern COMMA = Pattern.compile("\\s*,\\s*");

  /** Returns the settings that variables set. An old variable sets the old path of its setting. */
  static Config of(Map<String, String> environment, Config reference) {
    Config found = ConfigFactory.empty("the environment");
    String url = environment.get("SIGNALBOX_DB_URL");
    if (url != null) {
      found = found.withValue("signalbox.database.url", value(url, "SIGNALBOX_DB_URL"));
    }
    for (Map.Entry<String, ConfigValue> entry : reference.getConfig("signalbox").entrySet()) {
      String current = "signalbox." + entry.getKey();
      for (String path : Stream.of(current, SettingAliases.oldPath(current)).distinct().toList()) {
        String variable = variableName(path);
        String text = environment.get(variable);
        if (text != null) {
          Object parsed = entry.getValue() instanceof ConfigList ? list(text) : text;
          found = found.withValue(path, value(parsed, variable));
        }
      }
    }
    return found;
  }

  /** Returns the warning for a variable that has an old name. */
  static String warning(String oldPath, String currentPath) {
    return "The environment variable %s is deprecated. Use %s instead."
        .formatted(variableName(oldPath), variableName(currentPath));
  }

  private static ConfigValue value(Object value, String variable) {
    return ConfigValueFactory.fromAnyRef(value, variable + " in the environment");
  }

  static String variableName(String path) {
    String plain = String.join(".", ConfigUtil.splitPath(path));
    return SEPARATOR.matcher(plain).replaceAll("_").toUpperCase(Locale.ROOT);
  }

  private static List<String> list(String text) {
    return text.isBlank() ? List.of() : COMMA.splitAsStream(text.strip()).toList();
  }
}
