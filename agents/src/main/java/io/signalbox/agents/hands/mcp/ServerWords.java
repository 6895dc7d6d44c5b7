package io.signalbox.agents.hands.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.Collectors;

/**
 * Extracts a server's description of a failure for people and models to read. Only very long text
 * is truncated.
 */
final class ServerWords {
  private static final int LONGEST = 8_000;

  private ServerWords() {}

  /** Returns the text of a tool result that is marked as an error. */
  static String ofResult(JsonNode result) {
    String said =
        result
            .path("content")
            .valueStream()
            .map(it -> it.path("text").asText(it.at("/resource/text").asText("")))
            .filter(it -> !it.isBlank())
            .collect(Collectors.joining("\n"));
    JsonNode structured = result.path("structuredContent");
    return !said.isEmpty()
        ? cut(said)
        : structured.isContainerNode() && !structured.isEmpty()
            ? cut(structured.toString())
            : "The tool failed and did not say why.";
  }

  /** Returns the text of a JSON-RPC error. */
  static String ofError(JsonNode error) {
    String message = error.path("message").asText("");
    JsonNode data = error.path("data");
    String more = data.isValueNode() ? data.asText("") : data.isEmpty() ? "" : data.toString();
    String said =
        more.isEmpty() || more.equals("null") || message.contains(more)
            ? message
            : message.isBlank() ? more : message + ": " + more;
    return said.isBlank() ? "error " + error.path("code").asText("without a code") : cut(said);
  }

  private static String cut(String text) {
    return text.length() <= LONGEST ? text : text.substring(0, LONGEST) + "…";
  }
}
