package io.signalbox.runtime.run.claim;

import io.signalbox.protocol.action.McpRequestQueue;
import io.signalbox.protocol.action.McpRequestQueue.Place;
import io.signalbox.protocol.action.McpRequestQueue.Stage;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Reads and writes the queues of equal MCP requests within one transaction. */
record McpTurnTable(Connection connection, String tenant) {
  private static final String STORE =
      """
      insert into mcp_turn (tenant, run, digest, place, stage, seen_at) values (?, ?, ?, ?, ?, ?)
      on conflict (tenant, run) do update
        set place = excluded.place, stage = excluded.stage, seen_at = excluded.seen_at
      """;

  /** Tasks and stopped nodes leave places behind, so each new place takes some old ones away. */
  private static final String EXPIRE =
      """
      delete from mcp_turn where ctid = any (array(select ctid from mcp_turn
        where seen_at < now() - interval '1 hour' order by seen_at limit 10 for update skip locked))
      """;

  Optional<String> findDigest(String run) throws SQLException {
    String sql = "select digest from mcp_turn where tenant = ? and run = ?";
    return Sql.first(connection, sql, row -> row.getString("digest"), tenant, run);
  }

  McpRequestQueue change(String digest, UnaryOperator<McpRequestQueue> change) throws SQLException {
    Sql.execute(connection, ActionStore.LOCK, List.of(tenant + "|turn|" + digest));
    String sql =
        "select run, stage, seen_at from mcp_turn where tenant = ? and digest = ? order by place";
    List<Place> before = Sql.query(connection, sql, McpTurnTable::read, tenant, digest);
    McpRequestQueue after = change.apply(new McpRequestQueue(before));
    for (Place it : before) {
      if (after.indexOf(it.run()) < 0) {
        Sql.update(
            connection, "delete from mcp_turn where tenant = ? and run = ?", tenant, it.run());
      }
    }
    for (int i = 0; i < after.places().size(); i++) {
      Place it = after.places().get(i);
      if (before.indexOf(it) != i) {
        Sql.update(
            connection,
            STORE,
            tenant,
            it.run(),
            digest,
            i,
            ActionTable.text(it.stage()),
            it.seenAt());
      }
    }
    if (after.places().size() > before.size()) {
      Sql.update(connection, EXPIRE);
    }
    return after;
  }

  private static Place read(ResultSet row) throws SQLException {
    Stage stage = Stage.valueOf(row.getString("stage").toUpperCase(Locale.ROOT));
    return new Place(row.getString("run"), stage, Sql.instant(row, "seen_at"));
  }
}
