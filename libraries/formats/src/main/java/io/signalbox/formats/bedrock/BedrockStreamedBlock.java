package io.signalbox.formats.bedrock;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.anthropic.ToolInputs;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;

/** One content block of ConverseStream, which grows with its start event and each delta. */
final class BedrockStreamedBlock {
  private final String kind;
  private final ObjectNode fields = Json.object();
  private final ArrayNode elements = Json.MAPPER.createArrayNode();
  private final StringBuilder text = new StringBuilder();
  private final StringBuilder signature = new StringBuilder();
  private final List<String> base64 = new ArrayList<>();

  BedrockStreamedBlock(String kind) {
    this.kind = kind;
  }

  /** Returns the name of the block's only field, such as {@code toolUse}. */
  String kind() {
    return kind;
  }

  StreamDecoder.Release release() {
    return kind.equals("toolUse") && !fields.path("type").asText().equals("server_tool_use")
        ? StreamDecoder.Release.AFTER_JOURNAL
        : StreamDecoder.Release.NOW;
  }

  void add(String name, JsonNode piece, StreamDecoder.Listener listener) {
    switch (name) {
      case "text" -> append(piece, listener::onText);
      case "citation" -> elements.add(piece);
      case "reasoningContent" -> {
        append(piece.path("text"), listener::onReasoning);
        signature.append(piece.path("signature").asText(""));
        addBytes(piece.path("redactedContent"));
      }
      default -> {
        if (piece instanceof ArrayNode content) {
          elements.addAll(content);
        }
        piece.properties().forEach(it -> fields.set(it.getKey(), it.getValue()));
        text.append(
            ToolInputs.toText(piece.has("input") ? piece.get("input") : TextNode.valueOf("")));
        addBytes(piece.at("/source/bytes"));
      }
    }
  }

  private void append(JsonNode piece, Consumer<String> listener) {
    String delta = piece.asText("");
    if (!delta.isEmpty()) {
      text.append(delta);
      listener.accept(delta);
    }
  }

  private void addBytes(JsonNode piece) {
    if (piece.isTextual()) {
      base64.add(piece.textValue());
    }
  }

  ObjectNode toJson() {
    ObjectNode block = Json.object();
    ObjectNode value = fields.deepCopy();
    if (kind.equals("text")) {
      if (elements.isEmpty()) {
        return block.put("text", text.toString());
      }
      value.putArray("content").addObject().put("text", text.toString());
      return block.set("citationsContent", value.set("citations", elements.deepCopy()));
    }
    if (kind.equals("reasoningContent")) {
      addReasoning(value);
    } else if (kind.equals("toolUse")) {
      value.set("input", ToolInputs.parse(text.toString()));
    } else if (!base64.isEmpty()) {
      value.putObject("source").put("bytes", joinedBytes());
    } else if (!elements.isEmpty()) {
      value.set("content", elements.deepCopy());
    }
    return block.set(kind, value);
  }

  private void addReasoning(ObjectNode content) {
    if (!base64.isEmpty()) {
      content.put("redactedContent", joinedBytes());
    }
    if (base64.isEmpty() || !text.isEmpty()) {
      ObjectNode reasoning = content.putObject("reasoningText").put("text", text.toString());
      if (!signature.isEmpty()) {
        reasoning.put("signature", signature.toString());
      }
    }
  }

  /** Each piece has its own padding, so the pieces are joined as bytes. */
  private String joinedBytes() {
    if (base64.size() == 1) {
      return base64.getFirst();
    }
    try {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      base64.forEach(it -> bytes.writeBytes(Base64.getDecoder().decode(it)));
      return Base64.getEncoder().encodeToString(bytes.toByteArray());
    } catch (IllegalArgumentException _) {
      return String.join("", base64);
    }
  }
}
