package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.elements;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;

/** Writes the chunks of a streamed chat completion. */
final class ChatEventWriter {
  private static final String DONE = "data: [DONE]\n\n";
  private static final List<String> IN_EVERY_CHUNK =
      List.of("id", "object", "created", "model", "system_fingerprint", "service_tier");

  /** Returns the whole stream for a completion. Its unknown fields are in the first chunk. */
  static String events(JsonNode completion, boolean includesUsage) {
    ObjectNode first = ChatParts.copy(completion).put("object", "chat.completion.chunk");
    first.remove(List.of("choices", "usage"));
    ObjectNode envelope = ChatParts.copy(first).retain(IN_EVERY_CHUNK);
    StringBuilder events = new StringBuilder();
    List<JsonNode> choices = elements(completion.path("choices"));
    for (int i = 0; i < choices.size(); i++) {
      for (ObjectNode piece : pieces(choices.get(i), choices.get(i).path("index").asInt(i))) {
        events.append(chunk(events.isEmpty() ? first : envelope, piece));
      }
    }
    if (includesUsage && completion.hasNonNull("usage")) {
      envelope.putArray("choices");
      events.append(ServerSentEvents.data(envelope.set("usage", completion.get("usage"))));
    }
    return events.append(DONE).toString();
  }

  private static List<ObjectNode> pieces(JsonNode choice, int index) {
    List<ObjectNode> pieces = new ArrayList<>();
    ObjectNode message = ChatParts.copy(choice.path("message")).without("tool_calls");
    if (!message.isEmpty()) {
      pieces.add(piece(index, message));
    }
    List<JsonNode> calls = ChatAssistantMessages.calls(choice.path("message"));
    for (int i = 0; i < calls.size(); i++) {
      ObjectNode delta = Json.object();
      delta.putArray("tool_calls").add(ChatParts.copy(calls.get(i)).put("index", i));
      pieces.add(piece(index, delta));
    }
    pieces.add(
        piece(index, Json.object()).setAll(ChatParts.copy(choice).<ObjectNode>without("message")));
    return pieces;
  }

  static ObjectNode piece(int index, ObjectNode delta) {
    var choice = Json.object().put("index", index);
    return choice.<ObjectNode>set("delta", delta).putNull("finish_reason");
  }

  static String chunk(ObjectNode envelope, ObjectNode piece) {
    ObjectNode chunk = ChatParts.copy(envelope);
    chunk.putArray("choices").add(piece);
    return ServerSentEvents.data(chunk);
  }
}
