package io.signalbox.runtime.catalog;

import io.signalbox.protocol.access.DefinitionOwners;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.openapi.OpenApiService;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.policy.condition.PolicySet;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads and writes the owners of definitions. Earlier versions of the gateway stored no owners, so
 * a definition without a row gets its owner from the author that it records.
 */
public record OwnerTable(Connection connection, String tenant) {

  /** Lists every name that is or was in use, with the author of its latest version. */
  private static final String NAMES =
      """
      select *, exists (select from api_key k where k.tenant = ? and k.principal = n.author and 'admin' = any (k.roles)) as has_admin_key
      from (
        (select distinct on (kind, namespace, name) 1 as rank, kind, namespace, name, deleted_at is null as live,
           coalesce(author ->> 'id', author #>> '{caller,id}') as author,
           coalesce(cast(author #> '{caller,roles}' as jsonb) @> '["admin"]', false) as was_admin
         from resource where tenant = ? and kind in ('agent', 'workflow', 'tool', 'openapi-service')
         order by kind, namespace, name, deleted_at is null desc, ordinal desc)
        union all select 2, kind, '', name, true, author, false from definition_draft where tenant = ?
        union all select 2, 'knowledge', '', name, true, null, false from library where tenant = ?
        union all select 2, 'suite', '', name, true, null, false from suite where tenant = ?) n
      order by live desc, rank
      """;

  private static final String PUT =
      """
      insert into definition_owner values (?, ?, ?, ?, nullif(?, ''), ?) on conflict (tenant, kind, name)
      do update set principal = excluded.principal, team = excluded.team, shared = excluded.shared
      """;

  private record Name(ResourceId id, boolean live, Ownership ofAuthor) {}

  /** Reads all owners. The definitions must have been read before, so that each has its owner. */
  DefinitionOwners read(
      Map<String, ToolDefinition> tools, Map<String, AgentDefinition> agents, Teams teams)
      throws SQLException {
    Map<ResourceId, Ownership> all = new HashMap<>();
    listNames().forEach(it -> all.putIfAbsent(it.id(), it.ofAuthor()));
    agents.forEach(
        (name, agent) ->
            agent
                .owner()
                .ifPresent(it -> all.put(new ResourceId(ResourceId.AGENT, name), ofAuthor(it))));
    query("", tenant).forEach(it -> all.put(it.getKey(), it.getValue()));
    for (ToolDefinition tool : tools.values()) {
      ResourceId id = new ResourceId(ResourceId.TOOL, tool.name());
      if (tool.kind().equals(OpenApiService.TOOL_KIND)) {
        ResourceId service =
            new ResourceId(ResourceId.OPENAPI_SERVICE, tool.config().path("service").asText());
        all.put(id, all.getOrDefault(service, Ownership.ADMINISTRATORS));
      } else if (tool.kind().equals("mcp")) {
        all.put(id, Ownership.ADMINISTRATORS);
      }
    }
    return new DefinitionOwners(all, teams);
  }

  /** Reads the roles and the owners of agents and crews, as this transaction sees them. */
  public AccessRules readAccessRules() throws SQLException {
    TenantRoles roles = RoleHistoryReader.read(connection, tenant);
    return new AccessRules(
        roles,
        PolicySet.NONE,
        roles.teams().separated()
            ? read(Map.of(), Map.of(), roles.teams())
            : DefinitionOwners.NONE);
  }

  /** Returns the prefixes under which MCP servers and OpenAPI services may add tools. */
  List<String> listImportPrefixes() throws SQLException {
    return ResourceRows.query(
            connection,
            "select"
                + ResourceRows.COLUMNS
                + "from resource r where tenant = ? and kind in ('mcp-server', 'openapi-service') and deleted_at is null"
                + CatalogPager.ONLY_LATEST,
            tenant)
        .stream()
        .map(it -> it.resource().body().path("prefix").asText(it.resource().name() + "."))
        .filter(it -> !it.isEmpty())
        .toList();
  }

  /** Returns the definitions that exist, at least as a draft. */
  Set<ResourceId> listLive() throws SQLException {
    return listNames().stream().filter(Name::live).map(Name::id).collect(Collectors.toSet());
  }

  private List<Name> listNames() throws SQLException {
    return Sql.query(
        connection, NAMES, OwnerTable::readName, tenant, tenant, tenant, tenant, tenant);
  }

  private static Name readName(ResultSet row) throws SQLException {
    String kind = row.getString("kind");
    String author = row.getString("author");
    return new Name(
        kind.equals(ResourceId.WORKFLOW)
            ? ResourceId.workflow(row.getString("namespace"), row.getString("name"))
            : new ResourceId(kind, row.getString("name")),
        row.getBoolean("live"),
        author == null || row.getBoolean("was_admin") || row.getBoolean("has_admin_key")
            ? Ownership.ADMINISTRATORS
            : ofAuthor(author));
  }

  private static Ownership ofAuthor(String principal) {
    return principal.equals("user:admin")
        ? Ownership.ADMINISTRATORS
        : new Ownership(Owner.of(principal), false);
  }

  /** Returns the stored owner, and keeps others from changing it until the transaction ends. */
  Optional<Ownership> lockAndFind(ResourceId id) throws SQLException {
    ResourceRepository.lock(connection, tenant, "owner", id.kind(), id.name());
    return query(" and kind = ? and name = ?", tenant, id.kind(), id.name()).stream()
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /** Stores an owner. Nodes see it once the tenant's revision has been incremented. */
  void put(ResourceId id, Ownership it) throws SQLException {
    Sql.update(
        connection,
        PUT,
        tenant,
        id.kind(),
        id.name(),
        it.owner().principal(),
        it.owner().team().orElse(""),
        it.shared());
  }

  /** Gives definitions that have no team to a team. One that has got a team meanwhile keeps it. */
  CatalogReply adopt(Map<ResourceId, Ownership> adopted) throws SQLException {

    // The names are locked in one order, and before the tenant's revision.
    for (ResourceId id :
        adopted.keySet().stream().sorted(Comparator.comparing(ResourceId::describe)).toList()) {
      if (lockAndFind(id).map(DefinitionAdoption::lacksTeam).orElse(true)) {
        put(id, Objects.requireNonNull(adopted.get(id)));
      }
    }
    ResourceRepository.incrementRevision(connection, tenant);
    return new CatalogReply.Exists();
  }

  private List<Map.Entry<ResourceId, Ownership>> query(String condition, Object... values)
      throws SQLException {
    return Sql.query(
        connection,
        "select kind, name, principal, team, shared from definition_owner where tenant = ?"
            + condition,
        row ->
            Map.entry(
                new ResourceId(row.getString("kind"), row.getString("name")),
                new Ownership(
                    new Owner(
                        row.getString("principal"),
                        Optional.ofNullable(row.getString("team")),
                        Optional.empty()),
                    row.getBoolean("shared"))),
        values);
  }
}
