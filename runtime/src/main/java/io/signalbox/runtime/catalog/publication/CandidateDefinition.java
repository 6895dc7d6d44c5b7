package io.signalbox.runtime.catalog.publication;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.JsonDigest;

/**
 * A definition that is live or may become live.
 *
 * @param definition its stored form, or the form in which its author wrote it
 * @param digest the {@link #digestOf digest} of its stored form
 */
public record CandidateDefinition(DefinitionKey key, JsonNode definition, String digest) {
  public static CandidateDefinition of(DefinitionKey key, JsonNode stored) {
    return new CandidateDefinition(key, stored, digestOf(stored));
  }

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
