package io.signalbox.runtime.run.recording;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.recording.RecordedReply;
import io.signalbox.protocol.recording.RecordedWait;
import io.signalbox.protocol.recording.ReplayAnswer;
import io.signalbox.protocol.recording.ReplayStore;
import io.signalbox.protocol.recording.ReplayedCall;
import io.signalbox.protocol.run.ReplayMatch;
import io.signalbox.protocol.run.ReplayNote;
import io.signalbox.replay.RecordedReplyMatcher;
import io.signalbox.replay.RecordedToolMatcher;
import io.signalbox.replay.RequestFeatures;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps replays in PostgreSQL, each encrypted with a key of its own. A node caches the recordings
 * in use, and checks at every call that they have not been erased.
 */
public final class PostgresReplayStore implements ReplayStore {
  private static final long CACHE_BYTES = 32 << 20;

  private final Database database;
  private final ContentKeyStore keys;
  private final Cache<List<Object>, Loaded> cache =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(CACHE_BYTES)
          .expireAfterAccess(Duration.ofMinutes(1))
          .<List<Object>, Loaded>weigher((_, it) -> it.bytes)
          .build();

  private record Loaded(
      Replay replay,
      RecordedToolMatcher calls,
      RecordedReplyMatcher replies,
      Map<Integer, RecordedWait> waits,
      AtomicReference<@Nullable ReplayClaims> claims,
      int bytes) {

    /** A read can be repeated, but only the first call waits. */
    Optional<ReplayAnswer> answer(ReplayedCall call, Set<Integer> used) {
      var answer = calls.answer(call, used);
      return answer.map(
          it -> {
            var unused = it.step().filter(step -> !used.contains(step));
            return unused.map(waits::get).map(it::after).orElse(it);
          });
    }
  }

  public PostgresReplayStore(Database database, ContentKeyStore keys) {
    this.database = database;
    this.keys = keys;
  }

  @Override
  public boolean create(String tenant, Replay replay) {
    RunId id = new RunId(tenant, replay.runs().getFirst());
    return database.callOrRefuse(it -> new ReplayTable(it).insert(keys, id, replay));
  }

  @Override
  public void discard(RunId id) {
    var _ =
        database.callOrRefuse(
            it -> {
              new ReplayTable(it).delete(id);
              return true;
            });
  }

  @Override
  public boolean exists(RunId id) {
    return database.callOrRefuse(it -> new ReplayTable(it).exists(id));
  }

  @Override
  public Optional<Replay> find(RunId id) {
    return database.callOrRefuse(
        connection -> {
          ReplayTable table = new ReplayTable(connection);
          Optional<ReplayTable.Row> row = table.lock(id);
          return row.isEmpty() ? Optional.empty() : Optional.of(load(table, id, row.get()).replay);
        });
  }

  private Loaded load(ReplayTable table, RunId id, ReplayTable.Row row) throws SQLException {
    List<Object> key = List.of(id, row.storedAt());
    Loaded loaded = cache.getIfPresent(key);
    if (loaded == null) {
      byte[] content = table.content(keys, id);
      Replay replay = Sql.parseJson(new String(content, StandardCharsets.UTF_8), Replay.class);
      var tools = new RecordedToolMatcher(replay.recording(), replay.options());
      var replies = new RecordedReplyMatcher(replay.recording());
      var waits = replay.waitsByStep();
      loaded = new Loaded(replay, tools, replies, waits, new AtomicReference<>(), content.length);
      cache.put(key, loaded);
    }
    return loaded;
  }

  /** Matches a call against the steps that the other calls have left, and notes its own step. */
  private <T> Optional<T> claim(
      RunId id,
      String key,
      BiFunction<Loaded, Set<Integer>, Optional<T>> match,
      Function<T, Optional<Integer>> stepOf) {
    return database.callOrRefuse(
        connection -> {
          ReplayTable table = new ReplayTable(connection);
          ReplayTable.Row row = table.lock(id).orElseThrow(PostgresReplayStore::erased);
          Loaded loaded = load(table, id, row);
          // The copy is taken out while it is in use, so that no two threads ever share it.
          ReplayClaims claims = loaded.claims.getAndSet(null);
          if (claims == null || !claims.version().equals(row.version())) {
            claims = ReplayClaims.read(table, id, row.version());
          }
          Optional<T> found = match.apply(loaded, claims.usedByOthers(key));
          loaded.claims.set(claims.add(table, id, key, found.flatMap(stepOf)));
          return found;
        });
  }

