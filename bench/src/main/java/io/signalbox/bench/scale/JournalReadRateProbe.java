package io.signalbox.bench.scale;

import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/**
 * Measures how fast the journal is read. The readers are blocked with their own lock while runs are
 * written, and are then timed while they catch up.
 */
final class JournalReadRateProbe {
  // The lag is computed from row numbers, because counting rows would take a processor from the
  // reader.
  private static final String LAG_QUERY =
      """
      select (select ordering from event_journal_live order by xid desc, ordering desc limit 1)
        - ordering from view_offset where name = 'views'\
      """;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final BenchPostgres.DatabaseHandle database;

  JournalReadRateProbe(BenchPostgres.DatabaseHandle database) {
    this.database = database;
  }

  /** An action that writes to the journal. */
  interface JournalWriter {
    void run() throws IOException, InterruptedException;
  }

  /** Rows in the journal. */
  long rowCount() throws IOException {
    return database.queryLongs("select count(*) from event_journal_live")[0];
  }

  /** Returns the number of runs in the list view. */
  long runCount() throws IOException {
    return database.queryLongs("select count(*) from run_view")[0];
  }

  /** Returns the rows per second at which the readers process what the action wrote. */
  double perSecondAfter(JournalWriter writer) throws IOException, InterruptedException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute("select from view_offset where name = 'views' for update");
      writer.run();
      connection.commit();
      connection.setAutoCommit(true);
      return measureCatchUp(connection);
    } catch (SQLException e) {
      throw new IOException("the journal's reader could not be timed: " + e.getMessage(), e);
    }
  }

  private static double measureCatchUp(Connection connection) throws IOException, SQLException {
    long initialLag = lag(connection);
    long startedAt = System.nanoTime();
    long first = initialLag;
    for (long remaining = initialLag; remaining > 0; remaining = lag(connection)) {
      if (System.nanoTime() - startedAt > TIMEOUT.toNanos()) {
        throw new IOException("the journal's reader does not catch up");
      }
      if (first == initialLag && remaining < initialLag) {
        // The reader has started working, so timing starts here.
        first = remaining;
        startedAt = System.nanoTime();
      }
      RetryPause.of(POLL_INTERVAL);
    }
    return first * 1e9 / (System.nanoTime() - startedAt);
  }

  private static long lag(Connection connection) throws SQLException {
    return Sql.query(connection, LAG_QUERY, row -> row.getLong(1)).getFirst();
  }
}
