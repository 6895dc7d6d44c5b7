package io.signalbox.journey;

import io.signalbox.boot.TestDatabase;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the whole content of a database. */
final class DatabaseDump {
  private DatabaseDump() {}

  /** Every column of every table as text, bytes as what they say, by table. */
  static Map<String, String> everything(TestDatabase database) throws Exception {
    Map<String, String> all = new TreeMap<>();
    try (var connection = JournalChainReader.open(database);
        var statement = connection.createStatement()) {
      List<String> tables = new ArrayList<>();
      try (var rows =
          statement.executeQuery(
              "select table_schema || '.' || table_name from information_schema.tables"
                  + " where table_type = 'BASE TABLE'"
                  + " and table_schema not in ('pg_catalog', 'information_schema')")) {
        while (rows.next()) {
          tables.add(rows.getString(1));
        }
      }
      for (String table : tables) {
        try (var rows = statement.executeQuery("select * from " + table)) {
          all.put(table.substring(table.indexOf('.') + 1), text(rows));
        }
      }
    }
    return all;
  }

  private static String text(ResultSet rows) throws Exception {
    StringBuilder text = new StringBuilder();
    int columns = rows.getMetaData().getColumnCount();
    while (rows.next()) {
      for (int i = 1; i <= columns; i++) {
        Object value = rows.getObject(i);
        text.append(
                value instanceof byte[] bytes
                    ? new String(bytes, StandardCharsets.ISO_8859_1)
                    : String.valueOf(value))
            .append('\n');
      }
    }
    return text.toString();
  }
}
