package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** Writes logged calls to {@code model_call} and the usage totals, in the caller's transaction. */
public record LoggedCallRows(PostgresThreadStore threads, ContentKeyStore keys) {
  /** These shards are apart from those of runs, so that no call waits for the transaction. */
  private static final int SHARD = ThreadLocalRandom.current().nextInt(64, 128);

  private static final String INSERT = ThreadWriter.PLAN_WITH_INDEXES + CallInsert.sql(SHARD);

  private static final String WITHDRAW =
      """
      with gone as (delete from model_call where (tenant, run) = (select tenant, run from model_call
          where tenant = ? and run = ? and log_secret is not null for update)
        and log_chain is not null returning %s) %s
      """
          .formatted(UsageTotals.CALL_COLUMNS, UsageTotals.subtractInShard("gone", SHARD));

  /**
   * The place of a call's entry in the log.
   *
   * @param secret a part of the entry's key, which erasure destroys
   */
  public record Position(long chain, int row, UUID secret, Listing listing) {}

  /**
   * The columns by which a call is listed as a run.
   *
   * @param isAudited whether the call's end has audit entries, which are deleted with the call
   */
  public record Listing(
      Instant startedAt, Instant endedAt, RunStatus status, String target, boolean isAudited) {}

  /** The attempts of one call, the last of which has the response. */
  public record Call(
      List<ModelCallRecord> attempts, Optional<ThreadStore.Response> response, Position position) {}

  /** Adds calls whose requests have been stored. */
  public void insert(Connection connection, List<Call> calls) throws SQLException {
    // The second round locks each thread first, so the statement rejects nothing.
    var _ = insert(connection, insert(connection, calls, true), false);
  }

  /** Returns the calls whose threads have changed since they were cached. */
  private List<Call> insert(Connection connection, List<Call> calls, boolean useCache)
      throws SQLException {
    if (calls.isEmpty()) {
      return calls;
    }
    CallInsert insert = new CallInsert();
    Map<Integer, Call> rejected = new HashMap<>();
    for (Call call : calls) {
      var rows =
          new ThreadWrite.CallRows(
              call.attempts(), call.response(), encode(connection, call, useCache));
      insert.add(rejected.size(), rows, Optional.of(call.position()));
      rejected.put(rejected.size(), call);
    }
    Sql.forEach(
        connection, INSERT, row -> rejected.remove(row.getInt("n")), insert.parameters().toArray());
    return List.copyOf(rejected.values());
  }

  private Optional<ThreadWrite.EncodedBody> encode(
      Connection connection, Call call, boolean useCache) throws SQLException {
    Optional<byte[]> body = call.response().flatMap(ThreadStore.Response::body);
    Optional<UUID> id =
        call.attempts().getLast().request().flatMap(it -> ThreadDigests.parse(it.thread()));
    if (body.isEmpty() || id.isEmpty()) {
      return Optional.empty();
    }
    Optional<ThreadVersion> thread = threads.cache().find(id.get()).filter(_ -> useCache);
    if (thread.isEmpty()) {
      thread =
          UnreadableRows.read(
                  "content_key",
                  ThreadVersion.keyId(id.get()),
                  () -> ThreadVersion.lock(connection, keys, id.get(), "share"))
              .flatMap(it -> it);
    }
    return thread.map(
        it ->
            new ThreadWrite.EncodedBody(
                it, SegmentCodec.encodeCompact(List.of(RequestBlock.of(body.get())), it.cipher())));
  }

  /** Takes a call out of the list and the totals. Returns false if it was erased or deleted. */
  public static boolean withdraw(Connection connection, RunId run) throws SQLException {
    return Sql.update(connection, WITHDRAW, run.tenant(), run.id()) > 0;
  }

  /** Returns those of the calls whose requests are stored. */
  public static Set<RunId> findStored(Connection connection, List<RunId> runs) throws SQLException {
    Sql.forceCustomPlans(connection);
    String sql = "select run from model_request where run = any (?)";
    var ids = Sql.column(runs, RunId::text);
    return Set.copyOf(Sql.query(connection, sql, row -> RunId.parse(row.getString("run")), ids));
  }
}
