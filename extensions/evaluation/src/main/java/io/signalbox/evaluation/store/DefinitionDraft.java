package io.signalbox.evaluation.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.precondition.Precondition;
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
  /** The kind that a {@link Precondition} names. */
  public static final String KIND = "draft";

  /**
   * Returns the entity tag. The digest is left out, because it also changes with a crew's members.
   */
  public String etag() {
    return Precondition.tagOf(author, updatedAt);
  }
}
