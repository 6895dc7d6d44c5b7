package io.signalbox.protocol.catalog;

import java.util.Optional;

/**
 * One stored version of an agent.
 *
 * @param author the principal that saved it, unless it was saved before authors were recorded
 * @param current whether the agent runs with this version; a deleted agent has no current version
 */
public record AgentVersion(CatalogResource resource, Optional<String> author, boolean current) {}
