package io.signalbox.agents.tool.mcp;

import io.signalbox.protocol.mcp.McpTransportConfig;
import java.util.Optional;

/**
 * Identifies a connection by the server's current definition and the client session, if there is
 * one. Each session has its own connection, so that a server's requests reach the right client.
 * Calls without a session share a connection.
 */
record McpConnectionKey(
    String tenant, String server, McpTransportConfig reach, Optional<String> session) {
  /** Returns the entity id of the client session. */
  Optional<String> sessionEntityId() {
    return session.map(it -> tenant + "|" + it);
  }
}
