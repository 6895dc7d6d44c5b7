package io.signalbox.agents.model.provider;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Maps tool names to and from the names that models accept: at most 64 letters, digits, underscores
 * and dashes. Two tools never share a name.
 */
record ToolNameMapping(Map<String, String> toWire, Map<String, String> fromWire) {
  private static final int MAX_LENGTH = 64;
  private static final Pattern FORBIDDEN = Pattern.compile("[^a-zA-Z0-9_-]");

  static ToolNameMapping of(List<String> names) {
    Map<String, String> toWire = new LinkedHashMap<>();
    Map<String, String> fromWire = new LinkedHashMap<>();
    for (String name : names) {
      String wireName = sanitize(name);
      for (int n = 2; fromWire.containsKey(wireName); n++) {
        String suffix = "_" + n;
        wireName = truncate(sanitize(name), MAX_LENGTH - suffix.length()) + suffix;
      }
      toWire.put(name, wireName);
      fromWire.put(wireName, name);
    }
    return new ToolNameMapping(Map.copyOf(toWire), Map.copyOf(fromWire));
  }

  String wireName(String name) {
    return Objects.requireNonNullElseGet(toWire.get(name), () -> sanitize(name));
  }

  /**
   * Returns the tool's real name. An unknown name is returned unchanged, so that the refusal can
   * quote it.
   */
  String toolName(String wireName) {
    return fromWire.getOrDefault(wireName, wireName);
  }

  private static String sanitize(String name) {
    return truncate(FORBIDDEN.matcher(name).replaceAll("_"), MAX_LENGTH);
  }

  private static String truncate(String text, int length) {
    return text.substring(0, Math.min(text.length(), length));
  }
}
