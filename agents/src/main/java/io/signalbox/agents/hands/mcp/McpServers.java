package io.signalbox.agents.hands.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.modelcontextprotocol.spec.McpClientTransport;
import io.signalbox.agents.hands.auth.TokenSettings;
import io.signalbox.agents.hands.egress.EgressSettings;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.mcp.stdio.Piped;
import io.signalbox.agents.hands.mcp.stdio.ProcessEnd;
import io.signalbox.agents.hands.secrets.SecretsSettings;
import io.signalbox.agents.hands.secrets.Veil;
import io.signalbox.agents.hands.web.WebSettings;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpReach;
import io.signalbox.protocol.run.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * This node's bounded pool of connections to MCP servers. Connections are opened on demand, shared,
 * replaced when they break, and closed when idle.
 */
public final class McpServers implements AutoCloseable {
  private static final List<String> ABILITIES = List.of("sampling", "elicitation", "roots");
  private static final Duration ASK_SESSION = Duration.ofSeconds(5);

  private final Optional<McpSettings> settings;
  private final Optional<Transports> transports;
  private final SessionDoor sessions;
  private final Map<Link, Place> places = new HashMap<>();
  private boolean closed;

  /** Holds the connection for one key. Only the thread that holds the lock may open it. */
  private static final class Place {
    final ReentrantLock making = new ReentrantLock();
    Optional<McpConnection> connection = Optional.empty();
    Optional<Setback> failure = Optional.empty();
    Instant failedAt = Instant.MIN;

    /**
     * The number of threads that are about to take the connection. Guarded by the map's monitor.
     */
    int visitors;

    boolean isFree() {
      return visitors == 0 && connection.filter(it -> !it.idle()).isEmpty();
    }
  }

  private McpServers(
      Optional<McpSettings> settings, Optional<Transports> transports, SessionDoor sessions) {
    this.settings = settings;
    this.transports = transports;
    this.sessions = sessions;
  }

  /** Creates a pool with the given settings. */
  public static McpServers open(
      McpSettings settings,
      SecretsSettings secrets,
      TokenSettings tokens,
      WebSettings web,
      EgressSettings egress,
      SessionDoor sessions) {
    Transports transports =
        new Transports(settings, secrets, tokens, web, egress, InstantSource.system());
    return new McpServers(Optional.of(settings), Optional.of(transports), sessions);
  }

  /** Creates a pool that rejects every request for a connection. */
  public static McpServers none() {
    return new McpServers(Optional.empty(), Optional.empty(), SessionDoor.closed());
  }

  /**
   * Returns the connection for the key and opens it if necessary. The exception states why no
   * connection could be opened.
   */
  McpConnection get(Link link) throws Setback {
    Place place = place(link);
    Instant came = Instant.now();
    place.making.lock();
    try {
      Optional<McpConnection> there = place.connection.filter(it -> !it.broken());
      if (there.isPresent()) {
        return there.get();
      }
      if (place.failure.isPresent() && place.failedAt.isAfter(came)) {
        throw place.failure
            .get(); // A thread that waited during the failed attempt shares its failure and does
                    // not retry.
      }
      place.connection.ifPresent(McpConnection::spoil);
      place.connection = Optional.empty();
      McpConnection made = make(link);
      place.connection = Optional.of(made);
      return made;
    } catch (Setback e) {
      place.failure = Optional.of(e);
      place.failedAt = Instant.now();
      throw e;
    } finally {
      place.making.unlock();
      synchronized (places) {
        place.visitors--;
      }
    }
  }

  /** Closes idle connections and connections to servers that no longer exist. */
  void keep(Predicate<Link> there) throws Setback {
    Instant old = Instant.now().minus(settings().idle());
    List<McpConnection> gone = new ArrayList<>();
    synchronized (places) {
      places
          .entrySet()
          .removeIf(
              it -> {
                boolean wanted = there.test(it.getKey()) && usedAt(it.getValue()).isAfter(old);
                boolean free = it.getValue().isFree();
                if (!wanted && free) {
                  it.getValue().connection.ifPresent(gone::add);
                }
                return !wanted && free;
              });
    }
    gone.forEach(McpConnection::spoil);
  }

  boolean isEmpty() {
    synchronized (places) {
      return places.isEmpty();
    }
  }

