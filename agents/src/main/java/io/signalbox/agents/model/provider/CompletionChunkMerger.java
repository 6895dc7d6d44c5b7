package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.sse.SseParser;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.model.ChatFormat;

/**
 * Merges the chunks of a streamed chat completion. Some servers stream even when a single response
 * was requested.
 */
final class CompletionChunkMerger {
  private CompletionChunkMerger() {}

  /**
   * Returns the complete response as one JSON text. A text that is not a stream is returned
   * unchanged.
   */
  static String mergeChunks(String text) throws JsonProcessingException {
    if (!SseParser.isEventStream(text)) {
      return text;
    }
    ObjectNode merged = Json.object();
    ObjectNode choice = merged.putArray("choices").addObject();
    ObjectNode message = choice.putObject("message");
    JsonEventReader events =
        new JsonEventReader(
            text.length(),
            chunk -> {
              JsonNode chunkChoice = chunk.path("choices").path(0);
              merge(message, chunkChoice.path("delta"));
              copyFields(choice, chunkChoice, "finish_reason", "error");
              copyFields(merged, chunk, "id", "model", "usage", "error");
            });
    for (String line : text.lines().toList()) {
      events.readLine(line);
    }
    events.finish();
    return merged.toString();
  }

  private static void copyFields(ObjectNode merged, JsonNode chunk, String... names) {
    for (String name : names) {
      if (chunk.hasNonNull(name)) {
        merged.set(name, chunk.get(name));
      }
    }
  }

  /** Concatenates text fields and sets all other fields. Tool calls are matched by index. */
  private static void merge(ObjectNode merged, JsonNode delta) {
    delta
        .properties()
        .forEach(
            field -> {
              String name = field.getKey();
              JsonNode value =
                  name.equals("content") && field.getValue().isArray()
                      ? TextNode.valueOf(ChatFormat.text(field.getValue()))
                      : field.getValue();
              JsonNode previous = merged.path(name);
              if (name.equals("tool_calls")) {
                ArrayNode calls = merged.withArray(name);
                value.forEach(call -> merge(toolCallAt(calls, toolCallIndex(calls, call)), call));
              } else if (value.isObject() && previous instanceof ObjectNode object) {
                merge(object, value);
              } else if (value.isTextual() && previous.isTextual() && isConcatenated(name)) {
                merged.put(name, previous.textValue() + value.textValue());
              } else if (!value.isNull() && !(previous.isTextual() && value.asText().isEmpty())) {
                merged.set(name, value.deepCopy());
              }
            });
  }

  /**
   * Some servers give every tool call the same index or none, so a function name with a new id
   * starts the next call.
   */
  private static int toolCallIndex(ArrayNode calls, JsonNode call) {
    int index = call.path("index").asInt(calls.size() - 1);
    boolean startsNewCall =
        calls.has(index)
            && !call.at("/function/name").asText("").isEmpty()
            && !call.path("id").asText("").isEmpty()
            && !call.path("id").equals(calls.get(index).path("id"));
    return startsNewCall ? calls.size() : index;
  }

  private static boolean isConcatenated(String name) {
    return !name.equals("role") && !name.equals("id") && !name.equals("type");
  }

  private static ObjectNode toolCallAt(ArrayNode calls, int index) {
    while (calls.size() <= Math.clamp(index, 0, 1000)) {
      calls.addObject();
    }
    return (ObjectNode) calls.get(Math.clamp(index, 0, 1000));
  }
}
