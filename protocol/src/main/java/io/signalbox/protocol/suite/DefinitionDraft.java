package io.signalbox.protocol.suite;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.JsonDigest;
import java.time.Instant;
import java.util.Optional;

/**
 * A definition of an agent or a crew that is not live yet.
 *
 * @param baseVersion the live version at the time it was saved
 */
public record DefinitionDraft(
    String name,
    JsonNode definition,
    String digest,
    String author,
    Optional<String> baseVersion,
    Instant updatedAt) {
  public static final String AGENT = "agent";
  public static final String CREW = "crew";

  /**
   * Returns the digest to which an evaluation is bound. It covers a stored agent or a compiled
   * crew, except for the version that the crew is deployed as.
   */
  public static String digestOf(JsonNode stored) {
    JsonNode copy = stored.deepCopy();
    if (copy.get("document") instanceof ObjectNode document) {
      document.remove("version");
    }
    return JsonDigest.of(copy);
  }
}
