package io.signalbox.boot.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Navigates configurations whose substitutions may not be resolved yet. */
final class ConfigTree {
  /**
   * Returns the defaults of all modules. Unlike {@link ConfigFactory#defaultReference()}, the
   * result contains no system properties, which may use old names.
   */
  static Config defaults() {
    return ConfigFactory.defaultReferenceUnresolved().withOnlyPath("signalbox").resolve();
  }

  /** Returns the value as it was written, which may be a substitution. */
  static Optional<ConfigValue> find(Config config, String path) {
    Optional<ConfigValue> value = Optional.of(config.root());
    for (String segment : ConfigUtil.splitPath(path)) {
      value = value.flatMap(ConfigTree::asObject).map(it -> it.get(segment));
    }
    return value;
  }

  /** Returns the value as an object, unless it is none or its keys depend on a substitution. */
  static Optional<ConfigObject> asObject(ConfigValue value) {
    if (!(value instanceof ConfigObject object)) {
      return Optional.empty();
    }
    try {
      var _ = object.size();
      return Optional.of(object);
    } catch (ConfigException.NotResolved _) {
      return Optional.empty();
    }
  }

  /**
   * Returns the keys of a group of the defaults, or none if the path is not a group. An empty
   * object is not a group. It is one setting, a map whose keys the operator chooses.
   */
  static Set<String> keysOfGroup(Config defaults, String path) {
    var section = find(defaults, path).flatMap(ConfigTree::asObject);
    return section.<Set<String>>map(it -> new TreeSet<>(it.keySet())).orElse(Set.of());
  }

  /** Returns the path of every setting at or below a path of the defaults. */
  static List<String> settings(Config defaults, String path) {
    Set<String> keys = keysOfGroup(defaults, path);
    if (keys.isEmpty()) {
      return List.of(path);
    }
    List<String> settings = new ArrayList<>();
    keys.forEach(key -> settings.addAll(settings(defaults, child(path, key))));
    return settings;
  }

  static String child(String path, String key) {
    return path + "." + ConfigUtil.joinPath(key);
  }
}
