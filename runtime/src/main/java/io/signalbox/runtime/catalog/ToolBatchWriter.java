package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.definition.DefinitionDigests;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Changes hundreds of a tenant's tools with a few statements. It stores the same rows and takes the
 * same locks as {@link ResourceRepository} does for each tool.
 */
record ToolBatchWriter(Connection connection, String tenant) {

  /** Locks the tools in the order of their names. Call it before the first write. */
  void lock(Collection<String> names) throws SQLException {
    ResourceRows.queryLong(
        connection,
        "select count(pg_advisory_xact_lock(hashtextextended(? || '|tool||' || name, 7)))"
            + " from unnest(?) as name",
        tenant,
        textArray(new TreeSet<>(names)));
  }

  /** Returns the latest version of each of these tools that exists, by name. */
  Map<String, CatalogResource> findLatest(Collection<String> names) throws SQLException {
    return ResourceRows.query(
            connection,
            "select"
                + ResourceRows.COLUMNS
                + "from resource r where tenant = ? and kind = 'tool' and namespace = ''"
                + " and name = any (?) and deleted_at is null"
                + CatalogPager.ONLY_LATEST,
            tenant,
            textArray(names))
        .stream()
        .map(ResourceRows.Row::resource)
        .collect(Collectors.toMap(CatalogResource::name, it -> it));
  }

  /** Stores the next version of each tool that differs from its latest one. */
  void put(List<ToolDefinition> tools, Map<String, CatalogResource> latest) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement(
            "insert into resource (tenant, kind, namespace, name, version, digest, body, source,"
                + " scheduled) select ?, 'tool', '', ?, (coalesce(max(version::bigint), 0) + 1)::text,"
                + " ?, ?::json, '', false from resource"
                + " where tenant = ? and kind = 'tool' and namespace = '' and name = ?")) {
      for (ToolDefinition tool : tools) {
        JsonNode body = Json.tree(tool);
        String digest = DefinitionDigests.of(body);
        CatalogResource stored = latest.get(tool.name());
        if (stored == null || !stored.digest().equals(digest)) {
          ResourceRows.bind(
              insert, tenant, tool.name(), digest, body.toString(), tenant, tool.name());
          insert.addBatch();
        }
      }
      if (insert.executeBatch().length > 0) {
        ResourceRepository.incrementRevision(connection, tenant);
      }
    }
  }

  void delete(Collection<String> names) throws SQLException {
    int deleted =
        ResourceRows.update(
            connection,
            "update resource set deleted_at = now() where tenant = ? and kind = 'tool'"
                + " and namespace = '' and name = any (?) and deleted_at is null",
            tenant,
            textArray(names));
    if (deleted > 0) {
      ResourceRepository.incrementRevision(connection, tenant);
    }
  }

  private java.sql.Array textArray(Collection<String> values) throws SQLException {
    return connection.createArrayOf("text", values.toArray());
  }
}
