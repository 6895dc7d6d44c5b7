package io.signalbox.formats.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Merges the chunks of a streamed completion into the response that they stand for. */
final class ChatChunkMerger {
  private final ObjectNode fields = Json.object();
  private final SortedMap<Integer, ChatChoiceMerger> choices = new TreeMap<>();

  /** Merges a chunk and returns the delta of its first choice, or a missing node. */
  JsonNode merge(JsonNode chunk) {
    JsonNode first = MissingNode.getInstance();
    for (Map.Entry<String, JsonNode> field : chunk.properties()) {
      switch (field.getKey()) {
        // OpenAI pads each chunk with random characters to hide the length of its text.
        case "choices", "object", "obfuscation" -> {}
        default -> keepLatest(fields, field.getKey(), field.getValue());
      }
    }
    if (chunk.path("choices") instanceof ArrayNode list) {
      for (JsonNode choice : list) {
        int index = choice.path("index").asInt();
        JsonNode delta = choices.computeIfAbsent(index, _ -> new ChatChoiceMerger()).merge(choice);
        first = index == 0 ? delta : first;
      }
    }
    return first;
  }

  /** Azure's filter chunks have an empty id and model and the time 0, which replace nothing. */
  static void keepLatest(ObjectNode merged, String name, JsonNode value) {
    JsonNode previous = merged.get(name);
    if (previous instanceof ObjectNode earlier && value instanceof ObjectNode later) {
      merged.set(name, ChatParts.copy(earlier).setAll(later));
    } else if (previous == null
        || !(ChatParts.isUnset(value) || (value.isNumber() && value.asDouble() == 0))) {
      merged.set(name, value);
    }
  }

  SortedMap<Integer, ChatChoiceMerger> choices() {
    return choices;
  }

  ObjectNode build() {
    ObjectNode body = fields.deepCopy().put("object", "chat.completion");
    ArrayNode list = body.putArray("choices");
    choices.forEach((index, choice) -> list.add(choice.build(index)));
    return body;
  }
}
