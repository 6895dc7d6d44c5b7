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
 * What this room needs of the others. Runs and sessions are found by sharding.
 *
 * @param mcp asks federated servers of the Model Context Protocol
 * @param links the keeper of links that decide
 * @param blobs where large values are kept
 * @param tools how tools fare on this node
 * @param models those of providers that the configuration names
 * @param prometheus the metrics as Prometheus text
 * @param health what readiness depends on; answers from memory, at once
 * @param journal how long a write of the journal takes just now; answers from memory too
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
  /** The same doors, with this room's patience. */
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
