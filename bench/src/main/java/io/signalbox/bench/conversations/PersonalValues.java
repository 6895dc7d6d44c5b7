package io.signalbox.bench.conversations;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Finds personal data without the gateway's detectors, so that it does not share their gaps. */
final class PersonalValues {
  private static final Map<String, Pattern> FORMATS =
      Map.of(
          "email",
              Pattern.compile("(?<![\\w.+-])[\\w.+-]{1,64}@(?:[\\w-]{1,63}\\.){1,8}[A-Za-z]{2,24}"),
          "phone", Pattern.compile("(?<![\\w+)])\\+[1-9](?:[ -]?\\d){9,14}\\b"),
          "card", Pattern.compile("(?<![\\w.-])[3-6]\\d{3}(?:[ -]?\\d{4}){3}\\b"));

  private PersonalValues() {}

  /** Returns the kind of each personal value in the strings of a document. */
  static Map<String, String> find(JsonNode document) {
    Map<String, String> found = new HashMap<>();
    if (document.isTextual()) {
      FORMATS.forEach(
          (kind, format) ->
              format
                  .matcher(document.asText())
                  .results()
                  .forEach(it -> found.put(it.group(), kind)));
    }
    document.forEach(it -> found.putAll(find(it)));
    return found;
  }
}
