package io.signalbox.boot.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes old names visible to the substitutions in the operator's file while they are resolved.
 *
 * <p>A renamed setting keeps its value under the name that the file uses, and its other names refer
 * to that one. This matters for {@code key += value}, which refers to the earlier value of the same
 * path.
 */
final class SubstitutionAliases {
  private static final Pattern SUBSTITUTION =
      Pattern.compile("\\$\\{\\??(signalbox(?:\\.[\\w-]+)++)");

  /** The names of one renamed setting. */
  private record Names(String current, String written) {
    List<String> all() {
      return Stream.of(current, written, SettingAliases.oldPath(current)).distinct().toList();
    }
  }

  private final List<Names> settings = new ArrayList<>();

  SubstitutionAliases(TranslatedSource file, Config defaults) {
    if (file.config().isResolved()) {
      return;
    }
    Map<String, String> written = new HashMap<>();
    new TreeMap<>(file.renamed()).forEach((old, current) -> written.putIfAbsent(current, old));
    for (String path : ConfigTree.settings(defaults, "signalbox")) {
      if (!SettingAliases.oldPath(path).equals(path)) {
        settings.add(new Names(path, written.getOrDefault(path, path)));
      }
    }
  }

  /** Returns the current path for each old path to which a substitution in the file refers. */
  static Map<String, String> oldReferences(Config file) {
    Map<String, String> found = new TreeMap<>();
    references(file.root()).forEach(it -> found.put(it, SettingAliases.currentPath(it)));
    found.entrySet().removeIf(it -> it.getKey().equals(it.getValue()));
    return found;
  }

  /**
   * Returns an error for each setting that refers to itself by another name. That reference would
   * be a cycle, and an optional one would silently drop the setting's earlier value.
   */
  List<String> findMixedSelfReferences(Config file) {
    List<String> errors = new ArrayList<>();
    for (Names names : settings) {
      for (ConfigValue value : ConfigTree.find(file, names.current()).stream().toList()) {
        String origin = value.origin().description();
        for (String name : references(value).toList()) {
          if (!name.equals(names.written())
              && SettingAliases.currentPath(name).equals(names.current())) {
            errors.add(
                "%s (%s) refers to itself as %s. Use the name %s in both places."
                    .formatted(names.written(), origin, name, names.current()));
          }
        }
      }
    }
    return errors;
  }

  /** Adds the old names to a configuration that has all sources and defaults merged. */
  Config addOldNames(Config merged) {
    Config config = merged;
    for (Names names : settings) {
      Optional<ConfigValue> value = ConfigTree.find(merged, names.current());
      if (value.isPresent()) {
        for (String name : names.all()) {
          config =
              name.equals(names.written())
                  ? config.withValue(name, value.get())
                  : config.withValue(name, referenceTo(names.written()));
        }
      }
    }
    return config;
  }

  /** Removes the old names from the resolved configuration. */
  Config removeOldNames(Config resolved) {
    Config config = resolved;
    for (Names names : settings) {
      Optional<ConfigValue> value = ConfigTree.find(resolved, names.written());
      if (value.isPresent()) {
        config = config.withValue(names.current(), value.get());
      }
      for (String name : names.all()) {
        config = withoutOldPart(config, name);
      }
    }
    return config;
  }

  /** Removes the outermost group or key of the path that has an old name. */
  private static Config withoutOldPart(Config config, String path) {
    List<String> segments = ConfigUtil.splitPath(path);
    List<String> current = ConfigUtil.splitPath(SettingAliases.currentPath(path));
    for (int i = 0; i < segments.size(); i++) {
      if (!segments.get(i).equals(current.get(i))) {
        return config.withoutPath(ConfigUtil.joinPath(segments.subList(0, i + 1)));
      }
    }
    return config;
  }

  private static Stream<String> references(ConfigValue value) {
    var references = SUBSTITUTION.matcher(value.render(ConfigRenderOptions.concise()));
    return references.results().map(it -> it.group(1)).distinct();
  }

  private static ConfigValue referenceTo(String path) {
    return ConfigTree.find(ConfigFactory.parseString("value = ${" + path + "}"), "value")
        .orElseThrow();
  }
}
