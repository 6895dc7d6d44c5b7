package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A resource that a file defines.
 *
 * @param specPointer the place of the spec in the document, which is empty for a plain workflow
 */
public record LocalResource(KindAndName id, SourceDocument source, String specPointer) {
  JsonNode spec() {
    return source.value().at(specPointer);
  }

  /** Returns the text of an error or warning at a JSON pointer within the spec. */
  String describe(String pointer, String message) {
    if (pointer.isEmpty()) {
      return source.describe("", id + ": " + message);
    }
    // The gateway reports an invalid name as a field of the spec.
    String place = pointer.equals("/name") && !spec().has("name") ? pointer : specPointer + pointer;
    JsonNode value = source.value().at(place);
    String remedy = "";
    if (value.asText().matches("(?i)yes|no|on|off") && message.contains("true or false")) {
      remedy = " (" + value.asText() + " is text in YAML 1.2)";
    } else if (value.isNumber() || value.isBoolean()) {
      remedy = message.contains("string") ? " (write '" + value.asText() + "' in quotes)" : "";
    }
    return source.describe(place, message + remedy);
  }
}
