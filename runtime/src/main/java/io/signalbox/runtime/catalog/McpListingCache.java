package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.McpServerCatalog.Listing;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.mcp.McpToolset;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Caches what tenants offer over MCP, and reads it again only when a catalog has changed. */
final class McpListingCache {
  private final Database database;
  private final TenantCatalogCache catalogs;
  private final List<CatalogResource> builtinTools;
  private final Map<String, Cached<List<McpServerStatus>>> servers = new ConcurrentHashMap<>();
  private final Map<String, Cached<CompletableFuture<Listing>>> listings =
      new ConcurrentHashMap<>();

  /** Revisions repeat after a failover, so a value is valid only for its database server. */
  private record Cached<T>(long databaseServer, long revision, T value) {
    boolean covers(long otherServer, long otherRevision) {
      return databaseServer == otherServer && revision >= otherRevision;
    }
  }

  McpListingCache(
      Database database, TenantCatalogCache catalogs, List<CatalogResource> builtinTools) {
    this.database = database;
    this.catalogs = catalogs;
    this.builtinTools = List.copyOf(builtinTools);
  }

  /**
   * Returns the listing at the revision that this node knows. Concurrent callers share one read.
   */
  CompletionStage<Listing> listing(String tenant) {
    return catalogs
        .load(tenant)
        .thenCompose(
            known -> listings.compute(tenant, (_, last) -> renew(tenant, known, last)).value());
  }

  private Cached<CompletableFuture<Listing>> renew(
      String tenant,
      TenantCatalogCache.Snapshot known,
      @Nullable Cached<CompletableFuture<Listing>> last) {
    if (last != null
        && last.covers(known.server(), known.definitions())
        && !last.value().isCompletedExceptionally()) {
      return last;
    }
    CompletionStage<Listing> read =
        database.call(
            connection ->
                new Listing(
                    known.definitions(),
                    serversOf(connection, tenant, known.definitions()),
                    readDefinitions(connection, tenant),
                    known.rules().accessRules().owners()));
    return new Cached<>(known.server(), known.definitions(), read.toCompletableFuture());
  }

  /** Returns the servers of all tenants. */
  List<McpServerStatus> allServers(Connection connection) throws SQLException {
    List<McpServerStatus> all = new ArrayList<>();
    String sql = "select tenant, version - account_changes as version from catalog_version";
    for (var it :
        Sql.query(
            connection, sql, row -> Map.entry(row.getString("tenant"), row.getLong("version")))) {
      all.addAll(serversOf(connection, it.getKey(), it.getValue()));
    }
    return all;
  }

  private List<McpServerStatus> serversOf(Connection connection, String tenant, long revision)
      throws SQLException {
    long databaseServer = database.serverChanges().count();
    Cached<List<McpServerStatus>> last = servers.get(tenant);
    if (last != null && last.covers(databaseServer, revision)) {
      return last.value();
    }
    var found = McpServerRepository.select(connection, Optional.of(tenant), Optional.empty());
    servers.put(tenant, new Cached<>(databaseServer, revision, found));
    return found;
  }

  private Map<ResourceId, CatalogResource> readDefinitions(Connection connection, String tenant)
      throws SQLException {
    Map<ResourceId, CatalogResource> found = new LinkedHashMap<>();
    String sql =
        "select"
            + ResourceRows.COLUMNS
            + "from resource r where tenant = ? and kind = ? and deleted_at is null"
            + CatalogPager.ONLY_LATEST
            + " order by ordinal desc";
    for (String kind :
        List.of(ResourceId.TOOL, ResourceId.AGENT, ResourceId.WORKFLOW, McpToolset.KIND)) {
      Sql.forEach(
          connection, sql, row -> add(found, ResourceRows.readRow(row).resource()), tenant, kind);
      if (kind.equals(ResourceId.TOOL)) {
        builtinTools.forEach(it -> add(found, it));
      }
    }
    return found;
  }

  /** A workflow can be large, so only its interface is kept. */
  private static void add(Map<ResourceId, CatalogResource> found, CatalogResource it) {
    if (!it.kind().equals(ResourceId.WORKFLOW)) {
      found.put(new ResourceId(it.kind(), it.name()), it);
    } else if (it.body() instanceof ObjectNode body) {
      found.put(
          ResourceId.workflow(it.namespace(), it.name()),
          new CatalogResource(
              it.kind(),
              it.namespace(),
              it.name(),
              it.version(),
              it.digest(),
              body.retain("document", "input"),
              "",
              it.createdAt()));
    }
  }
}
