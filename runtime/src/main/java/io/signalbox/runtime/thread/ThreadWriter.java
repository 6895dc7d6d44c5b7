package io.signalbox.runtime.thread;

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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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

  ThreadWriter(Database database, ContentKeyStore keys) {
    this.database = database;
    this.keys = keys;
    this.batcher =
        new StatementBatcher<>(
            database.pool()::getConnection,
            StatementBatcher.threads("threads", LIMITS.lanes()),
            LIMITS,
            this::execute);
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
}
