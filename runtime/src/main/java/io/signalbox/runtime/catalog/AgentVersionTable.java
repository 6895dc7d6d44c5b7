package io.signalbox.runtime.catalog;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.AgentVersion;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Records the authors of agent versions, and reads the versions with them. */
final class AgentVersionTable {
  private static final String AGENT =
      " tenant = ? and kind = 'agent' and namespace = '' and name = ?";

  private AgentVersionTable() {}

  static void recordAuthor(
      Connection connection, String tenant, CatalogResource agent, String author)
      throws SQLException {
    Sql.update(
        connection,
        "update resource set author = ?::json where" + AGENT + " and version = ?",
        Json.object().put("id", author).toString(),
        tenant,
        agent.name(),
        agent.version());
  }

  static CatalogReply list(Connection connection, CatalogCommand.ListAgentVersions request)
      throws SQLException {
    Optional<String> current =
        ResourceRepository.findLatest(connection, request.tenant(), "agent", "", request.name())
            .map(CatalogResource::version);
    return new CatalogReply.AgentVersions(
        Sql.query(
            connection,
            "select r.author ->> 'id' as author_id,"
                + ResourceRows.COLUMNS
                + "from resource r where"
                + AGENT
                + " and (case kind when 'agent' then version::bigint end) <= ?"
                + " order by ordinal desc limit ?",
            row ->
                new AgentVersion(
                    ResourceRows.readRow(row).resource(),
                    Sql.optionalText(row, "author_id"),
                    current.equals(Optional.of(row.getString("version")))),
            request.tenant(),
            request.name(),
            request.newest(),
            request.limit()));
  }
}
