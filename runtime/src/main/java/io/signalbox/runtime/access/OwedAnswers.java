package io.signalbox.runtime.access;

import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/** Tracks the runs whose callers were asked to come back for the result. */
final class OwedAnswers {
  private static final String KEPT = "interval '30 days'";

  private OwedAnswers() {}

  static Reply owe(Connection c, AccessCommand.Owe it) throws SQLException {
    change(
        c,
        "insert into owed_answer (tenant, call, run) values (?, ?, ?) on conflict (tenant, call)"
            + " do update set run = excluded.run, since = now()",
        it.tenant(),
        it.call(),
        it.run());
    return new Reply.Owed(Optional.of(it.run()));
  }

  static Reply find(Connection c, AccessCommand.FindOwed it) throws SQLException {
    try (PreparedStatement s =
        c.prepareStatement("select run from owed_answer where tenant = ? and call = ?")) {
      s.setString(1, it.tenant());
      s.setString(2, it.call());
      try (ResultSet row = s.executeQuery()) {
        return new Reply.Owed(row.next() ? Optional.of(row.getString(1)) : Optional.empty());
      }
    }
  }

  /** Marks the result as delivered. Only one of several concurrent callers receives the run. */
  static Reply pay(Connection c, AccessCommand.PayOwed it) throws SQLException {
    int paid =
        change(c, "delete from owed_answer where tenant = ? and run = ?", it.tenant(), it.run());
    return new Reply.Owed(Optional.of(it.run()).filter(_ -> paid > 0));
  }

  static int forget(Connection c) throws SQLException {
    return change(c, "delete from owed_answer where since < now() - " + KEPT);
  }

  private static int change(Connection c, String sql, String... values) throws SQLException {
    try (PreparedStatement s = c.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        s.setString(i + 1, values[i]);
      }
      return s.executeUpdate();
    }
  }
}
