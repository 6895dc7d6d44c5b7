package io.signalbox.runtime.recording;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.recording.RecordedReply;
import io.signalbox.protocol.recording.RecordedReplyMatcher;
import io.signalbox.protocol.recording.RecordedToolMatcher;
import io.signalbox.protocol.recording.ReplayStore;
import io.signalbox.protocol.recording.ReplayedCall;
import io.signalbox.protocol.recording.RequestFeatures;
import io.signalbox.protocol.run.ReplayMatch;
import io.signalbox.protocol.run.ReplayNote;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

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
      Replay replay, RecordedToolMatcher calls, RecordedReplyMatcher replies, int bytes) {}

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
    return database.callOrRefuse(it -> lock(new ReplayTable(it), id).map(Loaded::replay));
  }

  private Optional<Loaded> lock(ReplayTable table, RunId id) throws SQLException {
    Optional<String> storedAt = table.lock(id);
    if (storedAt.isEmpty()) {
      return Optional.empty();
    }
    List<Object> key = List.of(id, storedAt.get());
    Loaded loaded = cache.getIfPresent(key);
    if (loaded == null) {
      byte[] content = table.content(keys, id);
      Replay replay = Sql.parseJson(new String(content, StandardCharsets.UTF_8), Replay.class);
      loaded =
          new Loaded(
              replay,
              new RecordedToolMatcher(replay.recording(), replay.options().standIns()),
              new RecordedReplyMatcher(replay.recording()),
              content.length);
      cache.put(key, loaded);
    }
    return Optional.of(loaded);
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
          Loaded loaded = lock(table, id).orElseThrow(PostgresReplayStore::erased);
          Map<String, Integer> claims = table.claims(id);
          Set<Integer> used = new HashSet<>(claims.values());
          Optional.ofNullable(claims.get(key)).ifPresent(used::remove);
          Optional<T> found = match.apply(loaded, used);
          Optional<Integer> step = found.flatMap(stepOf);
          if (step.isPresent()) {
            table.claim(id, key, step.get());
          }
          return found;
        });
  }

  private static RefusalException erased() {
    return RefusalException.invalid("The recording of this replay was erased.")
        .withCode(ErrorCode.CONTENT_ERASED);
  }

  @Override
  public Optional<RecordedToolMatcher.Answer> answerCall(
      RunId replay, String key, ReplayedCall call) {
    try {
      return claim(
          replay, key, (it, used) -> it.calls.answer(call, used), RecordedToolMatcher.Answer::step);
    } catch (RefusalException e) {
      if (e.refusal() instanceof Refusal.TooBusy) {
        throw e;
      }
      return Optional.of(
          new RecordedToolMatcher.Answer(
              Optional.empty(),
              RecordedToolMatcher.notRecorded(e.refusal().detail())
                  .withCode(ErrorCode.CONTENT_ERASED),
              new ReplayNote(ReplayMatch.MISSING, Optional.empty(), Optional.empty())));
    }
  }

  @Override
  public Optional<RecordedReply> findReply(RunId replay, String key, RequestFeatures request) {
    return claimReply(replay, key, (it, used) -> it.find(request, used));
  }

  @Override
  public Optional<RecordedReply> findAgentReply(
      RunId replay, String key, String agent, String message) {
    return claimReply(replay, key, (it, used) -> it.findForAgent(agent, message, used));
  }

  private Optional<RecordedReply> claimReply(
      RunId replay,
      String key,
      BiFunction<RecordedReplyMatcher, Set<Integer>, Optional<RecordedReply>> match) {
    return claim(
        replay, key, (it, used) -> match.apply(it.replies, used), it -> Optional.of(it.index()));
  }
}
