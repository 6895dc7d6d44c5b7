package io.signalbox.agents.guardrail.content;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;

/**
 * One value of a request or response that guardrails inspect as a whole.
 *
 * @param content the decoded value; if it is labelled, an object with the field as its only member
 * @param isLabelled whether detectors also read the field's name, as in {@code "password": "x"}
 */
record ContentField(
    ContentPosition position, ContentEncoding encoding, JsonNode content, boolean isLabelled) {

  /** Reads a value. If it is not in the expected encoding, it is inspected as it was written. */
  static ContentField of(ContentPosition position, ContentEncoding encoding) {
    return encoding
        .decode(position.value())
        .map(it -> new ContentField(position, encoding, it, false))
        .orElseGet(
            () -> new ContentField(position, ContentEncoding.PLAIN, position.value(), false));
  }

  static ContentField labelled(ContentPosition position) {
    JsonNode field = Json.object().set(position.name(), position.value());
    return new ContentField(position, ContentEncoding.PLAIN, field, true);
  }

  /** Returns a notice in the form of the content. A field that no API defines is left out. */
  JsonNode standIn(String notice) {
    if (isLabelled) {
      return Json.object();
    }
    return content.isObject() || encoding == ContentEncoding.JSON_STRING
        ? Json.object().put("withheld", notice)
        : TextNode.valueOf(notice);
  }

  /** Replaces the value in its document. */
  void write(JsonNode redacted) {
    JsonNode container = position.parent().orElseThrow().value();
    if (container instanceof ArrayNode array) {
      array.set(Integer.parseInt(position.name()), encoding.encode(redacted, position.value()));
    } else if (isLabelled) {
      if (!redacted.has(position.name())) {
        ((ObjectNode) container).remove(position.name());
      }
      ((ObjectNode) container).setAll((ObjectNode) redacted);
    } else {
      ((ObjectNode) container).set(position.name(), encoding.encode(redacted, position.value()));
    }
  }
}
