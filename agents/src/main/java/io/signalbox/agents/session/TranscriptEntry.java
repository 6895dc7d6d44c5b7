package io.signalbox.agents.session;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.blob.StorageJson;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Optional;

/**
 * One line of a transcript as a session holds it. Few sessions are ever viewed, so the metadata is
 * kept as JSON text, which takes a third of a tree's memory. A snapshot stores the view.
 */
record TranscriptEntry(
    Instant at, String role, String content, Optional<String> tool, String metadataJson) {

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static TranscriptEntry of(SessionView.Entry it) {
    try {
      String metadata = StorageJson.MAPPER.writeValueAsString(it.metadata());
      return new TranscriptEntry(it.at(), it.role(), it.content(), it.tool(), metadata);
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
      return StorageJson.MAPPER.readValue(metadataJson, JsonNode.class);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
