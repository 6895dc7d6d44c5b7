package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads a run's journal directly from the database. */
final class JournalChainReader {
  private JournalChainReader() {}

  /** Each row of this run carries the hash of the row before it. */
  static void isWhole(TestDatabase database, String run) throws SQLException {
    try (Connection connection = open(database)) {
      assertThat(EntityChainCheck.check(rows(connection, run), Optional.empty()))
          .as("the journal of run " + run)
          .isInstanceOf(EntityChainCheck.Result.Intact.class);
    }
  }

  static Connection open(TestDatabase database) throws SQLException {
    return DriverManager.getConnection(database.url(), database.user(), database.password());
  }

  private static List<EntityChainCheck.Row> rows(Connection connection, String run)
      throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select sequence_number, event_payload from event_journal"
                + " where persistence_id = ? order by sequence_number")) {
      statement.setString(1, "run|default|" + run);
      List<EntityChainCheck.Row> rows = new ArrayList<>();
      try (ResultSet found = statement.executeQuery()) {
        while (found.next()) {
          rows.add(new EntityChainCheck.Row(found.getLong(1), found.getBytes(2)));
        }
      }
      assertThat(rows).as("rows of run " + run).isNotEmpty();
      return rows;
    }
  }
}
