package io.signalbox.formats.ollama;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import java.util.Optional;

/** Assembles Ollama's response from its JSON lines. */
final class OllamaStreamDecoder implements StreamDecoder {
  private final ObjectNode fields = Json.object();
  private final ObjectNode messageFields = Json.object();
  private final StringBuilder text = new StringBuilder();
  private final StringBuilder thinking = new StringBuilder();
  private final ArrayNode calls = Json.MAPPER.createArrayNode();
  private Optional<JsonNode> error = Optional.empty();
  private boolean isMalformed;

  @Override
  public Release accept(String type, JsonNode data, Listener listener) {
    if (!(data instanceof ObjectNode line)) {
      isMalformed |= !data.asText().isBlank();
      return Release.NEVER;
    }
    fields.setAll(line);
    if (line.hasNonNull("error")) {
      error = Optional.of(line);
      return Release.NEVER;
    }
    if (line.path("message") instanceof ObjectNode delta) {
      messageFields.setAll(delta);
      delta.path("tool_calls").forEach(calls::add);
      append(delta.path("thinking").asText(""), delta.path("content").asText(""), listener);
    }
    return calls.isEmpty() && !isComplete() ? Release.NOW : Release.AFTER_JOURNAL;
  }

  private void append(String thought, String words, Listener listener) {
    if (!thought.isEmpty()) {
      thinking.append(thought);
      listener.onReasoning(thought);
    }
    if (!words.isEmpty()) {
      if (text.isEmpty() && !thinking.isEmpty()) {
        listener.onReasoningEnd(new ContentBlock.Reasoning(thinking.toString(), Optional.empty()));
      }
      text.append(words);
      listener.onText(words);
    }
  }

  @Override
  public boolean isComplete() {
    return !isMalformed && fields.path("done").asBoolean();
  }

  @Override
  public Optional<JsonNode> error() {
    return error;
  }

  @Override
  public ObjectNode body() {
    ObjectNode message = messageFields.deepCopy().put("content", text.toString());
    if (!thinking.isEmpty()) {
      message.put("thinking", thinking.toString());
    }
    if (!calls.isEmpty()) {
      message.set("tool_calls", calls.deepCopy());
    }
    return fields.deepCopy().set("message", message);
  }
}
