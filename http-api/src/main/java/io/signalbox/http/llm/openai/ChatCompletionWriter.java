package io.signalbox.http.llm.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.StreamingResponses;
import io.signalbox.http.llm.core.ResponseWriter;
import io.signalbox.protocol.Json;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/** Writes responses in the format of the Chat Completions and Embeddings APIs. */
final class ChatCompletionWriter implements ResponseWriter {
  private final JsonNode request;
  private final ObjectNode chunkTemplate;
  private boolean textStarted;

  ChatCompletionWriter(JsonNode request, String id, Instant now) {
    this.request = request;
    this.chunkTemplate =
        Json.object()
            .put("id", "chatcmpl-" + id)
            .put("object", "chat.completion.chunk")
            .put("created", now.getEpochSecond())
            .put("model", request.path("model").asText());
  }

  @Override
  public ObjectNode complete(ObjectNode completion) {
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
  public String textDelta(String text) {
    ObjectNode delta = textStarted ? Json.object() : Json.object().put("role", "assistant");
    textStarted = true;
    return chunk(Json.object().put("index", 0), delta.put("content", text));
  }

  @Override
  public String finish(ObjectNode completion) {
    StringBuilder events = new StringBuilder();
    for (JsonNode choice : completion.path("choices")) {
      int index = choice.path("index").asInt();
      ObjectNode remainingFields = choice.path("message").deepCopy();
      JsonNode calls = remainingFields.path("tool_calls");
      remainingFields.remove(
          index == 0 && textStarted
              ? List.of("tool_calls", "content", "role")
              : List.of("tool_calls"));
      if (!remainingFields.isEmpty()) {
        events.append(chunk(Json.object().put("index", index), remainingFields));
      }
      for (int i = 0; i < calls.size(); i++) {
        ObjectNode delta = Json.object();
        delta.putArray("tool_calls").add(calls.get(i).<ObjectNode>deepCopy().put("index", i));
        events.append(chunk(Json.object().put("index", index), delta));
      }
      events.append(chunk(choice.<ObjectNode>deepCopy().without("message"), Json.object()));
    }
    if (request.at("/stream_options/include_usage").asBoolean()) {
      ObjectNode last = chunkTemplate.deepCopy();
      last.putArray("choices");
      events.append(StreamingResponses.sseData(last.set("usage", completion.get("usage"))));
    }
    return events + StreamingResponses.sseData("[DONE]");
  }

  private String chunk(ObjectNode choice, ObjectNode delta) {
    ObjectNode chunk = chunkTemplate.deepCopy();
    choice.putIfAbsent("finish_reason", NullNode.getInstance());
    chunk.putArray("choices").add(choice.<JsonNode>set("delta", delta));
    return StreamingResponses.sseData(chunk);
  }

  @Override
  public String error(ObjectNode error) {
    return StreamingResponses.sseData(error);
  }
}
