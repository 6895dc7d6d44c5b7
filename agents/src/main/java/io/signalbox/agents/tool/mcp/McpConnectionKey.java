package io.signalbox.agents.tool.mcp;

import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.run.SecretMarker;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Identifies a connection by the server's current definition and the client session, if there is
 * one. Each session has its own connection, so that a server's requests reach the right client.
 * Calls without a session share a connection.
 *
 * @param secretVersions the versions of the stored secrets that the server receives, so that a
 *     changed secret opens a new connection while the calls on the old one finish
 */
record McpConnectionKey(
    String tenant,
    String server,
    McpTransportConfig reach,
    Optional<String> session,
    List<String> secretVersions) {
  McpConnectionKey {
    secretVersions = List.copyOf(secretVersions);
  }

  McpConnectionKey(
      String tenant, String server, McpTransportConfig reach, Optional<String> session) {
    this(tenant, server, reach, session, List.of());
  }

  /** Returns the key for the secrets as they are now. */
  McpConnectionKey withSecrets(TenantConnections connections) {
    return new McpConnectionKey(
        tenant,
        server,
        reach,
        session,
        reach.secretReferences().stream()
            .sorted()
            .map(it -> connections.secrets().get(SecretMarker.of(it, "").secret()))
            .filter(Objects::nonNull)
            .map(StoredSecret::version)
            .toList());
  }

  /** Returns the entity id of the client session. */
  Optional<String> sessionEntityId() {
    return session.map(it -> tenant + "|" + it);
  }
}
