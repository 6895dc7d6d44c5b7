package io.signalbox.agents.tool.mcp;

import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.run.SecretMarker;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Identifies a connection by the server's current definition and the client session, if there is
 * one. Each session has its own connection, so that a server's requests reach the right client.
 * Without a session, each principal has its own connection, and so has each end user of a service,
 * because a server may keep state for a connection.
 *
 * @param user the principal and the end user; empty for the gateway's own requests and for a
 *     session's own principal
 * @param secretVersions the versions of the stored secrets that the server receives, so that a
 *     changed secret opens a new connection while the calls on the old one finish
 */
record McpConnectionKey(
    String tenant,
    String server,
    McpTransportConfig reach,
    Optional<String> session,
    List<String> user,
    List<String> secretVersions) {
  McpConnectionKey {
    user = List.copyOf(user);
    secretVersions = List.copyOf(secretVersions);
  }

  McpConnectionKey(
      String tenant, String server, McpTransportConfig reach, Optional<String> session) {
    this(tenant, server, reach, session, List.of(), List.of());
  }

  /**
   * Returns the key for a call of this owner. A client session already belongs to one principal.
   */
  McpConnectionKey forOwner(Optional<Owner> owner) {
    List<String> names =
        owner.filter(it -> session.isEmpty() || it.endUser().isPresent()).stream()
            .flatMap(it -> Stream.concat(Stream.of(it.principal()), it.endUser().stream()))
            .toList();
    return new McpConnectionKey(tenant, server, reach, session, names, secretVersions);
  }

  /** Returns the key for the secrets as they are now. */
  McpConnectionKey withSecrets(TenantConnections connections) {
    return new McpConnectionKey(
        tenant,
        server,
        reach,
        session,
        user,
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
