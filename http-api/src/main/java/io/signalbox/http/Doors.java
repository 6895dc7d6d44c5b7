package io.signalbox.http;

import io.signalbox.http.runs.Rooms;
import io.signalbox.http.runs.Runs;
import io.signalbox.http.runs.Shown;
import io.signalbox.http.wire.Door;
import io.signalbox.protocol.Aside;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.agent.Commons;
import io.signalbox.protocol.audit.Archive;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.guard.DetectorCatalog;
import io.signalbox.protocol.mcp.McpOrder;
import io.signalbox.protocol.notify.LinkCommand;
import io.signalbox.protocol.tool.ToolHealth;
import io.signalbox.protocol.view.ViewQuery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The services that the HTTP module needs from other modules. Runs and sessions are located through
 * sharding instead.
 *
 * @param mcp sends requests to federated Model Context Protocol servers
 * @param links the actor that manages approval links
 * @param blobs the store for large values
 * @param tools the health of tools on this node
 * @param models the models of the configured providers
 * @param prometheus supplies the metrics in Prometheus text format
 * @param health supplies the readiness checks from memory, without blocking
 * @param journal supplies the current latency of journal writes, also from memory
 */
public record Doors(
    ActorRef<CatalogCommand> catalog,
    ActorRef<EventCommand> events,
    ActorRef<ViewQuery> views,
    ActorRef<AccessCommand> access,
    ActorRef<McpOrder> mcp,
    ActorRef<LinkCommand> links,
    Archive audit,
    Blobs blobs,
    Commons commons,
    ToolHealth.Board tools,
    DetectorCatalog detectors,
    Set<String> models,
    Supplier<String> prometheus,
    Supplier<List<HealthCheck>> health,
    Supplier<Duration> journal) {
  /** Creates clients for the other modules that use the configured request timeout. */
  Rooms rooms(ActorSystem<?> system, HttpSettings settings) {
    return new Rooms(
        door(
            catalog(),
            reply ->
                reply instanceof CatalogReply.Refused(Refusal why)
                    ? Optional.of(why)
                    : Optional.empty(),
            system,
            settings),
        door(
            events(),
            reply ->
                reply instanceof EventCommand.Reply.Refused(Refusal why)
                    ? Optional.of(why)
                    : Optional.empty(),
            system,
            settings),
        door(
            views(),
            reply ->
                reply instanceof ViewQuery.Reply.Refused(Refusal why)
                    ? Optional.of(why)
                    : Optional.empty(),
            system,
            settings),
        door(
            access(),
            reply ->
                reply instanceof AccessCommand.Reply.Refused(Refusal why)
                    ? Optional.of(why)
                    : Optional.empty(),
            system,
            settings),
        door(links(), _ -> Optional.empty(), system, settings),
        new Runs(system, blobs(), settings.patience()),
        new Shown(blobs(), settings.showMost(), Aside.of(system.classicSystem())));
  }

  private static <Q, A> Door<Q, A> door(
      ActorRef<Q> behind,
      Function<A, Optional<Refusal>> refusal,
      ActorSystem<?> system,
      HttpSettings settings) {
    return new Door<>(behind, refusal, settings.patience(), system.scheduler());
  }
}
