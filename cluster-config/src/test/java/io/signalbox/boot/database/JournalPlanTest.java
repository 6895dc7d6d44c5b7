package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks how PostgreSQL plans the insert of a single journal row. */
class JournalPlanTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final String COUNTS =
      """
      select generic_plans, custom_plans, pg_stat_get_numscans('event_journal_live'::regclass) as scans
      from pg_prepared_statements where statement like 'insert into event_journal_live%'
      """;

  private record Counts(long reused, long planned, long tableScans) {}

  @Test
  void theInsertKeepsOnePlanThatUsesTheIndexEvenIfTheJournalWasEmpty() throws SQLException {
    try (Connection connection = DATABASE.database().pool().getConnection()) {
      Sql.execute(connection, "vacuum analyze event_journal_live");
      // The driver prepares a statement on the server at its fifth execution.
      write(connection, 1, 5);
      Counts before = counts(connection);
      write(connection, 6, 25);

      assertThat(counts(connection))
          .isEqualTo(new Counts(before.reused() + 20, 0, before.tableScans()));
      assertThat(Sql.<String>single(connection, "show enable_sort", row -> row.getString(1)))
          .isEqualTo("on");
    }
  }

  private static Counts counts(Connection connection) throws SQLException {
    Sql.execute(connection, "select pg_stat_force_next_flush()");
    return Sql.single(
        connection,
        COUNTS,
        row ->
            new Counts(
                row.getLong("generic_plans"), row.getLong("custom_plans"), row.getLong("scans")));
  }

  private static void write(Connection connection, long first, long last) throws SQLException {
    for (long row = first; row <= last; row++) {
      Sql.execute(
          connection,
          BatchingJournalDao.PLAN_ONCE + BatchingJournalDao.INSERT,
          new String[] {"run|t|r"},
          new Long[] {row},
          new String[] {"writer"},
          new Long[] {0L},
          new String[] {""},
          new Integer[] {7001},
          new String[] {"turn"},
          new byte[][] {{1}},
          new Boolean[] {true});
    }
  }
}
