package io.signalbox.evaluation.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Reads suites with their numbers of cases and the definitions that require them. */
final class SuiteQueries {
  private static final String SELECT =
      """
      select name, description, checks, text_rules, revision, updated_at,
        (select count(*) from suite_case c where c.tenant = s.tenant and c.suite = s.name) as cases,
        (select count(*) from suite_case c where c.tenant = s.tenant and c.suite = s.name and status <> 'ready') as unusable,
        array(select kind || '/' || r.name from required_suite r where r.tenant = s.tenant and r.suite = s.name order by 1) as required_by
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
                row.getString("name"),
                row.getString("description"),
                Sql.json(row, "checks", JsonNode.class),
                TextRules.fromJson(Sql.json(row, "text_rules", JsonNode.class)),
                row.getInt("cases"),
                row.getInt("unusable"),
                row.getString("revision"),
                Sql.texts(row, "required_by"),
                Sql.instant(row, "updated_at")),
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
