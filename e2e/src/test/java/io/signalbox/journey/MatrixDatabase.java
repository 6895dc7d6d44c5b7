package io.signalbox.journey;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Searches the gateway's database inside PostgreSQL, which is much cheaper than a dump. */
record MatrixDatabase(Connection connection) {

  /** Returns the runs whose first journal row has this text in a name that is not encrypted. */
  List<String> findRuns(String text) throws SQLException {
    return query(
        "select split_part(persistence_id, '|', 3) from event_journal where sequence_number = 1"
            + " and persistence_id like 'run|%' and position("
            + bytes(text)
            + " in event_payload) > 0");
  }

  /**
   * Returns the sessions, as {@code AGENT|SESSION}, of the agents that have this text in their
   * name.
   */
  List<String> findSessions(String text) throws SQLException {
    return query(
        "select distinct substring(persistence_id from 'session[|]default[|](.*)') from"
            + " event_journal where persistence_id like 'session|default|%"
            + text
            + "%'");
  }

  /** Returns the columns of all tables that have this text, as characters or as bytes. */
  List<String> findColumns(String text) throws SQLException {
    List<String> searches =
        query(
            """
            select format('select %%L where exists (select from %%I.%%I where position(%%s in %%I%%s) > 0)',
              table_name || '.' || column_name, table_schema, table_name,
              case when data_type = 'bytea' then $$%s$$ else $$'%s'$$ end,
              column_name, case when data_type = 'bytea' then '' else '::text' end)
            from information_schema.columns
            where table_schema not in ('pg_catalog', 'information_schema')
              and data_type !~ 'int|timestamp|boolean|numeric|double'
            """
                .formatted(bytes(text), text));
    return query(String.join(" union all ", searches));
  }

  private static String bytes(String text) {
    return "decode('"
        + HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8))
        + "', 'hex')";
  }

  private synchronized List<String> query(String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (var statement = connection.createStatement();
        var rows = statement.executeQuery(sql)) {
      while (rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }
}
