package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.auth.UserCredential;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.SecretMarker;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Identifies a connection by the server's current definition and the owner of its session.
 *
 * @param credential the account at a server with personal connections; accounts never share a
 *     session
 * @param secretVersions the versions of the stored secrets that the server receives, so that a
 *     changed secret opens a new connection while the calls on the old one finish
 */
record McpConnectionKey(
    String tenant,
    String server,
    McpTransportConfig reach,
    McpSessionOwner owner,
    Optional<UserCredential> credential,
    List<String> secretVersions) {
  McpConnectionKey {
    secretVersions = List.copyOf(secretVersions);
  }

  McpConnectionKey(String tenant, String server, McpTransportConfig reach, McpSessionOwner owner) {
    this(tenant, server, reach, owner, Optional.empty(), List.of());
  }

  /** Returns the key of the connection on which the gateway lists what a server offers. */
  static McpConnectionKey ofGateway(String tenant, String server, McpTransportConfig reach) {
    return new McpConnectionKey(tenant, server, reach, new McpSessionOwner.OfGateway(List.of()));
  }

  /** Returns the key for the secrets as they are now. */
  McpConnectionKey withSecrets(TenantConnections connections) {
    List<String> versions =
        reach.secretReferences().stream()
            .sorted()
            .map(it -> connections.secrets().get(SecretMarker.of(it, "").secret()))
            .filter(Objects::nonNull)
            .map(StoredSecret::version)
            .toList();
    return new McpConnectionKey(tenant, server, reach, owner, credential, versions);
  }

  McpConnectionKey withOwner(McpSessionOwner other) {
    return new McpConnectionKey(tenant, server, reach, other, credential, secretVersions);
  }

  McpConnectionKey withCredential(Optional<UserCredential> account) {
    return new McpConnectionKey(tenant, server, reach, owner, account, secretVersions);
  }

  /** Returns the principal whose offboarding ends the session. */
  Optional<String> principal() {
    return owner.user().stream().findFirst().or(() -> credential.map(UserCredential::principal));
  }

  Optional<String> connectionId() {
    return credential.flatMap(UserCredential::connectionId);
  }

  /** Masks the account's tokens in a message from the server. */
  JsonNode mask(JsonNode message) {
    return credential.map(it -> it.masker().mask(message)).orElse(message);
  }

  Outcome mask(Outcome outcome) {
    return credential.map(it -> it.masker().mask(outcome)).orElse(outcome);
  }
}
