package io.signalbox.agents.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.sse.SseParser;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.model.Chat;

/**
 * Merges the chunks of a streamed chat completion. Some servers stream even when a single response
 * was requested.
 */
final class Chunks {
  private Chunks() {}

  /**
   * Returns the complete response as one JSON text. A text that is not a stream is returned
   * unchanged.
   */
  static String joined(String text) throws JsonProcessingException {
    if (!SseParser.isEventStream(text)) {
      return text;
    }
    ObjectNode whole = Json.object();
    ObjectNode choice = whole.putArray("choices").addObject();
    ObjectNode message = choice.putObject("message");
    JsonEventReader events =
        new JsonEventReader(
            text.length(),
            chunk -> {
              JsonNode piece = chunk.path("choices").path(0);
              merge(message, piece.path("delta"));
              keep(choice, piece, "finish_reason", "error");
              keep(whole, chunk, "id", "model", "usage", "error");
            });
    for (String line : text.lines().toList()) {
      events.readLine(line);
    }
    events.finish();
    return whole.toString();
  }

  private static void keep(ObjectNode whole, JsonNode chunk, String... names) {
    for (String name : names) {
      if (chunk.hasNonNull(name)) {
        whole.set(name, chunk.get(name));
      }
    }
  }

  /** Concatenates text fields and sets all other fields. Tool calls are matched by index. */
  private static void merge(ObjectNode whole, JsonNode delta) {
    delta
        .properties()
        .forEach(
            field -> {
              String name = field.getKey();
              JsonNode value =
                  name.equals("content") && field.getValue().isArray()
                      ? TextNode.valueOf(Chat.text(field.getValue()))
                      : field.getValue();
              JsonNode before = whole.path(name);
              if (name.equals("tool_calls")) {
                ArrayNode calls = whole.withArray(name);
                value.forEach(call -> merge(at(calls, place(calls, call)), call));
              } else if (value.isObject() && before instanceof ObjectNode object) {
                merge(object, value);
              } else if (value.isTextual() && before.isTextual() && grows(name)) {
                whole.put(name, before.textValue() + value.textValue());
              } else if (!value.isNull() && !(before.isTextual() && value.asText().isEmpty())) {
                whole.set(name, value.deepCopy());
              }
            });
  }

  /**
   * Some servers give every tool call the same index or none, so a function name with a new id
   * starts the next call.
   */
  private static int place(ArrayNode calls, JsonNode call) {
    int index = call.path("index").asInt(calls.size() - 1);
    boolean next =
        calls.has(index)
            && !call.at("/function/name").asText("").isEmpty()
            && !call.path("id").asText("").isEmpty()
            && !call.path("id").equals(calls.get(index).path("id"));
    return next ? calls.size() : index;
  }

  private static boolean grows(String name) {
    return !name.equals("role") && !name.equals("id") && !name.equals("type");
  }

  private static ObjectNode at(ArrayNode calls, int index) {
    while (calls.size() <= Math.clamp(index, 0, 1000)) {
      calls.addObject();
    }
    return (ObjectNode) calls.get(Math.clamp(index, 0, 1000));
  }
}
