package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.stream.StreamSupport;

/** Extracts a model's refusal from a response message. */
final class RefusalExtractor {
  private RefusalExtractor() {}

  /** Returns the reason why the model refused, if it did. */
  static Optional<String> refusal(JsonNode message) {
    if (!message.path("refusal").asText().isBlank() && !message.path("refusal").isNull()) {
      return Optional.of(message.get("refusal").asText());
    }
    return StreamSupport.stream(message.path("content").spliterator(), false)
        .filter(it -> it.path("type").asText().equals("refusal"))
        .map(it -> it.path("refusal").asText())
        .findFirst();
  }
}
