package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.StatementBatcher;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Commits all waiting writes in one round trip and one transaction (group commit). A large write
 * uses a connection of its own, so that small ones do not wait for it.
 */
final class ThreadWriter {
  private static final StatementBatcher.Limits LIMITS = new StatementBatcher.Limits(1, 128, 20_000);
  private static final int LARGE_BYTES = 256 << 10;
  private static final long MAX_WAITING_BYTES = Runtime.getRuntime().maxMemory() / 4;

  /** A unique violation and a deadlock both mean that another node wrote the same rows. */
  private static final Set<String> RACE_STATES = Set.of("23505", "40P01");

  /**
   * Each statement is planned once, and its plan must stay good while the tables grow. This query
   * returns an {@code n}, as the inserts do, but one that matches no write.
   */
  static final String PLAN_WITH_INDEXES =
      "select -1 as n, set_config('enable_seqscan', 'off', true),"
          + " set_config('plan_cache_mode', 'force_generic_plan', true);";

  private static final String REQUESTS = PLAN_WITH_INDEXES + RequestInsert.SQL;
  private static final String CALLS = PLAN_WITH_INDEXES + CallInsert.SQL;
  private static final String BOTH = REQUESTS + ";" + CallInsert.SQL;

  private final Database database;
  private final ContentKeyStore keys;
  private final StatementBatcher<ThreadWrite, Boolean> batcher;
  private final AtomicLong waitingBytes = new AtomicLong();

  ThreadWriter(Database database, ContentKeyStore keys, Executor callers) {
    this.database = database;
    this.keys = keys;
    var threads =
        StatementBatcher.viaQueueOf(callers, StatementBatcher.threads("threads", LIMITS.lanes()));
    this.batcher =
        new StatementBatcher<>(database.pool()::getConnection, threads, LIMITS, this::execute);
  }

  /** Returns true after the commit, or false if the write was based on an outdated view. */
  CompletionStage<Boolean> submit(ThreadWrite write) {
    long bytes = write.bytes();
    if (waitingBytes.addAndGet(bytes) > MAX_WAITING_BYTES) {
      waitingBytes.addAndGet(-bytes);
      return CompletableFuture.failedStage(
          new RejectedExecutionException(
              "More than " + MAX_WAITING_BYTES + " bytes are waiting for the database."));
    }
    CompletionStage<Boolean> accepted =
        bytes < LARGE_BYTES
            ? batcher.submit(write)
            : database.call(connection -> execute(connection, List.of(write)).getFirst());
    return accepted.whenComplete((_, _) -> waitingBytes.addAndGet(-bytes));
  }

  private List<Boolean> execute(Connection connection, List<ThreadWrite> writes)
      throws SQLException {
    RequestInsert requests = new RequestInsert(keys);
    CallInsert calls = new CallInsert();
    for (int i = 0; i < writes.size(); i++) {
      switch (writes.get(i)) {
        case ThreadWrite.RequestRows rows -> requests.add(i, rows);
        case ThreadWrite.CallRows rows -> calls.add(i, rows, Optional.empty());
      }
    }
    Set<Integer> accepted = new HashSet<>();
    String sql = requests.isEmpty() ? CALLS : calls.isEmpty() ? REQUESTS : BOTH;
    Stream<Object> parameters =
        Stream.concat(
            requests.isEmpty() ? Stream.empty() : requests.parameters(),
            calls.isEmpty() ? Stream.empty() : calls.parameters());
    try {
      Sql.forEach(connection, sql, row -> accepted.add(row.getInt("n")), parameters.toArray());
    } catch (SQLException e) {
      if (!RACE_STATES.contains(String.valueOf(e.getSQLState()))) {
        throw e;
      }
      if (!connection.getAutoCommit()) {
        connection.rollback();
      }
    }
    return IntStream.range(0, writes.size()).mapToObj(accepted::contains).toList();
  }

