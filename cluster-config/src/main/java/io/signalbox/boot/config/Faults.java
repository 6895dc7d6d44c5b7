package io.signalbox.boot.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds all invalid settings instead of only the first. An error is attributed to the setting whose
 * removal makes it disappear. That setting is removed and the rest is validated again.
 */
final class Faults {
  /** A setting that the user supplied. */
  private record Given(String path, ConfigValue value) {}

  private final Function<Config, Optional<String>> first;

  /**
   * Creates a collector.
   *
   * @param first returns the first error of a configuration after the defaults are applied
   */
  Faults(Function<Config, Optional<String>> first) {
    this.first = first;
  }

  List<String> in(Config given) {
    List<String> faults = new ArrayList<>();
    List<String> aside = new ArrayList<>();
    Config left = given;
    Optional<String> fault = first.apply(left);
    while (fault.isPresent()) {
      String told = fault.get();
      Optional<Given> culprit = culprit(left, told);
      if (aside.stream()
          .noneMatch(
              it ->
                  names(
                      told,
                      it))) { // Otherwise the error is about a removed setting, which has already
                              // been reported.
        faults.add(culprit.map(it -> placed(it, told)).orElse(told));
      }
      if (culprit.isEmpty()) {
        return faults;
      }
      aside.add(culprit.get().path());
      left = left.withoutPath(culprit.get().path());
      fault = first.apply(left);
    }
    return faults;
  }

  private Optional<Given> culprit(Config left, String fault) {
    List<Given> suspects = new ArrayList<>();
    leaves(left.root(), "", suspects);
    // Removing a valid setting can cause a different error. Settings that the error mentions are
    // therefore tried first, and a setting that is then reported as missing is not the cause.
    return Stream.concat(suspects.stream().filter(it -> names(fault, it.path())), suspects.stream())
        .filter(it -> isToBlame(it, left, fault))
        .findFirst();
  }

  private boolean isToBlame(Given suspect, Config left, String fault) {
    String path = suspect.path();
    return first
        .apply(left.withoutPath(path))
        .map(now -> !now.equals(fault) && (names(fault, path) || !names(now, path)))
        .orElse(true);
  }

  /** Returns whether the error mentions this setting or a key below it. */
  private static boolean names(String fault, String path) {
    return Pattern.compile(Pattern.quote(path) + "(?![\\w-])").matcher(fault).find();
  }

  private static void leaves(ConfigObject object, String above, List<Given> found) {
    for (Map.Entry<String, ConfigValue> entry : object.entrySet()) {
      String path = above + ConfigUtil.joinPath(entry.getKey());
      if (entry.getValue() instanceof ConfigObject inner && isGroup(inner)) {
        leaves(inner, path + ".", found);
      } else {
        found.add(new Given(path, entry.getValue()));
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

  private static String placed(Given culprit, String fault) {
    String origin = culprit.value().origin().description();
    return (names(fault, culprit.path()) ? "" : culprit.path() + ": ")
        + fault
        + (fault.contains(origin) ? "" : " (" + origin + ")");
  }
}
