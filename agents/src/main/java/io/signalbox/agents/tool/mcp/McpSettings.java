package io.signalbox.agents.tool.mcp;

import static com.google.common.base.Preconditions.checkArgument;

import io.signalbox.protocol.support.settings.ByteSize;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings of connections to MCP servers. The reference configuration describes each key.
 *
 * @param maxConnections the maximum number of connections on one node
 * @param recheckInterval the maximum age of a connection's tool list when a tool is called
 * @param clientTimeout how long a client may take to answer a server's request
 */
public record McpSettings(
    int maxConnections,
    Duration idleTimeout,
    Duration connectTimeout,
    Duration recheckInterval,
    Duration healthCheckInterval,
    Duration minBackoff,
    Duration maxBackoff,
    Duration clientTimeout,
    @ByteSize int maxMessageBytes,
    int maxItems,
    Stdio stdio) {
  /**
   * The settings of servers that run as child processes of the gateway.
   *
   * @param commands the programs that may be started; an empty list allows all
   * @param user the numeric user and group to run as, in the form {@code UID:GID}
   */
  public record Stdio(
      boolean enabled,
      List<String> commands,
      int maxProcesses,
      @ByteSize long memory,
      int files,
      @ByteSize long fileSize,
      Optional<String> user) {
    public Stdio {
      commands = List.copyOf(commands);
      if (maxProcesses < 1 || memory < 0 || files < 1 || fileSize < 0) {
        throw new IllegalArgumentException("mcp.stdio: every limit must be 1 or more");
      }
    }
  }

  public McpSettings {
    checkArgument(
        maxConnections >= 1 && maxItems >= 1 && maxMessageBytes >= 1024,
        "mcp: max-connections and max-items must be 1 or more, max-message-bytes at least 1 KiB");
    for (Duration it :
        List.of(
            idleTimeout,
            connectTimeout,
            recheckInterval,
            healthCheckInterval,
            minBackoff,
            maxBackoff,
            clientTimeout)) {
      checkArgument(it.isPositive(), "mcp: every duration must be positive");
    }
  }
}
