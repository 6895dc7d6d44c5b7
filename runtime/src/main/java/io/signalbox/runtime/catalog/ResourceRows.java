package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Runs queries on the resource table and maps their rows. */
final class ResourceRows {
  static final String COLUMNS =
      " r.ordinal, r.kind, r.namespace, r.name, r.version, r.digest, r.body, r.source, r.created_at, r.author is not null as has_author ";

  /** The start of a query, up to its conditions. */
  static final String SELECT_WHERE = "select" + COLUMNS + "from resource r where ";

  /** A resource and its position in the order of creation. */
  record Row(long ordinal, CatalogResource resource, boolean hasAuthor) {}

  static List<Row> query(Connection connection, String sql, Object... values) throws SQLException {
    return Sql.query(connection, sql, ResourceRows::readRow, values);
  }

  static Optional<CatalogResource> queryFirst(Connection connection, String sql, Object... values)
      throws SQLException {
    return query(connection, sql, values).stream().findFirst().map(Row::resource);
  }

  static Row readRow(ResultSet result) throws SQLException {
    return new Row(
        result.getLong("ordinal"),
        new CatalogResource(
            result.getString("kind"),
            result.getString("namespace"),
            result.getString("name"),
            result.getString("version"),
            result.getString("digest"),
            StoredPolicyConditions.fromStored(result.getString("kind"), readBody(result)),
            result.getString("source"),
            Sql.instant(result, "created_at")),
        result.getBoolean("has_author"));
  }

  /** An unreadable body is not an object, so that no reader takes it for a definition. */
  private static JsonNode readBody(ResultSet result) throws SQLException {
    return UnreadableRows.read(
            "resource", result.getString("ordinal"), () -> Sql.json(result, "body", JsonNode.class))
        .orElse(BooleanNode.FALSE);
  }
}
