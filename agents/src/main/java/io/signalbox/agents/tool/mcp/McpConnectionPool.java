package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Maps;
import io.signalbox.agents.tool.auth.OAuthTokenSettings;
import io.signalbox.agents.tool.auth.UserCredentials;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.http.OutboundHttpSettings;
import io.signalbox.agents.tool.mcp.stdio.McpStdioTransport;
import io.signalbox.agents.tool.mcp.wire.McpConnectionLostException;
import io.signalbox.agents.tool.mcp.wire.McpTransport;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.secrets.SecretsSettings;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.outage.NodeClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * This node's bounded pool of connections to MCP servers. Connections are opened on demand, shared,
 * replaced when they break, and closed when idle.
 */
public final class McpConnectionPool implements AutoCloseable {
  private final Optional<McpSettings> settings;
  private final Optional<McpTransports> transports;
  private final McpSessionClient sessions;
  private final Map<McpConnectionKey, Slot> slots = new HashMap<>();
  private final Set<List<String>> changedServers = ConcurrentHashMap.newKeySet();
  private volatile BiConsumer<McpConnectionKey, Map<String, JsonNode>> offerRecorder = (_, _) -> {};
  private boolean closed;

  /** Holds the connection for one key. Only the thread that holds the lock may open it. */
  private static final class Slot {
    final ReentrantLock connectLock = new ReentrantLock();
    Optional<McpConnection> connection = Optional.empty();
    Optional<CallException> failure = Optional.empty();
    Instant failedAt = Instant.MIN;

    /** The tenant and principal whose share the connection uses. Guarded by the map's monitor. */
    Optional<String> holder = Optional.empty();

    /**
     * The number of threads that are about to take the connection. Guarded by the map's monitor.
     */
    int borrowers;

    boolean isFree() {
      return borrowers == 0 && connection.filter(it -> !it.isIdle()).isEmpty();
    }
  }

  private McpConnectionPool(
      Optional<McpSettings> settings,
      Optional<McpTransports> transports,
      McpSessionClient sessions) {
    this.settings = settings;
    this.transports = transports;
    this.sessions = sessions;
  }

  /** Creates a pool with the given settings. */
  public static McpConnectionPool open(
      McpSettings settings,
      SecretsSettings secrets,
      OAuthTokenSettings tokens,
      OutboundHttpSettings web,
      EgressSettings egress,
      McpSessionClient sessions) {
    var transports = new McpTransports(settings, secrets, tokens, web, egress, NodeClock.SOURCE);
    return new McpConnectionPool(Optional.of(settings), Optional.of(transports), sessions);
  }

  /** Creates a pool that rejects every request for a connection. */
  public static McpConnectionPool none() {
    return new McpConnectionPool(Optional.empty(), Optional.empty(), McpSessionClient.none());
  }

  /**
   * Returns the connection for the key and opens it if necessary. The exception states why no
   * connection could be opened.
   */
  McpConnection get(McpConnectionKey requested) throws CallException {
    return get(requested, Optional.empty());
  }

  /**
   * Returns the connection like the other overload, and counts it towards the principal's share.
   */
  McpConnection get(McpConnectionKey requested, Optional<String> principal) throws CallException {
    McpConnectionKey connectionKey = withCurrentSecrets(requested);
    Slot slot = acquireSlot(connectionKey, principal);
    Instant requestedAt = NodeClock.now();
    slot.connectLock.lock();
    try {
      Optional<McpConnection> current = slot.connection.filter(it -> !it.isBroken());
      if (current.isPresent()) {
        return current.get();
      }
      if (slot.failure.isPresent() && slot.failedAt.isAfter(requestedAt)) {
        // A thread that waited during the failed attempt shares its failure and does not retry.
        throw slot.failure.get();
      }
      slot.connection.ifPresent(McpConnection::markBroken);
      slot.connection = Optional.empty();
      McpConnection created = connect(connectionKey);
      slot.connection = Optional.of(created);
      return created;
    } catch (CallException e) {
      slot.failure = Optional.of(e);
      slot.failedAt = NodeClock.now();
      throw e;
    } finally {
      slot.connectLock.unlock();
      synchronized (slots) {
        slot.borrowers--;
      }
    }
  }

  /** Closes idle connections and connections to servers that no longer exist. */
  void evictUnless(Predicate<McpConnectionKey> current) throws CallException {
    Instant idleCutoff = NodeClock.now().minus(settings().idleTimeout());
    synchronized (slots) {
      for (var it : Map.copyOf(slots).entrySet()) {
        McpConnectionKey key = it.getKey();
        boolean isCurrent = current.test(key) && key.equals(withCurrentSecrets(key));
        if (!isCurrent || usedAt(it.getValue()).isBefore(idleCutoff)) {
          evict(key);
        }
      }
    }
  }

