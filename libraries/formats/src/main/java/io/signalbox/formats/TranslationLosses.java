package io.signalbox.formats;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Collects what a translation had to leave out, for the response header {@code Signalbox-Dropped}.
 * Content that the model would need is never left out: a codec refuses such a request instead.
 * Instances are not thread-safe.
 */
public final class TranslationLosses {
  private static final int MAX_NAMES = 40;
  private static final int MAX_NAME_LENGTH = 60;
  private static final Pattern UNSAFE_IN_HEADER = Pattern.compile("[^\\w.\\[\\]:/-]");

  private final Set<String> names = new LinkedHashSet<>();

  /** Reports a field or feature, such as {@code top_k} or {@code tools.web_search}. */
  public void report(String name) {
    String shortened = name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
    names.add(
        names.size() < MAX_NAMES ? UNSAFE_IN_HEADER.matcher(shortened).replaceAll("_") : "others");
  }

  /** Reports every field of the object that is set and is not among the known ones. */
  public void reportUnknown(String prefix, JsonNode object, Set<String> known) {
    object.properties().stream()
        .filter(it -> !known.contains(it.getKey()) && !it.getValue().isNull())
        .forEach(it -> report(prefix + it.getKey()));
  }

  /** Withdraws every report except those with the given names. */
  public void retain(List<String> kept) {
    names.retainAll(kept);
  }

  /** Returns the reported names in order. They are safe to use in a header. */
  public List<String> names() {
    return List.copyOf(names);
  }
}
