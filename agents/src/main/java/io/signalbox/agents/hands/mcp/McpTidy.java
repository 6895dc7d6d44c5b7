package io.signalbox.agents.hands.mcp;

import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.mcp.McpStanding;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically closes this node's idle connections and its connections to servers that were deleted
 * or changed.
 */
final class McpTidy {
  private static final Logger LOG = LoggerFactory.getLogger(McpTidy.class);
  private static final Duration EVERY = Duration.ofSeconds(2);
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** The messages of this actor. */
  sealed interface Message {
    /** Triggers a check. */
    record Tick() implements Message {}

    /** The servers in the catalog, or empty if the catalog did not answer. */
    record There(Optional<List<McpStanding>> standings) implements Message {}
  }

  private McpTidy() {}

  static Behavior<Message> create(McpServers servers, ActorRef<CatalogCommand> catalog) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(new Message.Tick(), EVERY);
                  return Behaviors.receive(Message.class)
                      .onMessage(
                          Message.Tick.class,
                          _ -> {
                            if (!servers.isEmpty()) {
                              context.ask(
                                  CatalogReply.class,
                                  catalog,
                                  PATIENCE,
                                  to ->
                                      new CatalogCommand.McpStandings(
                                          Optional.empty(), Optional.empty(), to),
                                  (reply, _) ->
                                      new Message.There(
                                          reply instanceof CatalogReply.Mcp(var standings)
                                              ? Optional.of(standings)
                                              : Optional.empty()));
                            }
                            return Behaviors.same();
                          })
                      .onMessage(
                          Message.There.class,
                          there -> {
                            there.standings().ifPresent(it -> keep(servers, it));
                            return Behaviors.same();
                          })
                      .build();
                }));
  }

  private static void keep(McpServers servers, List<McpStanding> standings) {
    try {
      servers.keep(
          link ->
              standings.stream()
                  .anyMatch(
                      it ->
                          it.tenant().equals(link.tenant())
                              && it.server().name().equals(link.server())
                              && it.server().reach().equals(link.reach())));
    } catch (Setback e) {
      LOG.debug("MCP servers are not available on this node.", e);
    }
  }
}
