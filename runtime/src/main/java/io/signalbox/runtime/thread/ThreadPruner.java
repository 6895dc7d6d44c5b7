package io.signalbox.runtime.thread;

import io.signalbox.protocol.RunId;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Removes the content of runs within the caller's transaction. Blocks that another run's request
 * also has stay. Each affected thread gets a new generation first, which makes writers wait and
 * invalidates what any node has cached of it.
 */
final class ThreadPruner {
  /** Replaces the request digest of an erased call, which would let a guess be confirmed. */
  static final UUID ERASED = new UUID(0, 0);

  private static final String THREADS =
      """
      select thread from model_request where run = any (?)
      union select thread from model_call where tenant = ? and run = any (?) and thread is not null
      order by 1
      """;
  private static final String ERASE_CALLS =
      """
      update model_call set request = ?, response = null, response_key = null, client_keys = null
      where tenant = ? and run = any (?) and thread is not null
      """;
  private static final String DELETE_CALLS =
      "with gone as (delete from model_call where %%s returning %s) %s"
          .formatted(UsageTotals.CALL_COLUMNS, UsageTotals.addToThreads("gone"));

  /** Finds how many blocks of a segment's chain are needed. It stops early if all of them are. */
  private static final String NEEDED =
      """
      with segment as (
          select id, parent, position, position + 1 + length(digests) / 16 as total
          from model_segment where id = ?),
        requests as not materialized (
          select (array_remove(r.lengths, 0))[array_position(r.heads, s.id)] as blocks
          from model_request r, segment s where r.heads @> array[cast(? as uuid)])
      select parent, position, total, greatest(
        (select max(c.position) from model_segment c where c.parent = s.id),
        coalesce((select blocks from requests where blocks = s.total limit 1),
          (select max(blocks) from requests))) as needed
      from segment s
      """;

  private static final String DELETE_IF_EMPTY =
      """
      with gone as (delete from model_thread t where id = ?
          and not exists (select 1 from model_request r where r.thread = t.id)
          and not exists (select 1 from model_call c where c.thread = t.id and response is not null)
        returning id),
        pseudonyms as (delete from thread_pseudonym where thread in (select id from gone))
      delete from content_key where persistence_id in (select 'thread|' || id from gone)
      """;

  private final Connection connection;
  private final ContentKeyStore keys;

  private record SegmentUse(Optional<UUID> parent, int position, int total, int needed) {}

  ThreadPruner(Connection connection, ContentKeyStore keys) {
    this.connection = connection;
    this.keys = keys;
  }

  /** Removes the requests and responses of runs. Their calls stay in the log. */
  void erase(String tenant, List<String> runs) throws SQLException {
    Sql.forceCustomPlans(connection);
    List<String> qualified = runs.stream().map(it -> new RunId(tenant, it).text()).toList();
    List<ThreadVersion> threads = new ArrayList<>();
    for (UUID id :
        Sql.query(
            connection,
            THREADS,
            row -> row.getObject("thread", UUID.class),
            qualified,
            tenant,
            runs)) {
      ThreadVersion.lock(connection, keys, id, "update").ifPresent(threads::add);
    }
    Sql.update(connection, ERASE_CALLS, ERASED, tenant, runs);
    for (ThreadVersion thread : threads) {
      Sql.update(
          connection,
          "update model_thread set generation = ? where id = ?",
          ThreadLocalRandom.current().nextLong(),
          thread.id());
      prune(
          thread,
          Sql.query(
              connection,
              """
              with gone as (delete from model_request where thread = ? and run = any (?) returning heads)
              select distinct unnest(heads) as head from gone
              """,
              row -> row.getObject("head", UUID.class),
              thread.id(),
              qualified));
      Sql.update(connection, DELETE_IF_EMPTY, thread.id());
    }
  }

  /** Deletes the calls that meet a condition from the log, and keeps their totals by thread. */
  void deleteCalls(String condition, Object... parameters) throws SQLException {
    Sql.update(connection, DELETE_CALLS.formatted(condition), parameters);
  }

  /** Deletes or shortens each segment, and then the parent of each deleted one. */
  private void prune(ThreadVersion thread, List<UUID> heads) throws SQLException {
    SequencedSet<UUID> pending = new LinkedHashSet<>(heads);
    while (!pending.isEmpty()) {
      UUID id = pending.removeFirst();
      for (SegmentUse use : Sql.query(connection, NEEDED, ThreadPruner::readUse, id, id)) {
        if (use.needed() == 0) {
          Sql.update(connection, "delete from model_segment where id = ?", id);
          use.parent().ifPresent(pending::add);
        } else if (use.needed() < use.total()) {
          shorten(thread, id, use.needed() - use.position());
        }
      }
    }
  }

  private static SegmentUse readUse(ResultSet row) throws SQLException {
    return new SegmentUse(
        Optional.ofNullable(row.getObject("parent", UUID.class)),
        row.getInt("position"),
        row.getInt("total"),
        row.getInt("needed"));
  }

  private void shorten(ThreadVersion thread, UUID id, int count) throws SQLException {
    Optional<List<RequestBlock>> blocks =
        new ThreadContentReader(connection, thread).loadSegment(id);
    if (blocks.isPresent()) {
      Sql.update(
          connection,
          "update model_segment set digests = substr(digests, 1, ?), content = ? where id = ?",
          (count - 1) * ThreadDigests.BYTES,
          SegmentCodec.encode(blocks.get().subList(0, count), thread.cipher()),
          id);
    }
  }
}
