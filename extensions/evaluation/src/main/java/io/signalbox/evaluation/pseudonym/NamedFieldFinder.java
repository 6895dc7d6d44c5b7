package io.signalbox.evaluation.pseudonym;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.CharMatcher;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the values of the fields that a user has named, also in JSON and Python objects within a
 * text. The names {@code customer_no} and {@code customerNo} are the same.
 */
final class NamedFieldFinder {
  /** A single character would be replaced in too many other places. */
  private static final int MIN_LENGTH = 2;

  private static final Pattern NUMBER_FIELD =
      Pattern.compile("(?<![\\w-])([\\w-]{1,40}+)(?:[\"'] ?: ?|=)(\\d{1,30}+(?:\\.\\d{1,30}+)?)");

  private final Set<String> asked;
  private final Set<String> names;
  private final Set<String> matched = new HashSet<>();
  private final Set<String> values = new HashSet<>();

  NamedFieldFinder(Set<String> fields) {
    this.asked = fields;
    this.names = fields.stream().map(NamedFieldFinder::normalize).collect(Collectors.toSet());
  }

  private static String normalize(String field) {
    return CharMatcher.anyOf("_- ").removeFrom(field).toLowerCase(Locale.ROOT);
  }

  Set<String> values() {
    return values;
  }

  /** Returns the named fields that had a value. */
  Set<String> fields() {
    return asked.stream().filter(it -> matched.contains(normalize(it))).collect(Collectors.toSet());
  }

  void find(JsonNode node, String field, int nesting) {
    if (names.isEmpty()) {
      return;
    }
    if (node.isObject()) {
      node.forEachEntry(
          (name, value) -> {
            // A tool's schema describes the field, and has none of its values.
            if (!field.equals("properties") || !value.isObject()) {
              add(name, value);
            }
            find(value, name, nesting);
          });
    } else if (node.isArray()) {
      node.forEach(it -> find(it, "", nesting));
    } else if (node.isTextual()) {
      NestedJson.parse(node.textValue(), nesting)
          .ifPresentOrElse(it -> find(it, "", nesting + 1), () -> findInText(node.textValue()));
    }
  }

  private void findInText(String text) {
    for (Pattern pattern : new Pattern[] {SensitiveCues.QUOTED_FIELD, NUMBER_FIELD}) {
      pattern.matcher(text).results().forEach(it -> add(it.group(1), it.group(2)));
    }
  }

  private void add(String field, JsonNode value) {
    if (value.isTextual() || value.isNumber()) {
      add(field, value.asText());
    } else if (names.contains(normalize(field))) {
      value.forEach(it -> add(field, it));
    }
  }

  private void add(String field, String value) {
    if (names.contains(normalize(field)) && value.strip().length() >= MIN_LENGTH) {
      matched.add(normalize(field));
      values.add(value.strip());
    }
  }
}
