package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

/** Operations common to all jq values. */
final class Values {
  static final JsonNode NULL = NullNode.instance;

  private Values() {}

  static JsonNode bool(boolean value) {
    return BooleanNode.valueOf(value);
  }

  static JsonNode text(String value) {
    return TextNode.valueOf(value);
  }

  static ArrayNode list() {
    return JsonNodeFactory.instance.arrayNode();
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** Returns whether the value is neither false nor null. */
  static boolean holds(JsonNode value) {
    return !value.isNull() && !(value.isBoolean() && !value.booleanValue());
  }

  static String type(JsonNode value) {
    return switch (value.getNodeType()) {
      case ARRAY -> "array";
      case OBJECT -> "object";
      case NUMBER -> "number";
      case BOOLEAN -> "boolean";
      case NULL, MISSING -> "null";
      case STRING, BINARY, POJO -> "string";
    };
  }

  /** Returns the type and the start of the value, for error messages. */
  static String described(JsonNode value) {
    return type(value) + " (" + Print.shortened(value, 30) + ")";
  }

  static Raised bad(JsonNode value, String why) {
    return new Raised(described(value) + " " + why);
  }

  static Raised bad(JsonNode a, JsonNode b, String why) {
    return new Raised(described(a) + " and " + described(b) + " " + why);
  }
}
