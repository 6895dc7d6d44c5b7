package io.signalbox.runtime.storage;

import io.signalbox.protocol.access.AccessSettings;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.openapi.OpenApiService;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.ToolDefinition;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  public DefinitionOwners read(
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

  /** Reads the owners of agents and crews as this transaction sees them, if teams are separated. */
  public DefinitionOwners readIfSeparated() throws SQLException {
    String sql =
        "select body ->> 'separated' = 'true' or body ->> 'defaults' is not null as separated from resource where tenant = ? and kind = ? order by ordinal desc limit 1";
    Sql.RowMapper<Boolean> mapper = row -> row.getBoolean("separated");
    boolean isSeparated =
        Sql.query(connection, sql, mapper, tenant, AccessSettings.KIND).contains(true);
    return isSeparated
        ? read(Map.of(), Map.of(), new Teams(List.of(), true))
        : DefinitionOwners.NONE;
  }

  /** Returns the definitions that exist, at least as a draft. */
  public Set<ResourceId> listLive() throws SQLException {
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
  public Optional<Ownership> lockAndFind(ResourceId id) throws SQLException {
    Sql.lock(connection, tenant, "owner", id.kind(), id.name());
    return query(" and kind = ? and name = ?", tenant, id.kind(), id.name()).stream()
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /** Stores an owner. Nodes see it once the tenant's revision has been incremented. */
  public void put(ResourceId id, Ownership it) throws SQLException {
    String principal = it.owner().principal();
    String team = it.owner().team().orElse("");
    Sql.update(connection, PUT, tenant, id.kind(), id.name(), principal, team, it.shared());
  }

  private List<Map.Entry<ResourceId, Ownership>> query(String condition, Object... values)
      throws SQLException {
    String sql =
        "select kind, name, principal, team, shared from definition_owner where tenant = ?"
            + condition;
    Sql.RowMapper<Map.Entry<ResourceId, Ownership>> mapper =
        row -> {
          var id = new ResourceId(row.getString("kind"), row.getString("name"));
          var team = Sql.optionalText(row, "team");
          var owner = new Owner(row.getString("principal"), team, Optional.empty());
          return Map.entry(id, new Ownership(owner, row.getBoolean("shared")));
        };
    return Sql.query(connection, sql, mapper, values);
  }
}
