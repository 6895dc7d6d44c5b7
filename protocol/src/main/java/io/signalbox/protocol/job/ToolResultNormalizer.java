package io.signalbox.protocol.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Removes the serialization that a framework puts around a tool's result. The gateway supplies the
 * result of a call that waited, and after a restart the framework supplies the same result in its
 * own spelling. Both requests must have the same digest. All methods are pure.
 */
public final class ToolResultNormalizer {

  private static final Set<String> WRAPPER_FIELDS = Set.of("result", "output", "value", "response");

  private static final Set<String> TEXT_BLOCK_FIELDS =
      Set.of("type", "text", "id", "annotations", "meta", "_meta");

  private static final Set<String> MCP_RESULT_FIELDS =
      Set.of(
          "content",
          "structuredContent",
          "structured_content",
          "isError",
          "is_error",
          "resultType",
          "result_type",
          "meta",
          "_meta");

  private ToolResultNormalizer() {}

  /** Returns the result's own text. JSON is written without spaces and unnecessary escapes. */
  public static String normalize(String result) {
    if (!result.startsWith("{") && !result.startsWith("[")) {
      return result;
    }
    return UntrustedJson.parseStrictly(result).map(ToolResultNormalizer::unwrap).orElse(result);
  }

  private static String unwrap(JsonNode value) {
    if (value.isTextual()) {
      return normalize(value.textValue());
    }
    if (isTextBlock(value)) {
      return unwrap(value.get("text"));
    }
    if (isListOfTexts(value)) {
      var parts = value.valueStream().map(ToolResultNormalizer::unwrap);
      return parts.collect(Collectors.joining("\n"));
    }
    if (isListOfTexts(value.path("content")) && hasOnly(value, MCP_RESULT_FIELDS)) {
      return unwrap(value.get("content"));
    }
    return value.isObject() && value.size() == 1 && hasOnly(value, WRAPPER_FIELDS)
        ? unwrap(value.elements().next())
        : value.toString();
  }

  private static boolean isListOfTexts(JsonNode value) {
    return value.isArray()
        && !value.isEmpty()
        && value.valueStream().allMatch(it -> it.isTextual() || isTextBlock(it));
  }

  private static boolean isTextBlock(JsonNode value) {
    return value.path("type").asText().equals("text")
        && value.path("text").isTextual()
        && hasOnly(value, TEXT_BLOCK_FIELDS);
  }

  private static boolean hasOnly(JsonNode object, Set<String> fields) {
    return object.propertyStream().allMatch(it -> fields.contains(it.getKey()));
  }
}
