package io.signalbox.agents.session;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.blob.StorageJson;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Optional;

/**
 * One line of a transcript as a session holds it. Few sessions are ever viewed, so the metadata is
 * kept as JSON text, which takes a third of a tree's memory. A snapshot stores the view.
 *
 * @param thoughts the metadata's long reasoning, which all entries of one reply share
 */
record TranscriptEntry(
    Instant at,
    String role,
    String content,
    Optional<String> tool,
    String metadataJson,
    Optional<String> thoughts) {
  private static final String THOUGHTS = "thoughts";

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static TranscriptEntry of(SessionView.Entry it) {
    JsonNode metadata = it.metadata();
    Optional<String> thoughts = Optional.ofNullable(metadata.path(THOUGHTS).textValue());
    if (thoughts.isPresent()) {
      metadata = Json.object().<ObjectNode>setAll((ObjectNode) metadata).putNull(THOUGHTS);
    }
    try {
      String json = StorageJson.MAPPER.writeValueAsString(metadata);
      return new TranscriptEntry(it.at(), it.role(), it.content(), it.tool(), json, thoughts);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  @JsonValue
  SessionView.Entry view() {
    return new SessionView.Entry(at, role, content, tool, metadata());
  }

  /** Parses the metadata into a new tree. */
  JsonNode metadata() {
    try {
      JsonNode metadata = StorageJson.MAPPER.readValue(metadataJson, JsonNode.class);
      thoughts.ifPresent(it -> ((ObjectNode) metadata).put(THOUGHTS, it));
      return metadata;
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
