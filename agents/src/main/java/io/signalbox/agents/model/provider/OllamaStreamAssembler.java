package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;

/** Rebuilds an Ollama chat response from its JSON lines. */
final class OllamaStreamAssembler implements StreamAssembler {
  private final ObjectNode response = Json.object();
  private boolean started;
  private boolean ended;

  @Override
  public boolean accept(ObjectNode chunk, StreamedOutput output) {
    JsonNode delta = chunk.path("message");
    if (chunk.has("done")) {
      started = true;
      ended |= chunk.path("done").asBoolean();
      response.setAll(chunk.<ObjectNode>without("message"));
      ObjectNode message = response.withObjectProperty("message");
      StreamAssembler.appendFields(message, delta, "content", "thinking");
      delta.path("tool_calls").forEach(message.withArrayProperty("tool_calls")::add);
      output.add(delta.path("content").asText(""), delta.path("thinking").asText(""));
    }
    return !delta.path("tool_calls").isEmpty();
  }

  @Override
  public boolean isIncomplete() {
    return started && !ended;
  }

  @Override
  public ObjectNode response() {
    return response;
  }
}
