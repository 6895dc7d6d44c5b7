package io.signalbox.runtime.audit;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Computes the statistics of a period for an auditor. */
final class AuditReport {
  private static final String OF_PERIOD =
      " from " + AuditSource.ALL + " e where tenant = ? and at >= ? and at < ? ";
  private static final Map<String, String> SECTIONS = sections();

  private AuditReport() {}

  private static Map<String, String> sections() {
    Map<String, String> sections = new LinkedHashMap<>();
    sections.put(
        "actions",
        "select action, result, count(*) as count"
            + OF_PERIOD
            + "group by action, result order by count(*) desc, action, result limit 500");
    sections.put(
        "actors",
        "select actor, count(*) as count, count(*) filter (where result = 'refused') as refused"
            + OF_PERIOD
            + "group by actor order by count(*) desc, actor limit 500");
    sections.put(
        "refusals",
        "select rule, action, count(*) as count"
            + OF_PERIOD
            + "and result = 'refused' group by rule, action order by count(*) desc, rule limit"
            + " 500");
    sections.put(
        "approvals",
        "select actor, action, count(*) as count"
            + OF_PERIOD
            + "and action like 'approval.%' group by actor, action order by actor, action limit"
            + " 500");
    sections.put(
        "administration",
        "select at, actor, action, target"
            + " from audit_entry where tenant = ? and at >= ? and at < ? "
            + "and persistence_id like 'gate|%' and result = 'done' and action <> 'login'"
            + " order by at limit 1000");
    sections.put(
        "gone",
        "select at, actor, action, target"
            + OF_PERIOD
            + "and action in ('run.deleted', 'run.erased', 'session.erased')"
            + " order by at limit 1000");
    return sections;
  }

  static ObjectNode of(Connection connection, String tenant, Instant from, Instant to)
      throws SQLException {
    ObjectNode report = Json.object().put("from", from.toString()).put("to", to.toString());
    for (Map.Entry<String, String> section : SECTIONS.entrySet()) {
      report.set(section.getKey(), rows(connection, section.getValue(), tenant, from, to));
    }
    report.set(
        "checkpoints",
        rows(
            connection,
            """
            select count(*) as count, min(number) as first, max(number) as last,
              count(distinct key_id) as keys from audit_checkpoint
            where cast(? as text) <> '' and at >= ? and at < ?
            """,
            tenant,
            from,
            to));
    report.set(
        "holds",
        rows(
            connection,
            """
            select name, namespace, run, reason, placed_by, placed_at from legal_hold
            where tenant = ? and placed_at < greatest(cast(? as timestamptz), ?) order by name
            """,
            tenant,
            from,
            to));
    return report;
  }

  private static ArrayNode rows(
      Connection connection, String sql, String tenant, Instant from, Instant to)
      throws SQLException {
    return Json.MAPPER
        .createArrayNode()
        .addAll(Sql.query(connection, sql, AuditReport::line, tenant, from, to));
  }

  private static ObjectNode line(ResultSet row) throws SQLException {
    ObjectNode line = Json.object();
    ResultSetMetaData columns = row.getMetaData();
    for (int column = 1; column <= columns.getColumnCount(); column++) {
      String name = columns.getColumnLabel(column);
      switch (row.getObject(name)) {
        case Long number -> line.put(name, number);
        case java.sql.Timestamp time -> line.put(name, time.toInstant().toString());
        case null -> line.putNull(name);
        case Object other -> line.put(name, other.toString());
      }
    }
    return line;
  }
}
