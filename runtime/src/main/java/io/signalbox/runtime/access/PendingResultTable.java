package io.signalbox.runtime.access;

import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/** Tracks the runs whose callers were asked to come back for the result. */
final class PendingResultTable {
  private static final String RETENTION = "interval '30 days'";

  private PendingResultTable() {}

  static Reply record(Connection connection, AccessCommand.RecordPendingResult command)
      throws SQLException {
    update(
        connection,
        "insert into owed_answer (tenant, call, run) values (?, ?, ?) on conflict (tenant, call)"
            + " do update set run = excluded.run, since = now()",
        command.tenant(),
        command.call(),
        command.run());
    return new Reply.PendingResult(Optional.of(command.run()));
  }

  static Reply find(Connection connection, AccessCommand.FindPendingResult command)
      throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement("select run from owed_answer where tenant = ? and call = ?")) {
      statement.setString(1, command.tenant());
      statement.setString(2, command.call());
      try (ResultSet row = statement.executeQuery()) {
        return new Reply.PendingResult(
            row.next() ? Optional.of(row.getString(1)) : Optional.empty());
      }
    }
  }

  /** Marks the result as delivered. Only one of several concurrent callers receives the run. */
  static Reply markDelivered(Connection connection, AccessCommand.DeliverPendingResult command)
      throws SQLException {
    int deleted =
        update(
            connection,
            "delete from owed_answer where tenant = ? and run = ?",
            command.tenant(),
            command.run());
    return new Reply.PendingResult(Optional.of(command.run()).filter(_ -> deleted > 0));
  }

  static int deleteExpired(Connection connection) throws SQLException {
    return update(connection, "delete from owed_answer where since < now() - " + RETENTION);
  }

  private static int update(Connection connection, String sql, String... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setString(i + 1, values[i]);
      }
      return statement.executeUpdate();
    }
  }
}
