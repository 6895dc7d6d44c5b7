package io.signalbox.bench.model;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Multiplies the small calls in a database, which is much faster than making more. Each copy has
 * its own ids, thread, key and chain, so it takes the same space and the same work to delete.
 */
record StoredCallCopier(Connection connection) {
  // These expressions give a column's value in copy number n. Ids keep their order or randomness.
  private static final String NOW = "clock_timestamp()";
  private static final String RANDOM_ID = "cast(md5(cast(%s as text) || n) as uuid)";
  private static final String ORDERED_ID =
      "overlay(%1$s placing to_hex(4096 + n) from strpos(%1$s, '|') + 1)";
  private static final String CHAIN = "(%s + 1000 * n)";

  void addCopies(int copies) throws SQLException {
    copy(copies, "model_thread", "true", Map.of("id", RANDOM_ID, "created_at", NOW));
    copy(
        copies,
        "content_key",
        "starts_with(persistence_id, 'thread|')",
        Map.of("persistence_id", "'thread|' || " + RANDOM_ID.formatted("substr(%s, 8)")));
    copy(
        copies,
        "model_request",
        "true",
        Map.of("thread", RANDOM_ID, "run", ORDERED_ID, "stored_at", NOW));
    copy(
        copies,
        "model_call",
        "true",
        Map.of(
            "id", ORDERED_ID,
            "run", ORDERED_ID,
            "thread", RANDOM_ID,
            "log_chain", CHAIN,
            "started_at", NOW,
            "run_started_at", NOW,
            "run_ended_at", NOW));
    copy(copies, "call_chain", "true", Map.of("id", CHAIN, "writer", "n"));
    copy(
        copies,
        "event_journal_live",
        "starts_with(persistence_id, 'calls|') order by ordering",
        Map.of(
            "persistence_id",
                "'calls|default|' || " + CHAIN.formatted("cast(split_part(%s, '|', 3) as bigint)"),
            "ordering", "%s + n * 10000000",
            "xid", "write_position()"));
  }

  private void copy(int copies, String table, String selection, Map<String, String> changes)
      throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          "create temporary table made as select * from %s where %s".formatted(table, selection));
      StringJoiner values = new StringJoiner(", ");
      try (ResultSet none = statement.executeQuery("table made limit 0")) {
        for (int i = 1; i <= none.getMetaData().getColumnCount(); i++) {
          String column = none.getMetaData().getColumnName(i);
          values.add(changes.getOrDefault(column, "%s").formatted(column));
        }
      }
      for (int copy = 1; copy <= copies; copy++) {
        statement.execute(
            "insert into %s overriding system value select %s from made, cast(%d as bigint) n"
                .formatted(table, values, copy));
      }
      statement.execute("drop table made");
    }
  }
}
