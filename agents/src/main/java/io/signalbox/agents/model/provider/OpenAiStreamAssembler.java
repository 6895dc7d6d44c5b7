package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.model.ChatFormat;

/**
 * Tracks a stream of OpenAI chat completion chunks. {@link CompletionChunkMerger} merges them from
 * the raw body afterwards, because some servers also stream when the request did not ask for it.
 */
final class OpenAiStreamAssembler implements StreamAssembler {
  private boolean started;
  private boolean ended;

  @Override
  public boolean accept(ObjectNode chunk, StreamedOutput output) {
    JsonNode choice = chunk.at("/choices/0");
    JsonNode delta = choice.path("delta");
    if (!delta.isMissingNode()) {
      started = true;
      ended |= choice.hasNonNull("finish_reason");
      output.add(
          ChatFormat.text(delta.path("content")),
          delta.path("reasoning_content").asText(delta.path("reasoning").asText("")));
    }
    return !delta.path("tool_calls").isEmpty();
  }

  @Override
  public boolean isIncomplete() {
    return started && !ended;
  }

  @Override
  public ObjectNode response() {
    return Json.object();
  }
}
