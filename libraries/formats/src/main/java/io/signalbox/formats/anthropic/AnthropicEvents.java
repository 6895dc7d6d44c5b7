package io.signalbox.formats.anthropic;

import static io.signalbox.formats.anthropic.AnthropicBlockWriter.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Formats the stream events of the Messages API. */
final class AnthropicEvents {
  private static final List<String> STOP_FIELDS =
      List.of("stop_reason", "stop_sequence", "stop_details");

  /** Returns all events of a message. */
  static String of(JsonNode message) {
    StringBuilder events = new StringBuilder(messageStart(message));
    int index = 0;
    for (JsonNode block : message.path("content")) {
      events.append(block(index++, block));
    }
    for (JsonNode block : message.path("incomplete_content")) {
      events.append(incompleteBlock(index++, block));
    }
    return events.append(messageEnd(message)).toString();
  }

  static String messageStart(JsonNode message) {
    ObjectNode start = copy(message);
    start.putArray("content");
    STOP_FIELDS.stream().filter(start::has).forEach(start::putNull);
    if (start.hasNonNull("incomplete_content")) {
      start.putArray("incomplete_content");
    }
    return ServerSentEvents.typed(typed("message_start").set("message", start));
  }

  static String messageEnd(JsonNode message) {
    ObjectNode event = typed("message_delta");
    ObjectNode delta = event.putObject("delta");
    STOP_FIELDS.stream().filter(message::has).forEach(it -> delta.set(it, message.get(it)));
    boolean hasUsage = message.path("usage").isObject();
    event.set("usage", hasUsage ? message.get("usage") : Json.object().put("output_tokens", 0));
    return ServerSentEvents.typed(event) + ServerSentEvents.typed(typed("message_stop"));
  }

  /** Returns the events of a whole block. Clients expect the content of known blocks in deltas. */
  static String block(int index, JsonNode block) {
    return openBlock(index, block) + blockStop(index);
  }

  private static String openBlock(int index, JsonNode block) {
    ObjectNode start = copy(block);
    List<ObjectNode> deltas = new ArrayList<>();
    switch (block.path("type").asText()) {
      case "text" -> {
        if (block.path("citations").isArray()) {
          start.putArray("citations");
          block
              .get("citations")
              .forEach(it -> deltas.add(typed("citations_delta").set("citation", it)));
        }
        moveToDelta(start, "text", deltas);
      }
      case "thinking" -> {
        moveToDelta(start, "thinking", deltas);
        moveToDelta(start, "signature", deltas);
      }
      case "tool_use", "server_tool_use", "mcp_tool_use" -> {
        start.putObject("input");
        deltas.add(
            typed("input_json_delta").put("partial_json", ToolInputs.toText(block.path("input"))));
      }
      default -> {} // Every other block is complete in its first event.
    }
    return blockStart(index, start)
        + deltas.stream().map(it -> delta(index, it)).collect(Collectors.joining());
  }

  static String incompleteBlock(int index, JsonNode incomplete) {
    ObjectNode block = copy(incomplete);
    block.put("type", incomplete.path("type").asText().replaceFirst("^incomplete_", ""));
    if (block.has("tool_use_id")) {
      block.set("id", block.remove("tool_use_id"));
      block.put("input", incomplete.path("partial_json").asText("")).remove("partial_json");
    }
    return openBlock(index, block)
        + ServerSentEvents.typed(
            typed("content_block_stop").put("index", index).put("incomplete", true));
  }

  private static void moveToDelta(ObjectNode start, String field, List<ObjectNode> deltas) {
    if (start.path(field).isTextual()) {
      deltas.add(typed(field + "_delta").set(field, start.get(field)));
      start.put(field, "");
    }
  }

  static String blockStart(int index, JsonNode block) {
    return ServerSentEvents.typed(
        typed("content_block_start").put("index", index).set("content_block", block));
  }

  static String delta(int index, JsonNode delta) {
    return ServerSentEvents.typed(
        typed("content_block_delta").put("index", index).set("delta", delta));
  }

  static String blockStop(int index) {
    return ServerSentEvents.typed(typed("content_block_stop").put("index", index));
  }

  private static ObjectNode copy(JsonNode object) {
    ObjectNode copy = Json.object();
    object.properties().forEach(it -> copy.set(it.getKey(), it.getValue()));
    return copy;
  }
}
