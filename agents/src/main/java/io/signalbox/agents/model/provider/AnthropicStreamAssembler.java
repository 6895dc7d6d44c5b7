package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.Map;
import java.util.TreeMap;

/** Rebuilds an Anthropic message from its stream events. */
final class AnthropicStreamAssembler implements StreamAssembler {
  private final ObjectNode response = Json.object();
  private final Map<Integer, ObjectNode> blocks = new TreeMap<>();
  private boolean started;
  private boolean ended;

  @Override
  public boolean accept(ObjectNode chunk, StreamedOutput output) {
    boolean hasDelta = chunk.has("delta");
    int index = chunk.path("index").asInt();
    switch (chunk.path("type").asText()) {
      case "message_start" -> {
        started = true;
        response.setAll(chunk.withObjectProperty("message"));
      }
      case "content_block_start" -> blocks.put(index, chunk.withObjectProperty("content_block"));
      case "content_block_delta" -> {
        JsonNode delta = chunk.path("delta");
        ObjectNode block = blocks.computeIfAbsent(index, _ -> Json.object());
        StreamAssembler.appendFields(block, delta, "text", "thinking", "signature", "partial_json");
        output.add(delta.path("text").asText(""), delta.path("thinking").asText(""));
      }
      case "message_delta" -> {
        response.setAll(chunk.withObjectProperty("delta"));
        chunk
            .path("usage")
            .propertyStream()
            .filter(it -> !it.getValue().isNull())
            .forEach(it -> response.withObjectProperty("usage").set(it.getKey(), it.getValue()));
      }
      case "message_stop" -> ended = true;
      default -> {} // Pings and event types that Anthropic adds later are ignored.
    }
    return hasDelta;
  }

  @Override
  public boolean isIncomplete() {
    return started && !ended;
  }

  @Override
  public ObjectNode response() {
    for (ObjectNode block : blocks.values()) {
      if (block.has("partial_json")) {
        block.set("input", block.remove("partial_json"));
      }
      response.withArrayProperty("content").add(block);
    }
    return response;
  }
}
