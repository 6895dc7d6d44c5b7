package io.signalbox.agents.tool.mcp;

import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.run.SecretMarker;
import java.util.List;
import java.util.Objects;

/**
 * Identifies a connection by the server's current definition and the owner of its session.
 *
 * @param secretVersions the versions of the stored secrets that the server receives, so that a
 *     changed secret opens a new connection while the calls on the old one finish
 */
record McpConnectionKey(
    String tenant,
    String server,
    McpTransportConfig reach,
    McpSessionOwner owner,
    List<String> secretVersions) {
  McpConnectionKey {
    secretVersions = List.copyOf(secretVersions);
  }

  McpConnectionKey(String tenant, String server, McpTransportConfig reach, McpSessionOwner owner) {
    this(tenant, server, reach, owner, List.of());
  }

  /** Returns the key of the connection on which the gateway lists what a server offers. */
  static McpConnectionKey ofGateway(String tenant, String server, McpTransportConfig reach) {
    return new McpConnectionKey(tenant, server, reach, new McpSessionOwner.OfGateway());
  }

  /** Returns the key for the secrets as they are now. */
  McpConnectionKey withSecrets(TenantConnections connections) {
    return new McpConnectionKey(
        tenant,
        server,
        reach,
        owner,
        reach.secretReferences().stream()
            .sorted()
            .map(it -> connections.secrets().get(SecretMarker.of(it, "").secret()))
            .filter(Objects::nonNull)
            .map(StoredSecret::version)
            .toList());
  }
}
