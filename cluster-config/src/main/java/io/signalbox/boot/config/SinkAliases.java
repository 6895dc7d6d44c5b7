package io.signalbox.boot.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.List;
import java.util.function.Consumer;

/**
 * Translates old keys in the entries of the list of lifecycle sinks. An entry has the same keys as
 * the group of sink defaults, so that group's aliases apply. Entries can come from substitutions,
 * so this runs on the resolved configuration.
 */
final class SinkAliases {
  private static final String SINKS = "signalbox.runtime.lifecycle-events.sinks";
  private static final String SINK_DEFAULTS = "signalbox.runtime.lifecycle-events.sink";

  private SinkAliases() {}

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
