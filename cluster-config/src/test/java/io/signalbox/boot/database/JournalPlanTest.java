package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks how PostgreSQL plans the journal's frequent statements. */
class JournalPlanTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();

  private static final String COUNTS =
      """
      select generic_plans, custom_plans, pg_stat_get_numscans('event_journal_live'::regclass) as scans
      from pg_prepared_statements where statement ~ '^[[:space:]]*insert into event_journal_live'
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

  @Test
  void aRecoveryReadsFewPagesWithThePlanOfEmptyTables() throws SQLException {
    try (Connection connection = DATABASE.database().pool().getConnection()) {
      Sql.execute(connection, "vacuum analyze content_key");
      connection.setAutoCommit(false);
      String lookup = Sql.PLAN_ONCE + BatchingSnapshotDao.STATE;
      for (int i = 0; i < 10; i++) {
        Sql.execute(connection, lookup, List.of("run|t|1"));
      }
      Sql.execute(
          connection,
          "insert into content_key (persistence_id, master, wrapped) select 'run|t|' || n, 'm', 'k' from generate_series(1, 10000) n");
      String pages = "select pg_stat_get_xact_blocks_fetched('content_key'::regclass)";
      long before = Sql.single(connection, pages, row -> row.getLong(1));
      List<String> masters =
          Sql.query(connection, lookup, row -> row.getString("master"), List.of("run|t|9999"));
      long after = Sql.single(connection, pages, row -> row.getLong(1));
      connection.rollback();
      assertThat(masters).containsExactly("m");
      assertThat(after - before).isEqualTo(1);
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
          Sql.PLAN_ONCE + BatchingJournalDao.INSERT,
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
