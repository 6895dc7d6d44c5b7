package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;

/** Writes a {@code call} command that shows the shape of a tool's arguments. */
final class ExampleCall {
  private static final int MAX_DEPTH = 3;
  private static final int MAX_FIELDS = 8;

  private ExampleCall() {}

  /** Returns the command, quoted for a shell. */
  static String of(String tool, JsonNode schema) {
    return "signalbox call " + quote(tool) + " " + quote(object(schema, schema, 0).toString());
  }

  private static String quote(String word) {
    return word.matches("[\\w.-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  /** Shows the required fields and the request body, or the first fields if none is required. */
  private static ObjectNode object(JsonNode root, JsonNode schema, int depth) {
    List<String> required = DisplayFormat.texts(schema.path("required"));
    ObjectNode example = CliJson.object();
    schema
        .path("properties")
        .propertyStream()
        .filter(
            it ->
                required.isEmpty() || required.contains(it.getKey()) || it.getKey().equals("body"))
        .limit(depth < MAX_DEPTH ? MAX_FIELDS : 0)
        .forEach(it -> example.set(it.getKey(), value(root, it.getValue(), depth + 1)));
    return example;
  }

  private static JsonNode value(JsonNode root, JsonNode declared, int depth) {
    String reference = declared.path("$ref").asText();
    JsonNode schema = reference.startsWith("#/") ? root.at(reference.substring(1)) : declared;
    return switch (schema.path("type").asText(schema.has("properties") ? "object" : "")) {
      case "object" -> object(root, schema, depth);
      case "array" -> CliJson.object().arrayNode();
      case "integer", "number" -> IntNode.valueOf(0);
      case "boolean" -> BooleanNode.FALSE;
      default -> TextNode.valueOf("...");
    };
  }
}