  /** Returns whether any connection to the key's server has a request in flight. */
  boolean isServerBusy(McpConnectionKey key) {
    synchronized (slots) {
      return slots.entrySet().stream()
          .filter(it -> it.getKey().reach().equals(key.reach()))
          .anyMatch(it -> it.getValue().connection.filter(c -> !c.isIdle()).isPresent());
    }
  }

  private McpConnectionKey withCurrentSecrets(McpConnectionKey key) {
    return transports.map(it -> it.current(key)).orElse(key);
  }

  boolean isEmpty() {
    synchronized (slots) {
      return slots.isEmpty();
    }
  }

  McpSettings settings() throws CallException {
    return settings.orElseThrow(McpConnectionPool::unsupported);
  }

  /** Returns the masker that removes secrets from a server's responses. */
  SecretMasker masker(String tenant) throws CallException {
    return transports.orElseThrow(McpConnectionPool::unsupported).masker(tenant);
  }

  /** Describes a failure and masks any secrets that the server sent back. */
  String describeMasked(String tenant, CallException failure) {
    try {
      return masker(tenant).mask(failure.detail());
    } catch (CallException unreadable) {
      return unreadable.detail();
    }
  }

  /** Opens a connection outside the pool, which the caller must close. */
  McpConnection connect(McpConnectionKey connectionKey) throws CallException {
    McpSettings limits = settings();
    McpTransport transport =
        transports.orElseThrow(McpConnectionPool::unsupported).create(connectionKey);
    Runnable onChange =
        () -> changedServers.add(List.of(connectionKey.tenant(), connectionKey.server()));
    var relay = new McpClientRelay(connectionKey, sessions, limits.clientTimeout(), onChange);
    try {
      return new McpConnection(limits, connectionKey, transport, relay);
    } catch (RuntimeException e) {
      boolean outputIncluded =
          McpErrorMapper.findCause(e, McpConnectionLostException.class).isPresent();
      String output =
          !outputIncluded && transport instanceof McpStdioTransport it ? it.recentOutput() : "";
      throw McpErrorMapper.connectFailure(connectionKey, e, output);
    }
  }

  /** Returns whether the server has announced a changed list since this method last said so. */
  boolean takeListChange(String tenant, String server) {
    return changedServers.remove(List.of(tenant, server));
  }

  void onUnacceptedOffer(BiConsumer<McpConnectionKey, Map<String, JsonNode>> recorder) {
    offerRecorder = recorder;
  }

  /** Submits an account's items for an administrator's review. It blocks. */
  void reportUnaccepted(McpConnectionKey key, Map<String, JsonNode> items) throws CallException {
    if (key.credential().isPresent()) {
      SecretMasker secrets = masker(key.tenant());
      offerRecorder.accept(key, Map.copyOf(Maps.transformValues(items, secrets::mask)));
    }
  }

  UserCredentials users() throws CallException {
    return transports.orElseThrow(McpConnectionPool::unsupported).users();
  }

  McpOwnerResolver owners() {
    return new McpOwnerResolver(this, sessions);
  }

  /** Returns the keys of all connections, beginning with the one that was used last. */
  List<McpConnectionKey> keysByLastUse() {
    synchronized (slots) {
      return slots.entrySet().stream()
          .map(it -> Map.entry(it.getKey(), usedAt(it.getValue())))
          .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
          .map(Map.Entry::getKey)
          .toList();
    }
  }

  /** Closes a connection unless it is in use. */
  void evict(McpConnectionKey key) {
    synchronized (slots) {
      Slot slot = slots.get(key);
      if (slot != null && slot.isFree()) {
        slots.remove(key);
        slot.connection.ifPresent(McpConnection::markBroken);
      }
    }
  }

  private Slot acquireSlot(McpConnectionKey connectionKey, Optional<String> principal)
      throws CallException {
    List<McpConnection> evicted = new ArrayList<>();
    try {
      synchronized (slots) {
        if (closed) {
          throw CallException.failed("communication", 503, "This node is stopping.")
              .withCode(ErrorCode.UNAVAILABLE);
        }
        boolean isNew = !slots.containsKey(connectionKey);
        Slot slot = slots.computeIfAbsent(connectionKey, _ -> new Slot());
        principal.ifPresent(it -> slot.holder = Optional.of(connectionKey.tenant() + "|" + it));
        evictIdle(connectionKey, evicted);
        if (isNew) {
          makeRoom(connectionKey, evicted);
        }
        slot.borrowers++;
        return slot;
      }
    } finally {
      evicted.forEach(McpConnection::markBroken);
    }
  }

  /** Selects the connections that have been unused for too long. */
  private void evictIdle(McpConnectionKey requested, List<McpConnection> evicted)
      throws CallException {
    Instant idleCutoff = NodeClock.now().minus(settings().idleTimeout());
    for (var it : List.copyOf(slots.entrySet())) {
      if (!it.getKey().equals(requested)
          && it.getValue().isFree()
          && usedAt(it.getValue()).isBefore(idleCutoff)) {
        it.getValue().connection.ifPresent(evicted::add);
        slots.remove(it.getKey());
      }
    }
  }