  McpSettings settings() throws Setback {
    return settings.orElseThrow(McpServers::unreachable);
  }

  /** Returns the masker that removes secrets from a server's responses. */
  Veil veil() throws Setback {
    return transports.orElseThrow(McpServers::unreachable).veil();
  }

  /** Describes a failure and masks any secrets that the server sent back. */
  String tell(Setback setback) {
    try {
      return veil().hide(detail(setback));
    } catch (Setback unreadable) {
      return detail(unreadable);
    }
  }

  private static String detail(Setback setback) {
    return setback.outcome() instanceof Outcome.Failed failed
        ? failed.detail()
        : String.valueOf(setback.getMessage());
  }

  private McpConnection make(Link link) throws Setback {
    McpSettings bounds = settings();
    McpClientTransport transport = transports.orElseThrow(McpServers::unreachable).to(link);
    Caller caller = new Caller(link, sessions, bounds.clientPatience());
    try {
      return McpConnection.open(bounds, transport, caller, abilities(link));
    } catch (RuntimeException e) {
      boolean told = McpFaults.find(e, ProcessEnd.class).isPresent();
      throw McpFaults.connecting(link, e, !told && transport instanceof Piped it ? it.words() : "");
    }
  }

  /** Returns the capabilities of the client session, which the server may use. */
  private JsonNode abilities(Link link) {
    ObjectNode abilities = Json.object();
    if (link.entity().isEmpty()) {
      return abilities;
    }
    try {
      JsonNode client =
          sessions
              .capabilities(link.entity().get(), ASK_SESSION)
              .toCompletableFuture()
              .get(ASK_SESSION.toMillis(), TimeUnit.MILLISECONDS);
      ABILITIES.stream().filter(client::has).forEach(it -> abilities.set(it, client.path(it)));
      return abilities;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return abilities;
    } catch (ExecutionException | TimeoutException e) {
      return abilities; // The session is unavailable, so no capabilities are offered.
    }
  }

  private Place place(Link link) throws Setback {
    List<McpConnection> gone = new ArrayList<>();
    try {
      synchronized (places) {
        if (closed) {
          throw Setback.failed("communication", 503, "This node is stopping.")
              .withCode(ErrorCode.UNAVAILABLE);
        }
        Place place = places.computeIfAbsent(link, _ -> new Place());
        tidy(link, gone);
        place.visitors++;
        return place;
      }
    } finally {
      gone.forEach(McpConnection::spoil);
    }
  }

  /** Selects connections to close because they are idle or exceed the pool's limit. */
  private void tidy(Link kept, List<McpConnection> gone) throws Setback {
    McpSettings bounds = settings();
    Instant old = Instant.now().minus(bounds.idle());
    long processes = places.keySet().stream().filter(McpServers::isProcess).count();
    boolean crowded =
        places.size() > bounds.most() || (isProcess(kept) && processes > bounds.stdio().atOnce());
    List<Map.Entry<Link, Place>> idle =
        places.entrySet().stream()
            .filter(it -> !it.getKey().equals(kept) && it.getValue().isFree())
            .sorted(Comparator.comparing(it -> usedAt(it.getValue())))
            .toList();
    boolean full = crowded;
    for (var it : idle) {
      if (full || usedAt(it.getValue()).isBefore(old)) {
        places.remove(it.getKey());
        it.getValue().connection.ifPresent(gone::add);
        full = false;
      }
    }
    if (full) {
      places.remove(kept);
      throw Setback.failed(
              "communication",
              503,
              "This node has too many connections to MCP servers. Retry in 2 s.",
              Optional.of(Duration.ofSeconds(2)))
          .withCode(ErrorCode.OVERLOADED);
    }
  }

  private static boolean isProcess(Link link) {
    return link.reach() instanceof McpReach.Stdio;
  }

  private static Instant usedAt(Place place) {
    return place.connection.map(McpConnection::usedAt).orElse(Instant.EPOCH);
  }

  private static Setback unreachable() {
    return Setback.invalid("Tools of kind mcp are not supported here.");
  }

  @Override
  public void close() {
    List<Place> all;
    synchronized (places) {
      closed = true;
      all = List.copyOf(places.values());
      places.clear();
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      all.forEach(it -> it.connection.ifPresent(c -> threads.execute(c::close)));
    }
    transports.ifPresent(Transports::close);
  }
}
