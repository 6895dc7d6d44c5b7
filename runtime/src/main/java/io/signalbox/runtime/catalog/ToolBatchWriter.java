package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.definition.DefinitionDigests;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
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
    String sql =
        "select count(pg_advisory_xact_lock(hashtextextended(? || '|tool||' || name, 7)))"
            + " from unnest(?) as name";
    Sql.execute(connection, sql, tenant, new TreeSet<>(names));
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
            names)
        .stream()
        .map(ResourceRows.Row::resource)
        .collect(Collectors.toMap(CatalogResource::name, it -> it));
  }

  /** Stores the next version of each tool that differs from its latest one. */
  void put(List<ToolDefinition> tools, Map<String, CatalogResource> latest) throws SQLException {
    List<List<String>> changed = new ArrayList<>();
    for (ToolDefinition tool : tools) {
      JsonNode body = Json.tree(tool);
      String digest = DefinitionDigests.of(body);
      CatalogResource stored = latest.get(tool.name());
      if (stored == null || !stored.digest().equals(digest)) {
        changed.add(List.of(tenant, tool.name(), digest, body.toString(), tenant, tool.name()));
      }
    }
    if (!changed.isEmpty()) {
      Sql.batch(
          connection,
          "insert into resource (tenant, kind, namespace, name, version, digest, body, source,"
              + " scheduled) select ?, 'tool', '', ?, (coalesce(max(version::bigint), 0) + 1)::text,"
              + " ?, ?::json, '', false from resource"
              + " where tenant = ? and kind = 'tool' and namespace = '' and name = ?",
          changed);
      ResourceRepository.incrementRevision(connection, tenant);
    }
  }

  void delete(Collection<String> names) throws SQLException {
    String sql =
        "update resource set deleted_at = now() where tenant = ? and kind = 'tool'"
            + " and namespace = '' and name = any (?) and deleted_at is null";
    int deleted = Sql.update(connection, sql, tenant, names);
    if (deleted > 0) {
      ResourceRepository.incrementRevision(connection, tenant);
    }
  }
}