  /**
   * Selects a connection to close if the new one exceeds a limit, or fails if none may be closed.
   */
  private void makeRoom(McpConnectionKey added, List<McpConnection> evicted) throws CallException {
    if (isProcess(added)) {
      makeRoom(added, McpConnectionPool::isProcess, settings().stdio().maxProcesses(), evicted);
    }
    makeRoom(added, _ -> true, settings().maxConnections(), evicted);
  }

  private void makeRoom(
      McpConnectionKey added,
      Predicate<McpConnectionKey> isCounted,
      int limit,
      List<McpConnection> evicted)
      throws CallException {
    List<McpPoolShares.Use<McpConnectionKey>> uses = new ArrayList<>();
    slots.forEach(
        (key, slot) -> {
          if (isCounted.test(key)) {
            uses.add(new McpPoolShares.Use<>(key, slot.holder, slot.isFree(), usedAt(slot)));
          }
        });
    McpPoolShares<McpConnectionKey> shares = new McpPoolShares<>(uses, limit);
    if (shares.fits(added)) {
      return;
    }
    // A caller's listing can do without a session, but a health check cannot.
    boolean isDispensable = shares.holderOf(added).isEmpty() && !added.owner().user().isEmpty();
    Optional<McpConnectionKey> replaced =
        isDispensable ? shares.findSpare(added) : shares.findReplaceable(added);
    Slot removed = slots.remove(replaced.orElse(added));
    Optional.ofNullable(removed).flatMap(it -> it.connection).ifPresent(evicted::add);
    if (replaced.isEmpty()) {
      String detail = "This node has too many connections to MCP servers. Retry in 2 s.";
      throw CallException.failed("communication", 503, detail, Optional.of(Duration.ofSeconds(2)))
          .withCode(ErrorCode.OVERLOADED);
    }
  }

  private static boolean isProcess(McpConnectionKey connectionKey) {
    return connectionKey.reach() instanceof McpTransportConfig.Stdio;
  }

  private static Instant usedAt(Slot slot) {
    return slot.connection.map(McpConnection::usedAt).orElse(Instant.EPOCH);
  }

  private static CallException unsupported() {
    return CallException.invalid("Tools of kind mcp are not supported here.");
  }

  @Override
  public void close() {
    List<Slot> all;
    synchronized (slots) {
      closed = true;
      all = List.copyOf(slots.values());
      slots.clear();
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      all.forEach(it -> it.connection.ifPresent(c -> threads.execute(c::close)));
    }
    transports.ifPresent(McpTransports::close);
  }

  /**
   * Shares a limited number of connections among principals. No principal holds more than three
   * quarters, and a new connection replaces an unused one of the principal that holds the most. A
   * caller with many sessions therefore displaces only its own. All methods are pure.
   *
   * @param uses all connections, including the new one
   */
  record McpPoolShares<K>(List<Use<K>> uses, int limit) {
    /** A connection. It has no holder while it has only listed what its server offers. */
    record Use<K>(K key, Optional<String> holder, boolean isFree, Instant usedAt) {}

    boolean fits(K added) {
      return uses.size() <= limit && !exceedsShare(holderOf(added));
    }

    /** Returns the connection to close. Another principal never loses one to a larger holder. */
    Optional<K> findReplaceable(K added) {
      Optional<String> holder = holderOf(added);
      Map<Optional<String>, Long> counts =
          uses.stream().collect(Collectors.groupingBy(Use::holder, Collectors.counting()));
      long own = count(holder);
      boolean onlyOwn = exceedsShare(holder);
      // A connection without a holder goes first, and then one of the holder who has the most.
      ToLongFunction<Use<K>> weight =
          it -> it.holder().isEmpty() ? Long.MAX_VALUE : counts.getOrDefault(it.holder(), 0L);
      Predicate<Use<K>> yields = it -> holder.isEmpty() || weight.applyAsLong(it) >= own;
      return uses.stream()
          .filter(it -> it.isFree() && !it.key().equals(added))
          .filter(it -> it.holder().equals(holder) || (!onlyOwn && yields.test(it)))
          .min(Comparator.comparingLong(weight).reversed().thenComparing(Use::usedAt))
          .map(Use::key);
    }

    /** Returns a connection to close in which no caller can have left any state. */
    Optional<K> findSpare(K added) {
      return findReplaceable(added).filter(it -> holderOf(it).isEmpty());
    }

    private boolean exceedsShare(Optional<String> holder) {
      return holder.isPresent() && count(holder) > limit - limit / 4;
    }

    private long count(Optional<String> holder) {
      return uses.stream().filter(it -> it.holder().equals(holder)).count();
    }

    Optional<String> holderOf(K key) {
      return uses.stream().filter(it -> it.key().equals(key)).findFirst().flatMap(Use::holder);
    }
  }
}
