package io.signalbox.runtime.catalog;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.AgentVersion;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Records the authors of agent versions, and reads the versions with them. */
final class AgentVersionTable {
  private static final String AGENT =
      " tenant = ? and kind = 'agent' and namespace = '' and name = ?";

  static void recordAuthor(
      Connection connection, String tenant, CatalogResource agent, String author)
      throws SQLException {
    String sql = "update resource set author = ?::json where" + AGENT + " and version = ?";
    String json = Json.object().put("id", author).toString();
    Sql.update(connection, sql, json, tenant, agent.name(), agent.version());
  }

  static List<AgentVersion> list(
      Connection connection, String tenant, String name, long newest, int limit)
      throws SQLException {
    Optional<String> current =
        ResourceRepository.findLatest(connection, tenant, "agent", "", name)
            .map(CatalogResource::version);
    String sql =
        "select r.author ->> 'id' as author_id,"
            + ResourceRows.COLUMNS
            + "from resource r where"
            + AGENT
            + " and (case kind when 'agent' then version::bigint end) <= ?"
            + " order by ordinal desc limit ?";
    Sql.RowMapper<AgentVersion> mapper =
        row ->
            new AgentVersion(
                ResourceRows.readRow(row).resource(),
                Sql.optionalText(row, "author_id"),
                current.equals(Optional.of(row.getString("version"))));
    return Sql.query(connection, sql, mapper, tenant, name, newest, limit);
  }
}
