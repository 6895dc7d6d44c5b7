package io.signalbox.agents.tool.mcp;

import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.Perform;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Remembers the session in which each caller last called a server from this node, so that a write
 * is not sent silently into another one. It is thread-safe.
 */
final class McpSessionTracker {

  private static final int MAX_CALLERS = 50_000;
  private static final Duration MEMORY = Duration.ofDays(7);

  private final ConcurrentMap<Caller, Use> uses = newMap();
  private final ConcurrentMap<Party, Visit> visits = newMap();

  private static <K, V> ConcurrentMap<K, V> newMap() {
    return CacheBuilder.newBuilder()
        .maximumSize(MAX_CALLERS)
        .expireAfterWrite(MEMORY)
        .<K, V>build()
        .asMap();
  }

  /** What a caller does not know yet about its session. */
  enum Change {
    NONE,
    /** The session is a new one, which the next write's result must say. */
    REPLACED,
    /** The server lost a session on which this client or run relies, so a write is refused. */
    LOST
  }

  /** The facts about one session that outlast its connection. */
  static final class Session {
    /** Whether the session can keep state and has served a call. */
    volatile boolean mayHaveState;

    volatile boolean isLost;
  }

  private record Caller(String tenant, String server, McpSessionOwner owner, List<String> user) {

    static Caller of(McpConnectionKey key, Perform call) {
      return new Caller(
          key.tenant(), key.server(), key.owner(), McpSessionOwner.userOf(call.owner()));
    }
  }

  /** The client made its requests before the number {@code toldAt} for an earlier session. */
  private record Use(Session session, RunId run, Change change, long toldAt) {}

  /** A chat or else a run. Unlike this class, it outlasts a restart and can move between nodes. */
  private record Party(String tenant, String server, String name) {
    static Optional<Party> of(McpConnectionKey key, Perform call) {
      return call.earlier()
          .map(it -> it.chat().map(ActionScope::text).orElse(call.run().id()))
          .map(it -> new Party(key.tenant(), key.server(), it));
    }
  }

  /** A party's session. It is new until the party has been told that it replaces another. */
  private record Visit(Session session, boolean isNew) {}

  /**
   * Returns whether the call's chat or run has yet to learn that it has changed sessions.
   *
   * @param hasCalled whether it has called the server before; asked only if this node does not know
   *     it
   */
  boolean isNewTo(McpConnectionKey key, Perform call, Session session, BooleanSupplier hasCalled) {
    Optional<Party> party = Party.of(key, call);
    if (party.isEmpty()) {
      return false;
    }
    Visit first = new Visit(session, !visits.containsKey(party.get()) && hasCalled.getAsBoolean());
    Predicate<Visit> hasLostState =
        last -> last.isNew || (!last.session.equals(session) && last.session.mayHaveState);
    return visits
        .merge(party.get(), first, (last, _) -> new Visit(session, hasLostState.test(last)))
        .isNew();
  }

  /** Notes that the call uses this session, and returns what its caller has yet to learn. */
  Change enter(McpConnectionKey key, Perform call, Session session) {
    Use entered = new Use(session, call.run(), Change.NONE, 0);
    Use use =
        uses.merge(
            Caller.of(key, call),
            entered,
            (last, _) ->
                new Use(session, call.run(), changeSince(last, entered, key, call), last.toldAt));
    return use.change == Change.NONE && numberOf(key, call) < use.toldAt
        ? Change.REPLACED
        : use.change;
  }

  private static Change changeSince(Use last, Use next, McpConnectionKey key, Perform call) {
    boolean isSameCaller =
        key.owner() instanceof McpSessionOwner.OfClient || last.run.equals(next.run);
    Change change = last.change;
    if (!last.session.equals(next.session) && last.session.mayHaveState) {
      change = last.session.isLost || change == Change.LOST ? Change.LOST : Change.REPLACED;
    }
    // Most servers issue session ids without keeping state, so a workflow has to declare it.
    boolean reliesOnState =
        key.owner() instanceof McpSessionOwner.OfRun
            || call.earlier().filter(Perform.EarlierCalls::byWorkflow).isEmpty();
    return change == Change.LOST && !(isSameCaller && reliesOnState) ? Change.REPLACED : change;
  }

  /** Notes what is left to tell after a refusal or a result. */
  void leave(McpConnectionKey key, Perform call, Change remaining) {
    boolean isChanged = remaining != Change.NONE;
    Party.of(key, call)
        .ifPresent(
            party -> visits.computeIfPresent(party, (_, it) -> new Visit(it.session, isChanged)));
    uses.computeIfPresent(
        Caller.of(key, call),
        (_, it) ->
            new Use(it.session, it.run, remaining, Math.max(it.toldAt, numberOf(key, call))));
  }

  /** A client session numbers its requests in order. */
  private static long numberOf(McpConnectionKey key, Perform call) {
    return key.owner() instanceof McpSessionOwner.OfClient it
        ? Long.parseLong(call.run().id().substring(it.session().length() + 1))
        : 0;
  }
}
