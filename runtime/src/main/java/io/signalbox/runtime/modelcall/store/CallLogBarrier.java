package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lets readers wait for the entries of the call log that are committed but not yet applied. */
public final class CallLogBarrier {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  private static final String STAGED =
      """
      select w.id, s.last from call_writer w, lateral (select last from call_stage
        where writer = w.id and last > w.applied order by last desc limit 1) s
      """;

  private CallLogBarrier() {}

  private record Staged(long writer, long last) {}

  /**
   * Waits until the tables show every entry that any node has committed so far. The caller must
   * hold no connection. A long backlog, as after an outage, makes it throw a refusal.
   */
  public static void await(Database database) {
    await(database, _ -> false);
  }

  /** Like {@link #await(Database)}, but ends as soon as the row that the caller needs is there. */
  static void await(Database database, Database.Work<Boolean> isFound) {
    long start = System.nanoTime();
    for (Staged staged :
        database.callOrRefuse(
            it ->
                Sql.query(it, STAGED, row -> new Staged(row.getLong("id"), row.getLong("last"))))) {
      database.flushRequests().release();
      do {
        Duration waited = Duration.ofNanos(System.nanoTime() - start);
        if (waited.compareTo(MAX_WAIT) > 0) {
          throw RefusalException.busy(
                  "The call log is still catching up with recent model calls. Retry later.")
              .withCode(ErrorCode.DATABASE_UNAVAILABLE);
        }
        // An applier that is behind needs the connections more than its readers do.
        Blocking.pause(POLL_INTERVAL.plus(waited.dividedBy(4)));
      } while (database.callOrRefuse(
          it ->
              !isFound.execute(it)
                  && Sql.exists(
                      it,
                      "select 1 from call_writer where id = ? and applied < ?",
                      staged.writer(),
                      staged.last())));
    }
  }

  /** Executes work that must see every call that has been answered so far. */
  public static <T> CompletionStage<T> callAfter(Database database, Database.Work<T> work) {
    return CompletableFuture.runAsync(() -> await(database), database.threads())
        .thenCompose(_ -> database.call(work));
  }

  /** Returns whether all committed calls of a writer have been counted, as ended or as lost. */
  public static boolean isFinished(Connection connection, long writer) throws SQLException {
    String sql =
        STAGED
            + "where w.id = ? union all select writer, 0 from call_open where writer = ? limit 1";
    return !Sql.exists(connection, sql, writer, writer);
  }
}
