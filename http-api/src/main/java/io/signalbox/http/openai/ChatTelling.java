package io.signalbox.http.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.wire.Events;
import io.signalbox.protocol.Json;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/** Writes responses in the format of the Chat Completions and Embeddings APIs. */
final class ChatTelling implements Telling {
  private final JsonNode request;
  private final ObjectNode head;
  private boolean begun;

  ChatTelling(JsonNode request, String id, Instant now) {
    this.request = request;
    this.head =
        Json.object()
            .put("id", "chatcmpl-" + id)
            .put("object", "chat.completion.chunk")
            .put("created", now.getEpochSecond())
            .put("model", request.path("model").asText());
  }

  @Override
  public ObjectNode whole(ObjectNode completion) {
    // OpenAI's clients request Base64 by default, and not every provider supports it.
    if (request.path("encoding_format").asText().equals("base64")) {
      for (JsonNode it : completion.path("data")) {
        if (it.path("embedding") instanceof ArrayNode numbers) {
          ByteBuffer bytes =
              ByteBuffer.allocate(Float.BYTES * numbers.size()).order(ByteOrder.LITTLE_ENDIAN);
          numbers.forEach(number -> bytes.putFloat(number.floatValue()));
          ((ObjectNode) it).put("embedding", Base64.getEncoder().encodeToString(bytes.array()));
        }
      }
    }
    return completion;
  }

  @Override
  public String words(String words) {
    ObjectNode delta = begun ? Json.object() : Json.object().put("role", "assistant");
    begun = true;
    return chunk(Json.object().put("index", 0), delta.put("content", words));
  }

  @Override
  public String end(ObjectNode completion) {
    StringBuilder events = new StringBuilder();
    for (JsonNode choice : completion.path("choices")) {
      int index = choice.path("index").asInt();
      ObjectNode rest = choice.path("message").deepCopy();
      JsonNode calls = rest.path("tool_calls");
      rest.remove(
          index == 0 && begun ? List.of("tool_calls", "content", "role") : List.of("tool_calls"));
      if (!rest.isEmpty()) {
        events.append(chunk(Json.object().put("index", index), rest));
      }
      for (int i = 0; i < calls.size(); i++) {
        ObjectNode delta = Json.object();
        delta.putArray("tool_calls").add(calls.get(i).<ObjectNode>deepCopy().put("index", i));
        events.append(chunk(Json.object().put("index", index), delta));
      }
      events.append(chunk(choice.<ObjectNode>deepCopy().without("message"), Json.object()));
    }
    if (request.at("/stream_options/include_usage").asBoolean()) {
      ObjectNode last = head.deepCopy();
      last.putArray("choices");
      events.append(Events.data(last.set("usage", completion.get("usage"))));
    }
    return events + Events.data("[DONE]");
  }

  private String chunk(ObjectNode choice, ObjectNode delta) {
    ObjectNode chunk = head.deepCopy();
    choice.putIfAbsent("finish_reason", NullNode.getInstance());
    chunk.putArray("choices").add(choice.<JsonNode>set("delta", delta));
    return Events.data(chunk);
  }

  @Override
  public String failure(ObjectNode error) {
    return Events.data(error);
  }
}
