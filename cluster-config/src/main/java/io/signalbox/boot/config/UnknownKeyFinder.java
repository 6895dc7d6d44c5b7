package io.signalbox.boot.config;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds keys that no reference.conf defines. An object that is empty in the reference is a map
 * whose keys the operator chooses.
 */
final class UnknownKeyFinder {
  private UnknownKeyFinder() {}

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
