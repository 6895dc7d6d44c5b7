package io.signalbox.evaluation.store;

import com.fasterxml.jackson.databind.JsonNode;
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
    Instant updatedAt) {}
