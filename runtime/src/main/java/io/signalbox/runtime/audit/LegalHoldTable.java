package io.signalbox.runtime.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/** Stores legal holds, which prevent deletion regardless of retention settings. */
public final class LegalHoldTable {
  private static final String SELECT =
      "select name, namespace, run, reason, placed_by, placed_at from legal_hold where tenant = ?";

  private LegalHoldTable() {}

  static ObjectNode list(Connection connection, String tenant) throws SQLException {
    String sql = SELECT + " order by placed_at desc, name limit 1000";
    ObjectNode page = Json.object();
    page.putArray("items").addAll(Sql.query(connection, sql, LegalHoldTable::read, tenant));
    return page;
  }

  static Optional<ObjectNode> find(Connection connection, String tenant, String name)
      throws SQLException {
    return Sql.first(connection, SELECT + " and name = ?", LegalHoldTable::read, tenant, name);
  }

  private static ObjectNode read(ResultSet row) throws SQLException {
    ObjectNode item = Json.object().put("name", row.getString("name"));
    if (!row.getString("namespace").isEmpty()) {
      item.put("namespace", row.getString("namespace"));
    }
    if (!row.getString("run").isEmpty()) {
      item.put("run", row.getString("run"));
    }
    return item.put("reason", row.getString("reason"))
        .put("by", row.getString("placed_by"))
        .put("at", Sql.instant(row, "placed_at").toString());
  }

  static ObjectNode put(
      Connection connection,
      String tenant,
      String name,
      Optional<String> namespace,
      Optional<String> run,
      String reason,
      String by)
      throws SQLException {
    String sql =
        """
            insert into legal_hold (tenant, name, namespace, run, reason, placed_by)
            values (?, ?, ?, ?, ?, ?)
            on conflict (tenant, name) do update set namespace = excluded.namespace,
              run = excluded.run, reason = excluded.reason, placed_by = excluded.placed_by
            """;
    Sql.update(connection, sql, tenant, name, namespace.orElse(""), run.orElse(""), reason, by);
    ObjectNode hold = Json.object().put("name", name);
    namespace.ifPresent(it -> hold.put("namespace", it));
    run.ifPresent(it -> hold.put("run", it));
    return hold.put("reason", reason).put("by", by);
  }

  static boolean remove(Connection connection, String tenant, String name) throws SQLException {
    return Sql.update(
            connection, "delete from legal_hold where tenant = ? and name = ?", tenant, name)
        > 0;
  }

  /** Returns the name of a hold that covers the run. */
  public static Optional<String> findCovering(Connection connection, String tenant, String run)
      throws SQLException {
    String sql =
        """
            select h.name from legal_hold h where h.tenant = ? and h.run in ('', ?)
              and (h.namespace = '' or h.namespace in (select v.namespace from any_run v
                where v.tenant = h.tenant and v.id = ?)) limit 1
            """;
    return Sql.first(connection, sql, row -> row.getString("name"), tenant, run, run);
  }
}
