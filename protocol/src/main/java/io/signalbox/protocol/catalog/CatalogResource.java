package io.signalbox.protocol.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.precondition.Precondition;
import java.time.Instant;

/**
 * One deployed version of a workflow, agent, tool or other resource.
 *
 * @param kind {@code workflow}, {@code freeze}, or the name of a kind in {@code
 *     ResourceKindRegistry}
 * @param namespace a folder within the tenant; empty for agents and tools
 * @param digest {@code sha256:} followed by the hexadecimal digest of the body
 * @param source for workflows, the text as it was submitted; for teams, the {@code LeadChanges}
 */
public record CatalogResource(
    String kind,
    String namespace,
    String name,
    String version,
    String digest,
    JsonNode body,
    String source,
    Instant createdAt) {
  /** Returns the entity tag of this version. A kind that has no versions has only its digest. */
  public String etag() {
    return version.isEmpty() ? Precondition.tagOf(digest) : Precondition.tagOf(version, createdAt);
  }

  public CatalogResource withBody(JsonNode other) {
    return new CatalogResource(kind, namespace, name, version, digest, other, source, createdAt);
  }
}
