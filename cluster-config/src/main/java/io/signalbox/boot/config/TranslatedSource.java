package io.signalbox.boot.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One source of configuration, such as the file, with every old key moved to its current path.
 * Sources are translated before they are merged, so the name that a source uses does not affect its
 * precedence. An unknown key in a renamed group moves with the group and is refused there.
 *
 * @param config the source with current paths only; its substitutions are unchanged
 * @param renamed the current path of each setting that the source wrote with an old name
 * @param conflicts an error for each setting to which the source gives two different values
 */
record TranslatedSource(Config config, Map<String, String> renamed, List<String> conflicts) {
  TranslatedSource {
    renamed = Map.copyOf(renamed);
    conflicts = List.copyOf(conflicts);
  }

  static TranslatedSource of(Config source, Config defaults) {
    Map<String, ConfigValue> moved = new TreeMap<>();
    Config config = removeOldKeys(source, "signalbox", defaults, moved);
    Map<String, String> renamed = new TreeMap<>();
    List<String> conflicts = new ArrayList<>();
    for (Map.Entry<String, ConfigValue> entry : moved.entrySet()) {
      String current = SettingAliases.currentPath(entry.getKey());
      ConfigValue value =
          ConfigTree.find(config, current)
              .map(other -> merge(current, other, entry.getKey(), entry.getValue(), conflicts))
              .orElse(entry.getValue());
      config = put(config, current, value, entry.getKey(), conflicts);
      renamed.put(entry.getKey(), current);
    }
    return new TranslatedSource(config, renamed, conflicts);
  }

  /** Returns the old name under which this source sets the path, or a map that contains it. */
  Optional<String> oldName(String path) {
    return new TreeMap<>(renamed)
        .entrySet().stream()
            .filter(it -> (path + ".").startsWith(it.getValue() + "."))
            .map(it -> it.getKey() + path.substring(it.getValue().length()))
            .findFirst();
  }

  /** Removes everything at or below the path that has an old name, and collects the settings. */
  private static Config removeOldKeys(
      Config source, String path, Config defaults, Map<String, ConfigValue> moved) {
    Optional<ConfigValue> value = ConfigTree.find(source, path);
    String current = SettingAliases.currentPath(path);
    Optional<ConfigObject> group =
        value
            .flatMap(ConfigTree::asObject)
            .filter(_ -> !ConfigTree.keysOfGroup(defaults, current).isEmpty());
    Config rest = source;
    if (group.isPresent()) {
      for (String key : group.get().keySet()) {
        rest = removeOldKeys(rest, ConfigTree.child(path, key), defaults, moved);
      }
    } else if (!current.equals(path)) {
      value.ifPresent(it -> moved.put(path, it));
    }
    return current.equals(path) ? rest : rest.withoutPath(path);
  }

  /** Sets the value, unless that would silently replace a value that stands in place of a group. */
  private static Config put(
      Config config, String path, ConfigValue value, String oldPath, List<String> conflicts) {
    List<String> segments = ConfigUtil.splitPath(path);
    for (int i = 1; i < segments.size(); i++) {
      String group = ConfigUtil.joinPath(segments.subList(0, i));
      Optional<ConfigValue> found = ConfigTree.find(config, group);
      if (found.isPresent() && ConfigTree.asObject(found.get()).isEmpty()) {
        conflicts.add(conflict(group, found.get(), oldPath, value));
        return config;
      }
    }
    return config.withValue(path, value);
  }

  /** Combines the values of both names. The entries of a map may be spread over the two. */
  private static ConfigValue merge(
      String path, ConfigValue value, String oldPath, ConfigValue old, List<String> conflicts) {
    Optional<ConfigObject> map = ConfigTree.asObject(value);
    Optional<ConfigObject> oldMap = ConfigTree.asObject(old);
    if (map.isEmpty() || oldMap.isEmpty()) {
      if (map.isPresent() || oldMap.isPresent() || !value.equals(old)) {
        conflicts.add(conflict(path, value, oldPath, old));
      }
      return value;
    }
    ConfigObject merged = map.get();
    for (String key : new TreeSet<>(oldMap.get().keySet())) {
      ConfigValue entry = merged.get(key);
      ConfigValue oldEntry = Objects.requireNonNull(oldMap.get().get(key));
      var child = ConfigTree.child(path, key);
      var oldChild = ConfigTree.child(oldPath, key);
      ConfigValue combined =
          entry == null ? oldEntry : merge(child, entry, oldChild, oldEntry, conflicts);
      merged = merged.withValue(key, combined);
    }
    return merged;
  }

  /** Names the locations and not the values, which may be secret. */
  static String conflict(String path, ConfigValue value, String oldPath, ConfigValue old) {
    return "%s (%s) and its old name %s (%s) have different values. Remove the old name."
        .formatted(path, value.origin().description(), oldPath, old.origin().description());
  }
}
