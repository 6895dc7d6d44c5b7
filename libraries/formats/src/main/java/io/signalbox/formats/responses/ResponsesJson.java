package io.signalbox.formats.responses;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.util.List;
import java.util.Optional;

/** Small operations on the JSON of the Responses API that several classes of the codecs share. */
final class ResponsesJson {
  /** The API's limit for tool names, call ids and user ids. */
  static final int MAX_IDENTIFIER_LENGTH = 64;

  /** Returns the string in a field, or an empty string if the field holds anything else. */
  static String string(JsonNode object, String field) {
    JsonNode value = object.path(field);
    return value.isTextual() ? value.textValue() : "";
  }

  /** Returns the string in a field if it is not empty. */
  static Optional<String> optionalString(JsonNode object, String field) {
    return Optional.of(string(object, field)).filter(it -> !it.isEmpty());
  }

  /** Returns the objects in an array field, or none if the field holds anything else. */
  static List<ObjectNode> objects(JsonNode object, String field) {
    JsonNode value = object.path(field);
    return value.isArray()
        ? value.valueStream().filter(JsonNode::isObject).map(ObjectNode.class::cast).toList()
        : List.of();
  }

  /** Returns a new object whose only field is {@code type}. */
  static ObjectNode typed(String type) {
    return Json.object().put("type", type);
  }

  /** Returns a new object with the same fields. The values are shared, so they must not change. */
  static ObjectNode shallowCopy(JsonNode value) {
    return value instanceof ObjectNode object ? Json.object().setAll(object) : Json.object();
  }

  /** Parses text that a model wrote, if it is one JSON object. */
  static Optional<ObjectNode> parseObject(String text) {
    return UntrustedJson.parseStrictly(text).filter(JsonNode::isObject).map(ObjectNode.class::cast);
  }

  /** Returns an identifier unchanged if the API accepts its length, and otherwise its digest. */
  static String fitIdentifier(String identifier) {
    return identifier.length() <= MAX_IDENTIFIER_LENGTH ? identifier : Sha256.hex(identifier);
  }

  /** Quotes a client's value for an error message, and shortens it if it is long. */
  static String quote(String value) {
    return "'" + value.substring(0, Math.min(value.length(), MAX_IDENTIFIER_LENGTH)) + "'";
  }

  /** Creates a refusal whose validation error points to a top-level field of the request. */
  static RefusalException invalid(String field, String reason) {
    String detail = "'" + field + "' " + reason;
    return new RefusalException(
        new Refusal.Invalid(detail, List.of(new ValidationError("/" + field, detail))));
  }

  /**
   * Returns false only if no object in the range has a field of this name, in any case and with any
   * escapes. This is much cheaper than parsing the range.
   *
   * @param name lower-case ASCII letters
   */
  static boolean mayHaveField(byte[] json, RawJson.Span range, String name) {
    int last = range.end() - name.length() - 2;
    for (int i = range.start(); i <= last; i++) {
      if (json[i] == '"' && json[i + name.length() + 1] == '"' && spells(json, i + 1, name)) {
        return true;
      }
      if (json[i] == '\\' && i + 4 < range.end() && isEscapedLetter(json, i)) {
        return true;
      }
    }
    return false;
  }

  private static boolean spells(byte[] json, int start, String name) {
    for (int i = 0; i < name.length(); i++) {
      if ((json[start + i] | 0x20) != name.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isEscapedLetter(byte[] json, int at) {
    return json[at + 1] == 'u'
        && json[at + 2] == '0'
        && json[at + 3] == '0'
        && json[at + 4] >= '4'
        && json[at + 4] <= '7';
  }
}