  private static RefusalException erased() {
    return RefusalException.invalid("The recording of this replay was erased.")
        .withCode(ErrorCode.CONTENT_ERASED);
  }

  @Override
  public Optional<ReplayAnswer> answerCall(RunId replay, String key, ReplayedCall call) {
    try {
      return claim(replay, key, (it, used) -> it.answer(call, used), ReplayAnswer::step);
    } catch (RefusalException e) {
      if (e.refusal() instanceof Refusal.TooBusy) {
        throw e;
      }
      var failure =
          RecordedToolMatcher.notRecorded(e.refusal().detail()).withCode(ErrorCode.CONTENT_ERASED);
      var note = new ReplayNote(ReplayMatch.MISSING, Optional.empty(), Optional.empty());
      return Optional.of(new ReplayAnswer(Optional.empty(), failure, note));
    }
  }

  @Override
  public Map<String, RecordedWait> findWaits(RunId replay) {
    return database.callOrRefuse(
        connection -> {
          var table = new ReplayTable(connection);
          ReplayTable.Row row = table.lock(replay).orElseThrow(PostgresReplayStore::erased);
          Map<Integer, RecordedWait> waits = load(table, replay, row).waits;
          Map<String, RecordedWait> found = new HashMap<>();
          var claims = table.claims(replay);
          claims.forEach(
              (key, step) ->
                  Optional.ofNullable(waits.get(step))
                      .ifPresent(it -> found.put(subjectOf(replay.tenant(), key), it)));
          return found;
        });
  }

  /** The key of a tool call consists of its run's id and its own. */
  private static String subjectOf(String tenant, String key) {
    int dash = key.lastIndexOf('-');
    return SessionWait.subjectOf(
        new RunId(tenant, key.substring(0, dash)), Long.parseLong(key.substring(dash + 1)));
  }

  @Override
  public Optional<RecordedReply> findReply(RunId replay, String key, ClientRequest request) {
    RequestFeatures features = RequestFeatures.of(request.api(), request.body().tree());
    return claimReply(replay, key, (it, used) -> it.find(features, used));
  }

  @Override
  public Optional<RecordedReply> findAgentReply(
      RunId replay, String key, String agent, String message, int call) {
    return claimReply(replay, key, (it, used) -> it.findForAgent(agent, message, call, used));
  }

  @Override
  public Optional<RecordedReply> findAgentSummary(
      RunId replay, String key, String agent, String message) {
    return claimReply(replay, key, (it, used) -> it.findSummary(agent, message, used));
  }

  private Optional<RecordedReply> claimReply(
      RunId replay,
      String key,
      BiFunction<RecordedReplyMatcher, Set<Integer>, Optional<RecordedReply>> match) {
    return claim(
        replay, key, (it, used) -> match.apply(it.replies, used), it -> Optional.of(it.index()));
  }

  /**
   * A node's copy of the steps that a replay's calls have used. It is read again only after another
   * node has added a claim or a transaction has failed, so a call's cost does not grow with the
   * job.
   *
   * @param version the version of the replay's row to which the copy belongs
   */
  private record ReplayClaims(
      String version, Map<String, Integer> byCall, Multiset<Integer> steps) {
    static ReplayClaims read(ReplayTable table, RunId id, String version) throws SQLException {
      Map<String, Integer> byCall = new HashMap<>(table.claims(id));
      return new ReplayClaims(version, byCall, HashMultiset.create(byCall.values()));
    }

    /** Returns the used steps as this call found them when it was first answered. */
    Set<Integer> usedByOthers(String call) {
      Integer own = byCall.get(call);
      if (own == null) {
        return steps.elementSet();
      }
      Multiset<Integer> others = HashMultiset.create(steps);
      others.setCount(own, 0);
      return others.elementSet();
    }

    /** Adds the claim of a new call, and returns the copy that replaces this one. */
    ReplayClaims add(ReplayTable table, RunId id, String call, Optional<Integer> step)
        throws SQLException {
      if (step.isEmpty() || byCall.containsKey(call)) {
        return this;
      }
      String next = table.claim(id, call, step.get());
      byCall.put(call, step.get());
      steps.add(step.get());
      return new ReplayClaims(next, byCall, steps);
    }
  }
}
