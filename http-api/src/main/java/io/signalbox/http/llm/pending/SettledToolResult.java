package io.signalbox.http.llm.pending;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * An MCP result, divided into the text and the media that a model request can carry.
 *
 * @param texts the text blocks, and a sentence for each block that the request cannot carry
 */
record SettledToolResult(JsonNode mcpResult, List<String> texts, List<Media> media) {

  private static final String PDF = "application/pdf";

  /** The types that the providers of each API accept. */
  private static final Set<String> MEDIA_TYPES =
      Set.of("image/png", "image/jpeg", "image/gif", "image/webp", PDF);

  /** An image or a document, in Base64. */
  record Media(String type, String data) {
    boolean isDocument() {
      return type.equals(PDF);
    }
  }

  static SettledToolResult of(JsonNode mcpResult, boolean carriesMedia) {
    List<String> texts = new ArrayList<>();
    List<Media> media = new ArrayList<>();
    for (JsonNode block : mcpResult.path("content")) {
      JsonNode body = block.has("resource") ? block.get("resource") : block;
      JsonNode data = body.has("blob") ? body.get("blob") : body.path("data");
      String type = body.path("mimeType").asText("binary");
      if (body.path("text").isTextual()) {
        texts.add(body.get("text").textValue());
      } else if (!data.isTextual()) {
        texts.add(block.toString());
      } else if (carriesMedia && MEDIA_TYPES.contains(type)) {
        media.add(new Media(type, data.textValue()));
      } else {
        texts.add("[The tool returned " + type + " data, which this model API cannot carry.]");
      }
    }
    texts.removeIf(String::isEmpty);
    if (texts.isEmpty() && mcpResult.has("structuredContent")) {
      texts.add(mcpResult.get("structuredContent").toString());
    }
    // Anthropic refuses an empty text block.
    if (texts.isEmpty()) {
      texts.add(
          media.isEmpty() ? "[The tool returned nothing.]" : "[The tool's result is attached.]");
    }
    return new SettledToolResult(mcpResult, List.copyOf(texts), List.copyOf(media));
  }

  String text() {
    return String.join("\n", texts);
  }

  /** Returns one result for each text. */
  List<SettledToolResult> splitTexts() {
    return texts.stream().map(it -> new SettledToolResult(mcpResult, List.of(it), media)).toList();
  }

  boolean failed() {
    return mcpResult.path("isError").asBoolean();
  }

  /** Returns the MCP result without Base64, which a model cannot read as text. */
  JsonNode asTextOnlyMcpResult() {
    ObjectNode copy = Json.object().setAll((ObjectNode) mcpResult);
    ArrayNode content = copy.putArray("content");
    texts.forEach(it -> content.addObject().put("type", "text").put("text", it));
    return copy;
  }
}