  /**
   * The statement that stores requests. It rejects a request whose writer had an outdated view: the
   * thread has lost content or already exists, or a new segment is already stored.
   */
  private static final class RequestInsert {
    private static final ColumnArrays.Layout REQUESTS =
        ColumnArrays.Layout.of(
            """
            n integer, thread uuid, generation bigint, is_new boolean, tenant text, caller text,
            team text, end_user text, name text, master text, wrapped bytea, digest uuid, kept boolean, run text,
            arrived_at timestamptz, lengths integer[], heads uuid[], content bytea, added uuid[]
            """);
    private static final ColumnArrays.Layout SEGMENTS =
        ColumnArrays.Layout.of(
            "n integer, id uuid, parent uuid, position integer, digests bytea, content bytea");

    /**
     * The shared lock keeps a removal from starting before this transaction has ended. A thread
     * takes the time of an earlier request that is stored late, unless that would mean waiting for
     * another writer.
     */
    static final String SQL =
        """
        with accepted as materialized (
            select * from (%s) r
            where case when r.is_new then (select true from model_thread t where t.id = r.thread) is null
                else (select true from model_thread t
                  where t.id = r.thread and t.generation = r.generation for share skip locked) end
              and (select true from model_segment s where s.id = any (r.added) limit 1) is null),
          threads as (insert into model_thread (id, generation, tenant, caller, team, end_user, name, created_at)
            select thread, generation, tenant, caller, team, end_user, name, arrived_at from accepted where is_new),
          backdated as (update model_thread t
            set created_at = (select min(arrived_at) from accepted where thread = t.id)
            where t.id = any (array(select (select id from model_thread
                where id = r.thread and created_at > r.arrived_at for no key update skip locked)
              from accepted r where not is_new))),
          keys as (insert into content_key (persistence_id, master, wrapped)
            select 'thread|' || thread, master, wrapped from accepted where wrapped is not null
            on conflict (persistence_id) do update
            set master = excluded.master, wrapped = excluded.wrapped, erased_at = null),
          segments as (insert into model_segment (id, parent, position, digests, content)
            select id, parent, position, digests, content from (%s) s
            where s.n = any (array(select n from accepted))),
          requests as (insert into model_request (thread, digest, kept, run, lengths, heads, content)
            select thread, digest, kept, run, lengths, heads, content from accepted)
        select n from accepted
        """
            .formatted(REQUESTS.query(), SEGMENTS.query());

    private final ContentKeyStore keys;
    private final ColumnArrays requests = new ColumnArrays(REQUESTS);
    private final ColumnArrays segments = new ColumnArrays(SEGMENTS);
    private final Set<UUID> created = new HashSet<>();

    RequestInsert(ContentKeyStore keys) {
      this.keys = keys;
    }

    /** Adds a request, unless an earlier one in this statement creates one of the same rows. */
    void add(int number, ThreadWrite.RequestRows rows) {
      ThreadVersion thread = rows.thread();
      List<UUID> added = rows.segments().stream().map(ThreadWrite.NewSegment::id).toList();
      if (added.stream().anyMatch(created::contains)
          || (rows.isNew() && !created.add(thread.id()))) {
        return;
      }
      created.addAll(added);
      Optional<ContentCipher> newKey = thread.cipher().filter(_ -> rows.isNew());
      requests.add(
          number,
          thread.id(),
          thread.generation(),
          rows.isNew(),
          rows.identity().tenant(),
          rows.identity().owner().principal(),
          CallOwnerColumns.storedTeam(rows.identity().owner()),
          rows.identity().owner().endUser(),
          rows.identity().name(),
          newKey.map(_ -> keys.currentMasterId()),
          newKey.map(keys::wrap),
          rows.request().digest(),
          rows.request().kept(),
          rows.arrival().run().text(),
          rows.arrival().at(),
          rows.request().lengthsLiteral(),
          rows.request().headsLiteral(),
          rows.request().inline(),
          ColumnArrays.literal(added.stream()));
      for (ThreadWrite.NewSegment it : rows.segments()) {
        segments.add(number, it.id(), it.parent(), it.position(), it.digests(), it.content());
      }
    }

    boolean isEmpty() {
      return requests.isEmpty();
    }

    Stream<Object> parameters() {
      return Stream.concat(requests.parameters(), segments.parameters());
    }
  }
}
