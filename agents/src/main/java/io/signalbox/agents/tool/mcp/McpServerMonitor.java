package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.NodeRole;
import io.signalbox.protocol.catalog.McpServerCatalog;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.mcp.McpPins;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.mcp.McpSessionScope;
import io.signalbox.protocol.mcp.McpToolMetadata;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.ExponentialBackoff;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.ClusterSingletonSettings;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster singleton that checks the health of every tenant's MCP servers and lists what they
 * offer. A failed check is retried with exponential backoff.
 */
public final class McpServerMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(McpServerMonitor.class);
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration RECORD_TIMEOUT = Duration.ofSeconds(5);
  private static final int PROBE_ATTEMPTS = 3;

  private final ActorContext<Message> context;
  private final McpSettings settings;
  private final McpConnectionPool servers;
  private final McpServerCatalog catalog;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, NextCheck> nextChecks = new HashMap<>();
  private final Set<String> checksInFlight = new HashSet<>();

  /** The checks write to this map from their own threads. */
  private final Map<String, McpOfferVariants> variants = new ConcurrentHashMap<>();

  private final Map<String, Integer> failedProbes = new ConcurrentHashMap<>();

  /** The messages of this actor. */
  sealed interface Message {
    /** Triggers the checks that are due. */
    record Tick() implements Message {}

    record ServersListed(List<McpServerStatus> standings) implements Message {}

    record CheckCompleted(
        McpServerStatus standing, Optional<JsonNode> offer, Optional<String> trouble)
        implements Message {}

    record Ignored() implements Message {}
  }

  /** When a server's next check is due, and how many checks have failed in a row. */
  private record NextCheck(String digest, Instant dueAt, int failures, Optional<String> trouble) {}

  private McpServerMonitor(
      ActorContext<Message> context,
      McpSettings settings,
      McpConnectionPool servers,
      McpServerCatalog catalog) {
    this.context = context;
    this.settings = settings;
    this.servers = servers;
    this.catalog = catalog;
  }

  /** Starts the cluster's monitor and this node's {@link McpConnectionReaper}. */
  public static void start(
      ActorSystem<?> system,
      McpSettings settings,
      McpConnectionPool servers,
      McpServerCatalog catalog) {
    servers.onUnacceptedOffer(
        (key, items) -> {
          String principal = key.credential().orElseThrow().principal();
          var recorded = catalog.recordAccountOffer(key.tenant(), key.server(), principal, items);
          Blocking.awaitDone(recorded.toCompletableFuture(), RECORD_TIMEOUT);
        });
    new McpConnectionReaper(servers, catalog).start(system);
    Behavior<Message> monitor =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startTimerWithFixedDelay(new Message.Tick(), TICK);
                      return new McpServerMonitor(context, settings, servers, catalog).behavior();
                    }));
    var restart =
        SupervisorStrategy.restartWithBackoff(settings.minBackoff(), settings.maxBackoff(), 0.2);
    var placement = ClusterSingletonSettings.create(system).withRole(NodeRole.AGENTS.text());
    var singleton = SingletonActor.of(Behaviors.supervise(monitor).onFailure(restart), "mcp-watch");
    ClusterSingleton.get(system).init(singleton.withSettings(placement));
  }

  private Behavior<Message> behavior() {
    return Behaviors.receive(Message.class)
        .onMessage(Message.Tick.class, _ -> tick())
        .onMessage(Message.ServersListed.class, this::onServersListed)
        .onMessage(Message.CheckCompleted.class, this::onCheckCompleted)
        .onMessage(Message.Ignored.class, _ -> Behaviors.same())
        .onSignal(PostStop.class, _ -> stop())
        .build();
  }

  private Behavior<Message> tick() {
    if (CopyFreeze.of(context.getSystem()).isFrozen()) {
      return Behaviors.same();
    }
    context.pipeToSelf(
        catalog.listAll(),
        (statuses, failure) ->
            failure == null ? new Message.ServersListed(statuses) : new Message.Ignored());
    return Behaviors.same();
  }

  private Behavior<Message> onServersListed(Message.ServersListed listed) {
    Set<String> names = new HashSet<>();
    for (McpServerStatus it : listed.standings()) {
      String name = it.tenant() + "|" + it.server().name();
      names.add(name);
      Optional<NextCheck> due =
          Optional.ofNullable(nextChecks.get(name))
              .filter(n -> n.digest().equals(it.digest()) && !it.health().equals("unknown"));
      if (!checksInFlight.contains(name)
          && ((it.health().equals("up") && servers.takeListChange(it.tenant(), it.server().name()))
              || due.filter(n -> NodeClock.now().isBefore(n.dueAt())).isEmpty())) {
        if (due.isEmpty() || !it.health().equals("up")) {
          variants.remove(name);
        }
        checksInFlight.add(name);
        context.pipeToSelf(
            CompletableFuture.supplyAsync(() -> check(it, true), threads),
            (result, failure) ->
                failure == null
                    ? result
                    : new Message.CheckCompleted(
                        it, Optional.empty(), Optional.of(McpErrorMapper.describe(failure))));
      }
    }
    nextChecks.keySet().retainAll(names);
    variants.keySet().retainAll(names);
    failedProbes.keySet().retainAll(names);
    return Behaviors.same();
  }

  private Behavior<Message> onCheckCompleted(Message.CheckCompleted result) {
    McpServerStatus it = result.standing();
    String name = it.tenant() + "|" + it.server().name();
    checksInFlight.remove(name);
    boolean failed = result.trouble().isPresent();
    NextCheck last = nextChecks.get(name);
    int failures = failed ? 1 + (last == null ? 0 : last.failures()) : 0;
    var due = NodeClock.now().plus(failed ? retryDelay(failures) : settings.healthCheckInterval());
    nextChecks.put(name, new NextCheck(it.digest(), due, failures, result.trouble()));
    boolean changed =
        last == null
            || (!failed
                && !result
                    .offer()
                    .map(it::withAccountPins)
                    .map(McpPins::digest)
                    .equals(it.offered().map(McpPins::digest)))
            || !it.health().equals(failed ? "down" : "up")
            || !result.trouble().equals(last.trouble());
    if (changed) {
      var _ = catalog.recordOffer(it, result.offer(), result.trouble());
    }
    return Behaviors.same();
  }

  private Duration retryDelay(int failures) {
    return new ExponentialBackoff(settings.minBackoff(), settings.maxBackoff()).after(failures);
  }

  /**
   * Checks one server. It blocks, so it runs on a virtual thread.
   *
   * @param mayReconnect whether to open a new session if the server has lost the current one
   */
  private Message.CheckCompleted check(McpServerStatus it, boolean mayReconnect) {
    try {
      // Another account would be offered other forms, which would look like changes.
      var known = it.offered().filter(_ -> !it.health().equals("unknown"));
      String lister = known.map(offer -> offer.path(McpToolMetadata.LISTED_BY).asText()).orElse("");
      McpConnectionKey connectionKey =
          McpConnectionKey.ofGateway(it.tenant(), it.server().name(), it.server().reach())
              .withCredential(servers.users().findForListing(it.tenant(), it.server(), lister));
      // A shared server may allow only one process, so it is checked in its callers' session.
      boolean isShared = it.server().session().equals(Optional.of(McpSessionScope.SHARED));
      McpConnection connection =
          servers.get(
              isShared ? connectionKey.withOwner(new McpSessionOwner.OfEveryone()) : connectionKey);
      // A server that answers one request at a time is not down while it serves a call.
      boolean isUp = it.health().equals("up");
      var unchanged = new Message.CheckCompleted(it, it.offered(), Optional.empty());
      if (isUp && !connection.isIdle()) {
        return unchanged;
      }
      try {
        JsonNode offer = connectionKey.mask(connection.listCatalog());
        var personal =
            connectionKey.credential().filter(account -> account.connectionId().isPresent());
        personal.ifPresent(
            account -> ((ObjectNode) offer).put(McpToolMetadata.LISTED_BY, account.principal()));
        JsonNode complete = isShared ? offer : withVariants(connectionKey, offer, it.offered());
        return new Message.CheckCompleted(it, Optional.of(complete), Optional.empty());
      } catch (RuntimeException e) {
        if (isUp
            && McpErrorMapper.findCause(e, TimeoutException.class).isPresent()
            && servers.isServerBusy(connectionKey)) {
          return unchanged;
        }
        connection.markBroken();
        if (mayReconnect && McpErrorMapper.isSessionExpired(e)) {
          return check(it, false);
        }
        var failure = McpErrorMapper.callFailure(connectionKey, e, OutcomeClassifier.READ);
        String trouble = servers.describeMasked(it.tenant(), failure);
        return new Message.CheckCompleted(it, Optional.empty(), Optional.of(trouble));
      }
    } catch (CallException e) {
      return new Message.CheckCompleted(
          it, Optional.empty(), Optional.of(servers.describeMasked(it.tenant(), e)));
    }
  }

  /** Further sessions are opened only when the server's tools or prompts have changed. */
  private JsonNode withVariants(McpConnectionKey key, JsonNode offer, Optional<JsonNode> stored) {
    String name = key.tenant() + "|" + key.server();
    McpOfferVariants known = variants.get(name);
    if (known == null || !known.describes(offer)) {
      try {
        known = McpOfferVariants.probe(servers, key, offer);
        variants.put(name, known);
        failedProbes.remove(name);
      } catch (RuntimeException _) {
        // After a brief failure, the offer to capable clients would look like a change.
        if (failedProbes.merge(name, 1, Integer::sum) < PROBE_ATTEMPTS) {
          return stored.orElse(offer);
        }
        variants.put(name, new McpOfferVariants(McpPins.items(offer), Map.of(), Map.of()));
        LOG.info("MCP server '{}' refused a second session, so all clients get one list.", name);
        return offer;
      }
    }
    return known.mergeInto(offer);
  }

  private Behavior<Message> stop() {
    threads.shutdownNow();
    return Behaviors.same();
  }

  /**
   * What a server offers to different clients. Pins refer to its offer to a client without
   * capabilities, and the items that only capable clients get are added to that offer.
   *
   * @param capable the pinned items of the offer to a client with all capabilities
   * @param plain those for a client with none
   * @param lacking those for a client that lacks one capability; empty if the first two are equal
   */
  private record McpOfferVariants(
      Map<String, JsonNode> capable,
      Map<String, JsonNode> plain,
      Map<String, Map<String, JsonNode>> lacking) {
    private static final List<String> CAPABILITIES =
        List.of("sampling", "elicitation", "roots", McpToolMetadata.APPS);

    /** Lists the server in short sessions with fewer capabilities. It blocks. */
    static McpOfferVariants probe(McpConnectionPool pool, McpConnectionKey key, JsonNode offer) {
      Map<String, JsonNode> capable = McpPins.items(offer);
      Map<String, JsonNode> plain = list(pool, key, CAPABILITIES);
      if (plain.equals(capable)) {
        return new McpOfferVariants(capable, plain, Map.of());
      }
      return new McpOfferVariants(
          capable, plain, Maps.toMap(CAPABILITIES, it -> list(pool, key, List.of(it))));
    }

    private static Map<String, JsonNode> list(
        McpConnectionPool pool, McpConnectionKey key, List<String> lacking) {
      try (McpConnection connection =
          pool.connect(key.withOwner(new McpSessionOwner.OfGateway(lacking)))) {
        return McpPins.items(key.mask(connection.listCatalog()));
      } catch (CallException e) {
        throw new UncheckedCallException(e);
      }
    }

    /** Returns whether the offer to a capable client is still the one that was probed. */
    boolean describes(JsonNode offer) {
      return capable.equals(McpPins.items(offer));
    }

    /** Returns the offer to all clients, with the resources and metadata of the given one. */
    JsonNode mergeInto(JsonNode offer) {
      if (lacking.isEmpty()) {
        return offer;
      }
      ObjectNode merged = offer.<ObjectNode>deepCopy().remove(List.of("tools", "prompts"));
      Map<String, JsonNode> items = new TreeMap<>(capable);
      items.putAll(plain);
      items.forEach(
          (key, item) -> {
            if (key.equals("instructions")) {
              merged.set(key, item);
            } else if (item instanceof ObjectNode fields) {
              String kind = key.substring(0, key.indexOf('/'));
              JsonNode metadata = McpToolMetadata.find(offer, kind, item.path("name").asText());
              JsonNode whole =
                  metadata.isObject() ? fields.deepCopy().<JsonNode>set("_meta", metadata) : item;
              merged.withArrayProperty(kind).add(whole);
              if (kind.equals("tools")) {
                addDifferences(merged, key, item);
              }
            }
          });
      return merged;
    }

    private void addDifferences(ObjectNode merged, String key, JsonNode tool) {
      String name = tool.path("name").asText();
      lacking.forEach(
          (capability, items) -> {
            if (!plain.containsKey(key) && !items.containsKey(key)) {
              annotate(merged, McpToolMetadata.NEEDS, name, capability);
            }
          });
      Stream.concat(Stream.of(capable), lacking.values().stream())
          .map(it -> it.getOrDefault(key, tool))
          .filter(it -> !it.equals(tool))
          .map(McpPins::digest)
          .distinct()
          .forEach(it -> annotate(merged, McpToolMetadata.VARIANTS, name, it));
    }

    private static void annotate(ObjectNode offer, String field, String tool, String value) {
      offer.withObjectProperty(field).withArrayProperty(tool).add(value);
    }
  }
}
