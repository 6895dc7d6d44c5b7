package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.DefinitionDigests;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.Catalog.Saved;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.openapi.OpenApiService;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.Done;

/**
 * Stores an imported service, its document and its tools in one transaction. The document has a
 * table of its own, because every node loads all of a tenant's resources after each change.
 */
final class OpenApiServiceRepository {
  /**
   * Replaces the tools of a service. The service itself is stored next, in the same transaction.
   */
  static void replaceTools(
      Connection connection,
      String tenant,
      String service,
      List<ToolDefinition> offered,
      Set<String> builtins)
      throws SQLException {
    ResourceRepository.lock(connection, tenant, OpenApiService.KIND, "", service);
    Set<String> stale = toolNames(connection, tenant, service);
    List<String> names = offered.stream().map(ToolDefinition::name).sorted().toList();
    // All tools are locked before the first write locks the tenant's revision.
    ToolBatchWriter tools = new ToolBatchWriter(connection, tenant);
    tools.lock(Stream.concat(names.stream(), stale.stream()).toList());
    Map<String, CatalogResource> latest = tools.findLatest(names);
    for (String name : names) {
      if (!stale.contains(name)
          && (builtins.contains(name)
              || InternalTools.find(name).isPresent()
              || latest.containsKey(name))) {
        throw RefusalException.conflict(
            "Another tool is already called %s. Give the service another name or prefix."
                .formatted(name));
      }
    }
    tools.put(offered, latest);
    names.forEach(stale::remove);
    tools.delete(stale);
  }

  static Saved put(
      Connection connection, String tenant, String service, JsonNode body, JsonNode document)
      throws SQLException {
    String sql =
        "insert into openapi_document (tenant, service, document) values (?, ?, ?)"
            + " on conflict (tenant, service) do update set document = excluded.document"
            + " where openapi_document.document <> excluded.document";
    Sql.update(connection, sql, tenant, service, document.toString());
    return ResourceRepository.put(connection, tenant, OpenApiService.KIND, service, body);
  }

  static Catalog.PinnedService find(Connection connection, String tenant, String name)
      throws SQLException {
    ResourceRepository.lock(connection, tenant, OpenApiService.KIND, "", name);
    Optional<CatalogResource> service =
        ResourceRepository.findLatest(connection, tenant, OpenApiService.KIND, "", name);
    String sql = "select document from openapi_document where tenant = ? and service = ?";
    Optional<String> document =
        Sql.first(connection, sql, row -> row.getString("document"), tenant, name);
    if (service.isEmpty() || document.isEmpty()) {
      throw RefusalException.notFound("There is no OpenAPI service '" + name + "'.");
    }
    return new Catalog.PinnedService(service.get(), Sql.parseJson(document.get(), JsonNode.class));
  }

  /** Deletes a resource. A service is deleted with its tools, and its tools only with it. */
  static Done deleteResource(Connection connection, String tenant, String kind, String name)
      throws SQLException {
    if (kind.equals(OpenApiService.KIND)) {
      deleteParts(connection, tenant, name);
    } else if (kind.equals("tool")) {
      requireNotImported(connection, tenant, name);
    }
    if (!ResourceRepository.delete(connection, tenant, kind, name)) {
      throw ResourceRepository.missing(kind, name);
    }
    return Done.getInstance();
  }

  private static void deleteParts(Connection connection, String tenant, String name)
      throws SQLException {
    ResourceRepository.lock(connection, tenant, OpenApiService.KIND, "", name);
    Set<String> names = toolNames(connection, tenant, name);
    ToolBatchWriter tools = new ToolBatchWriter(connection, tenant);
    tools.lock(names);
    tools.delete(names);
    Sql.update(
        connection, "delete from openapi_document where tenant = ? and service = ?", tenant, name);
  }

  /** Locks a tool, and refuses to change it if it belongs to a service. */
  static void requireNotImported(Connection connection, String tenant, String tool)
      throws SQLException {
    ResourceRepository.lock(connection, tenant, "tool", "", tool);
    Optional<String> service =
        ResourceRepository.findLatest(connection, tenant, "tool", "", tool)
            .filter(it -> it.body().path("kind").asText().equals(OpenApiService.TOOL_KIND))
            .map(it -> it.body().at("/config/service").asText());
    if (service.isPresent()) {
      throw RefusalException.conflict(
          "The tool %s belongs to an OpenAPI service. Change it with PUT /v1/openapi-services/%s."
              .formatted(tool, service.get()));
    }
  }

  private static Set<String> toolNames(Connection connection, String tenant, String service)
      throws SQLException {
    String sql =
        ResourceRows.SELECT_WHERE
            + "tenant = ? and kind = 'tool' and deleted_at is null"
            + CatalogPager.ONLY_LATEST;
    return ResourceRows.query(connection, sql, tenant).stream()
        .map(ResourceRows.Row::resource)
        .filter(it -> it.body().path("kind").asText().equals(OpenApiService.TOOL_KIND))
        .filter(it -> it.body().at("/config/service").asText().equals(service))
        .map(CatalogResource::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the prefixes under which MCP servers and OpenAPI services may add tools. */
  static List<String> listImportPrefixes(Connection connection, String tenant) throws SQLException {
    String sql =
        ResourceRows.SELECT_WHERE
            + "tenant = ? and kind in ('mcp-server', 'openapi-service') and deleted_at is null"
            + CatalogPager.ONLY_LATEST;
    return ResourceRows.query(connection, sql, tenant).stream()
        .map(it -> it.resource().body().path("prefix").asText(it.resource().name() + "."))
        .filter(it -> !it.isEmpty())
        .toList();
  }

  /**
   * Changes hundreds of a tenant's tools with a few statements. It stores the same rows and takes
   * the same locks as {@link ResourceRepository} does for each tool.
   */
  private record ToolBatchWriter(Connection connection, String tenant) {

    /** Locks the tools in the order of their names. Call it before the first write. */
    void lock(Collection<String> names) throws SQLException {
      String sql =
          "select count(pg_advisory_xact_lock(hashtextextended(? || '|tool||' || name, 7)))"
              + " from unnest(?) as name";
      Sql.execute(connection, sql, tenant, new TreeSet<>(names));
    }

    /** Returns the latest version of each of these tools that exists, by name. */
    Map<String, CatalogResource> findLatest(Collection<String> names) throws SQLException {
      String sql =
          ResourceRows.SELECT_WHERE
              + "tenant = ? and kind = 'tool' and namespace = ''"
              + " and name = any (?) and deleted_at is null"
              + CatalogPager.ONLY_LATEST;
      return ResourceRows.query(connection, sql, tenant, names).stream()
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
        String insert =
            "insert into resource (tenant, kind, namespace, name, version, digest, body, source,"
                + " scheduled) select ?, 'tool', '', ?, (coalesce(max(version::bigint), 0) + 1)::text,"
                + " ?, ?::json, '', false from resource"
                + " where tenant = ? and kind = 'tool' and namespace = '' and name = ?";
        Sql.batch(connection, insert, changed);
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
}
