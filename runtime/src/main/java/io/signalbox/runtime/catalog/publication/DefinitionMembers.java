package io.signalbox.runtime.catalog.publication;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import java.util.Map;
import java.util.Optional;

/**
 * The agents and crews that a definition can reach, directly or through others.
 *
 * @param digests their digests, by {@link DefinitionKey#text}
 */
public record DefinitionMembers(Map<String, String> digests) {
  public DefinitionMembers {
    digests = Map.copyOf(digests);
  }

  public boolean contains(DefinitionKey key) {
    return digests.containsKey(key.text());
  }

  /** Returns the digest to which an evaluation is bound, unless there is no member. */
  public Optional<String> digest() {
    return digests.isEmpty() ? Optional.empty() : Optional.of(JsonDigest.of(Json.tree(digests)));
  }
}
