package io.signalbox.bench.scale;

import io.signalbox.bench.kit.Postgres;
import io.signalbox.boot.postgres.Pause;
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
final class Reading {
  // The lag is computed from row numbers, because counting rows would take a processor from the
  // reader.
  private static final String BEHIND =
      """
      select (select ordering from event_journal_live order by xid desc, ordering desc limit 1)
        - ordering from view_offset where name = 'views'\
      """;
  private static final Duration LOOK = Duration.ofMillis(20);
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private final Postgres.Base base;

  Reading(Postgres.Base base) {
    this.base = base;
  }

  /** An action that writes to the journal. */
  interface Writing {
    void run() throws IOException, InterruptedException;
  }

  /** Rows in the journal. */
  long written() throws IOException {
    return base.numbers("select count(*) from event_journal_live")[0];
  }

  /** Returns the number of runs in the list view. */
  long runs() throws IOException {
    return base.numbers("select count(*) from run_view")[0];
  }

  /** Returns the rows per second at which the readers process what the action wrote. */
  double perSecondAfter(Writing writing) throws IOException, InterruptedException {
    try (Connection connection = base.connect();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute("select from view_offset where name = 'views' for update");
      writing.run();
      connection.commit();
      connection.setAutoCommit(true);
      return catchingUp(connection);
    } catch (SQLException e) {
      throw new IOException("the journal's reader could not be timed: " + e.getMessage(), e);
    }
  }

  private static double catchingUp(Connection connection) throws IOException, SQLException {
    long all = behind(connection);
    long begun = System.nanoTime();
    long first = all;
    for (long left = all; left > 0; left = behind(connection)) {
      if (System.nanoTime() - begun > PATIENCE.toNanos()) {
        throw new IOException("the journal's reader does not catch up");
      }
      if (first == all && left < all) { // The reader has started working, so timing starts here.
        first = left;
        begun = System.nanoTime();
      }
      Pause.of(LOOK);
    }
    return first * 1e9 / (System.nanoTime() - begun);
  }

  private static long behind(Connection connection) throws SQLException {
    return Sql.all(connection, BEHIND, row -> row.getLong(1)).getFirst();
  }
}
