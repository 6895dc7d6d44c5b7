package io.signalbox.agents.hands.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.outcome.Stake;
import io.signalbox.protocol.Backoff;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Role;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.mcp.McpStanding;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.ClusterSingletonSettings;
import org.apache.pekko.cluster.typed.SingletonActor;

/**
 * A cluster singleton that checks the health of every tenant's MCP servers and lists what they
 * offer. A failed check is retried with exponential backoff.
 */
public final class McpWatch {
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final ActorContext<Message> context;
  private final McpSettings settings;
  private final McpServers servers;
  private final ActorRef<CatalogCommand> catalog;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, Next> next = new HashMap<>();
  private final Set<String> underWay = new HashSet<>();

  /** The messages of this actor. */
  sealed interface Message {
    /** Triggers the checks that are due. */
    record Tick() implements Message {}

    record There(List<McpStanding> standings) implements Message {}

    record Seen(McpStanding standing, Optional<JsonNode> offer, Optional<String> trouble)
        implements Message {}

    record Told() implements Message {}
  }

  /** When a server's next check is due, and how many checks have failed in a row. */
  private record Next(String digest, Instant at, int failures) {}

  private McpWatch(
      ActorContext<Message> context,
      McpSettings settings,
      McpServers servers,
      ActorRef<CatalogCommand> catalog) {
    this.context = context;
    this.settings = settings;
    this.servers = servers;
    this.catalog = catalog;
  }

  /** Starts the cluster's monitor and this node's {@link McpTidy}. */
  public static void start(
      ActorSystem<?> system,
      McpSettings settings,
      McpServers servers,
      ActorRef<CatalogCommand> catalog) {
    system.systemActorOf(
        Behaviors.supervise(McpTidy.create(servers, catalog))
            .onFailure(
                SupervisorStrategy.restartWithBackoff(
                    settings.retryShortest(), settings.retryLongest(), 0.2)),
        "signalbox-mcp-tidy",
        Props.empty());
    Behavior<Message> watch =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startTimerWithFixedDelay(new Message.Tick(), TICK);
                      return new McpWatch(context, settings, servers, catalog).behavior();
                    }));
    ClusterSingleton.get(system)
        .init(
            SingletonActor.of(
                    Behaviors.supervise(watch)
                        .onFailure(
                            SupervisorStrategy.restartWithBackoff(
                                settings.retryShortest(), settings.retryLongest(), 0.2)),
                    "mcp-watch")
                .withSettings(
                    ClusterSingletonSettings.create(system).withRole(Role.AGENTS.text())));
  }

  private Behavior<Message> behavior() {
    return Behaviors.receive(Message.class)
        .onMessage(Message.Tick.class, _ -> tick())
        .onMessage(Message.There.class, this::there)
        .onMessage(Message.Seen.class, this::seen)
        .onMessage(Message.Told.class, _ -> Behaviors.same())
        .onSignal(PostStop.class, _ -> stop())
        .build();
  }

  private Behavior<Message> tick() {
    context.ask(
        CatalogReply.class,
        catalog,
        PATIENCE,
        to -> new CatalogCommand.McpStandings(Optional.empty(), Optional.empty(), to),
        (reply, _) ->
            reply instanceof CatalogReply.Mcp(var standings)
                ? new Message.There(standings)
                : new Message.Told());
    return Behaviors.same();
  }

  private Behavior<Message> there(Message.There there) {
    Set<String> names = new HashSet<>();
    for (McpStanding it : there.standings()) {
      String name = it.tenant() + "|" + it.server().name();
      names.add(name);
      Optional<Next> due =
          Optional.ofNullable(next.get(name)).filter(n -> n.digest().equals(it.digest()));
      if (!underWay.contains(name) && due.filter(n -> Instant.now().isBefore(n.at())).isEmpty()) {
        underWay.add(name);
        context.pipeToSelf(
            CompletableFuture.supplyAsync(() -> look(it), threads),
            (seen, failure) ->
                failure == null
                    ? seen
                    : new Message.Seen(it, Optional.empty(), Optional.of(McpFaults.why(failure))));
      }
    }
    next.keySet().retainAll(names);
    return Behaviors.same();
  }

  private Behavior<Message> seen(Message.Seen seen) {
    McpStanding it = seen.standing();
    String name = it.tenant() + "|" + it.server().name();
    underWay.remove(name);
    boolean failed = seen.trouble().isPresent();
    Next last = next.get(name);
    int failures = failed ? 1 + (last == null ? 0 : last.failures()) : 0;
    next.put(
        name,
        new Next(
            it.digest(),
            Instant.now().plus(failed ? pause(failures) : settings.watch()),
            failures));
    boolean news =
        last == null
            || !seen.offer().equals(it.offered())
            || !it.health().equals(failed ? "down" : "up")
            || !seen.trouble().equals(it.trouble());
    if (news) {
      context.ask(
          CatalogReply.class,
          catalog,
          PATIENCE,
          to ->
              new CatalogCommand.McpSeen(
                  it.tenant(), it.server().name(), it.digest(), seen.offer(), seen.trouble(), to),
          (_, _) -> new Message.Told());
    }
    return Behaviors.same();
  }

  private Duration pause(int failures) {
    return new Backoff(settings.retryShortest(), settings.retryLongest()).after(failures);
  }

  /** Checks one server. It blocks, so it runs on a virtual thread. */
  private Message.Seen look(McpStanding it) {
    Link link = new Link(it.tenant(), it.server().name(), it.server().reach(), Optional.empty());
    try {
      McpConnection connection = servers.get(link);
      if (!connection.idle() && it.offered().isPresent()) {
        // The server is busy and may handle only one request at a time, so it is not pinged.
        return new Message.Seen(it, it.offered(), Optional.empty());
      }
      try {
        connection.request("ping", Json.object(), settings.connectTimeout());
        return new Message.Seen(it, Optional.of(connection.offer()), Optional.empty());
      } catch (RuntimeException e) {
        connection.spoil();
        return new Message.Seen(
            it,
            Optional.empty(),
            Optional.of(servers.tell(McpFaults.calling(link, e, Stake.READ))));
      }
    } catch (Setback e) {
      return new Message.Seen(it, Optional.empty(), Optional.of(servers.tell(e)));
    }
  }

  private Behavior<Message> stop() {
    threads.shutdownNow();
    return Behaviors.same();
  }
}
