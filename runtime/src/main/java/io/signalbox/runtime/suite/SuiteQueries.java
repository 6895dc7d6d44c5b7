package io.signalbox.runtime.suite;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.suite.Suite;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Reads suites with their numbers of cases and the definitions that require them. */
final class SuiteQueries {
  private static final String SELECT =
      """
      select name, description, checks, revision, updated_at,
        (select count(*) from suite_case c where c.tenant = s.tenant and c.suite = s.name),
        (select count(*) from suite_case c where c.tenant = s.tenant and c.suite = s.name and status <> 'ready'),
        array(select kind || '/' || r.name from required_suite r where r.tenant = s.tenant and r.suite = s.name order by 1)
      from suite s where tenant = ? and
      """;

  private SuiteQueries() {}

  static List<Suite> query(Connection connection, String condition, Object... values)
      throws SQLException {
    return Sql.query(
        connection,
        SELECT + condition,
        row ->
            new Suite(
                row.getString(1),
                row.getString(2),
                Sql.parseJson(row.getString(3), JsonNode.class),
                row.getInt(6),
                row.getInt(7),
                row.getString(4),
                List.of((String[]) row.getArray(8).getArray()),
                Sql.optionalInstant(row, "updated_at").orElseThrow()),
        values);
  }

  static Suite require(Connection connection, String tenant, String suite) throws SQLException {
    return query(connection, "name = ?", tenant, suite).stream()
        .findFirst()
        .orElseThrow(() -> notFound(suite));
  }

  static RefusalException notFound(String suite) {
    return RefusalException.notFound("There is no suite '" + suite + "'.");
  }
}
