package io.signalbox.agents.tool.mcp;

import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.catalog.McpServerCatalog;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically closes this node's idle connections, those of ended owners, and its connections to
 * servers that were deleted or changed.
 */
record McpConnectionReaper(McpConnectionPool servers, McpServerCatalog catalog) {
  private static final Logger LOG = LoggerFactory.getLogger(McpConnectionReaper.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  void start(ActorSystem<?> system) {
    new BackgroundLoops(system)
        .every(INTERVAL, "Could not close unused MCP connections", this::reap);
  }

  private void reap() {
    servers.owners().closeAbandoned();
    if (!servers.isEmpty()) {
      // If the catalog does not answer, the next check asks again.
      var _ = catalog.listAll().thenAcceptAsync(this::evictEnded, Thread::startVirtualThread);
    }
  }

  private void evictEnded(List<McpServerStatus> statuses) {
    try {
      servers.evictUnless(
          key ->
              statuses.stream()
                  .filter(it -> it.tenant().equals(key.tenant()))
                  .map(McpServerStatus::server)
                  .anyMatch(
                      it -> it.name().equals(key.server()) && it.reach().equals(key.reach())));
      servers.owners().closeRevoked();
    } catch (CallException e) {
      LOG.debug("The sessions at MCP servers could not be checked.", e);
    }
  }
}
