package io.signalbox.boot.database;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Looks up values for many ids with one statement. */
final class BatchLookup {
  private BatchLookup() {}

  /** Returns one number per id, in the same order. The statement takes the ids as one array. */
  static List<Long> numbers(Connection connection, String sql, List<String> ids)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setArray(1, connection.createArrayOf("text", ids.toArray()));
      try (ResultSet rows = statement.executeQuery()) {
        List<Long> found = new ArrayList<>(ids.size());
        while (rows.next()) {
          found.add(rows.getLong(1));
        }
        return found;
      }
    }
  }
}
