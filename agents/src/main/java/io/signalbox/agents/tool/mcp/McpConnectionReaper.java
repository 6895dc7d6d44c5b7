package io.signalbox.agents.tool.mcp;

import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.mcp.McpServerStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically closes this node's idle connections, those of ended owners, and its connections to
 * servers that were deleted or changed.
 */
final class McpConnectionReaper {
  private static final Logger LOG = LoggerFactory.getLogger(McpConnectionReaper.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);

  /** The messages of this actor. */
  sealed interface Message {
    /** Triggers a check. */
    record Tick() implements Message {}

    /** The servers in the catalog, or empty if the catalog did not answer. */
    record ServersListed(Optional<List<McpServerStatus>> standings) implements Message {}
  }

  private McpConnectionReaper() {}

  static Behavior<Message> create(McpConnectionPool servers, ActorRef<CatalogCommand> catalog) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(new Message.Tick(), INTERVAL);
                  return Behaviors.receive(Message.class)
                      .onMessage(
                          Message.Tick.class,
                          _ -> {
                            servers.owners().closeAbandoned();
                            if (!servers.isEmpty()) {
                              context.ask(
                                  CatalogReply.class,
                                  catalog,
                                  ASK_TIMEOUT,
                                  to ->
                                      new CatalogCommand.GetMcpStatus(
                                          Optional.empty(), Optional.empty(), to),
                                  (reply, _) ->
                                      new Message.ServersListed(
                                          reply instanceof CatalogReply.McpStatuses(var statuses)
                                              ? Optional.of(statuses)
                                              : Optional.empty()));
                            }
                            return Behaviors.same();
                          })
                      .onMessage(
                          Message.ServersListed.class,
                          listed -> {
                            listed
                                .standings()
                                .ifPresent(
                                    it -> Thread.startVirtualThread(() -> evictEnded(servers, it)));
                            return Behaviors.same();
                          })
                      .build();
                }));
  }

  private static void evictEnded(McpConnectionPool servers, List<McpServerStatus> statuses) {
    try {
      servers.evictUnless(
          connectionKey ->
              statuses.stream()
                  .anyMatch(
                      it ->
                          it.tenant().equals(connectionKey.tenant())
                              && it.server().name().equals(connectionKey.server())
                              && it.server().reach().equals(connectionKey.reach())));
      servers.owners().closeRevoked();
    } catch (CallException e) {
      LOG.debug("The sessions at MCP servers could not be checked.", e);
    }
  }
}
