package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.thread.ModelCallIds;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Adds the attempts that were lost with their node to the call log and to the usage totals. */
public final class LostCallLog {
  /**
   * The views have a shard of the totals to themselves, so that no model call waits for their
   * transaction.
   */
  private static final String INSERT = CallInsert.sql(-2);

  /** The entry of a loss and that of the real end can be written at the same time. */
  private static final String LOCK = "select pg_advisory_xact_lock(hashtextextended(?, 598))";

  /** Selects the real entries of the attempt {@code lost}, whose ids have its mark. */
  private static final String REAL_ENTRY =
      """
      select true from model_call ended
      where ended.tenant = lost.tenant and ended.run = lost.run and ended.status <> %1$d
        and right(ended.id, %2$d) = right(lost.id, %2$d)
      """
          .formatted(ModelCallRecord.LOST_STATUS, ModelCallIds.MARK_LENGTH);

  private static final String LOGGED_WITH_MARK =
      """
      select true from (values (cast(? as text), cast(? as text), cast(? as text)))
        lost (tenant, run, id)
      where exists (%s)
      """
          .formatted(REAL_ENTRY);

  /** An agent's call, or one that release 0.4 logged, is recognized by its time and its request. */
  private static final String LOGGED_IN_TIME =
      """
      select true from model_call
      where tenant = ? and run = ? and started_at between ? and ? and status <> %d
        and (request = cast(? as uuid) or (agent = ? and status = 499))
      limit 1
      """
          .formatted(ModelCallRecord.LOST_STATUS);

  /** It has a shard of its own, because the views may hold theirs while they wait for the lock. */
  private static final String WITHDRAW =
      """
      with lost as (select id, tenant, run
          from model_call where tenant || '' = ? and run = ? and status = %d and latency_ms > 0
            and log_chain is null),
        gone as (delete from model_call
          where (id, tenant) in (select id, tenant from lost where exists (%s)) returning %s)
      %s
      """
          .formatted(
              ModelCallRecord.LOST_STATUS,
              REAL_ENTRY,
              UsageTotals.CALL_COLUMNS,
              UsageTotals.subtractInShard("gone", -3));

  private LostCallLog() {}

  /**
   * Adds the attempt in the caller's transaction, unless its node logged it before it stopped.
   *
   * @param noticedAt the time at which the loss was journalled, which precedes any repetition
   * @param executionKey the key whose mark the ids of the attempt's real entries have
   */
  public static void add(
      Connection connection, ModelCallRecord call, Instant noticedAt, String executionKey)
      throws SQLException {
    ModelCallRecord.Origin origin = call.origin();
    Sql.execute(connection, LOCK, origin.run());
    String marked = ModelCallIds.mark(call.id(), executionKey);
    if (Sql.exists(connection, LOGGED_WITH_MARK, origin.tenant(), origin.run(), marked)) {
      return;
    }
    boolean isCancelled = call.result().latency().isPositive();
    if (!isCancelled
        && Sql.exists(
            connection,
            LOGGED_IN_TIME,
            origin.tenant(),
            origin.run(),
            call.result().startedAt(),
            noticedAt,
            call.request().flatMap(it -> ThreadDigests.parse(it.digest())),
            origin.agent())) {
      return;
    }
    CallInsert insert = new CallInsert();
    var rows = new ThreadWrite.CallRows(List.of(call), Optional.empty(), Optional.empty());
    insert.add(0, rows, Optional.empty());
    Sql.execute(connection, INSERT, insert.parameters().toArray());
  }

  /** Loads the request of a lost call, unless its content was not kept or has been erased. */
  public static Optional<JsonNode> loadRequest(
      Connection connection, ContentKeyStore keys, StoredRequest request) throws SQLException {
    Optional<UUID> thread = ThreadDigests.parse(request.thread());
    Optional<UUID> digest = ThreadDigests.parse(request.digest());
    if (thread.isEmpty() || digest.isEmpty()) {
      return Optional.empty();
    }
    Optional<ThreadContentReader> reader = ThreadContentReader.open(connection, keys, thread.get());
    return reader.isEmpty()
        ? Optional.empty()
        : reader.get().loadRequest(digest.get()).map(it -> it.body().tree());
  }

  /**
   * Removes the entries of a run's cancelled attempts whose real entries have been committed. Only
   * such an entry has a latency, which is the time until its cancellation, and a marked id.
   */
  static int withdrawEnded(Connection connection, String tenant, String run) throws SQLException {
    Sql.execute(connection, LOCK, run);
    return Sql.update(connection, WITHDRAW, tenant, run);
  }
}
