package io.signalbox.runtime.modelcall.log;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Limits how long the position and the lost calls of a stopped writer are kept. They make sure that
 * the calls in its spool count once, so they outlive every spool that can still be imported.
 */
public final class StoppedWriters {
  static final Duration MAX_SPOOL_AGE = Duration.ofDays(30);

  /** The age counts from the latest heartbeat, because a whole machine may have been suspended. */
  private static final String PRUNE =
      """
      with gone as (delete from call_writer
        where seen_at < (select max(seen_at) from call_writer) - 2 * cast(? as interval)
          and id not in (select writer from call_stage union select writer from call_open)
        returning id)
      delete from call_lost where writer in (select id from gone)
      """;

  private StoppedWriters() {}

  /** Forgets the writers that stopped long ago, and returns the number of their lost calls. */
  public static int prune(Connection connection) throws SQLException {
    return Sql.update(connection, PRUNE, MAX_SPOOL_AGE.toString());
  }
}
