package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.json.UntrustedJson;

/**
 * Converts between the argument text of a tool call and the JSON object that Anthropic, Bedrock and
 * Gemini use.
 */
public final class ToolInputs {

  private ToolInputs() {}

  /** Returns the arguments as an object. Text that is not one is kept under {@code unreadable}. */
  public static JsonNode toObject(String arguments) {
    JsonNode input = parse(arguments);
    return input.isObject() ? input : Json.object().put("unreadable", arguments);
  }

  /** Parses streamed arguments. Text that is not an object, as after a cut, becomes a text node. */
  public static JsonNode parse(String arguments) {
    if (arguments.isBlank()) {
      return Json.object();
    }
    return UntrustedJson.parseStrictly(arguments)
        .filter(JsonNode::isObject)
        .orElseGet(() -> TextNode.valueOf(arguments));
  }

  /** Reverses {@link #parse}. */
  public static String toText(JsonNode input) {
    if (input.isMissingNode() || input.isNull()) {
      return "{}";
    }
    return input.isTextual() ? input.textValue() : input.toString();
  }
}
