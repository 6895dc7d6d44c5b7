package io.signalbox.cli.litellm;

import io.signalbox.cli.litellm.McpServerImporter.ImportedServer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the permissions for the MCP tools that LiteLLM let a key call. The key or its team grants a
 * server, and the key, team, user and organization can each narrow that. A restriction that cannot
 * be read causes an {@link UnusableSettingException}.
 */
final class McpAccessLists {
  private static final String PERMISSION = "object_permission_id";
  private static final String TOOLS = "mcp_tool_permissions";
  private static final String UNKNOWN = "has limits that cannot be read, so the key gets no tools";

  private final List<ImportedServer> servers;
  private final LiteLlmConfig config;
  private final Map<List<String>, Setting> rows = new HashMap<>();

  McpAccessLists(List<ImportedServer> servers, LiteLlmConfig config) {
    this.servers = servers;
    this.config = config;
  }

  /** Makes a table's rows known by the column through which other rows refer to them. */
  void index(List<Setting> table, String column) {
    table.forEach(it -> rows.put(List.of(column, it.cell(column)), it));
  }

  List<String> ofMasterKey() {
    return servers.stream().flatMap(it -> permissions(it, List.of())).toList();
  }

  List<String> ofKey(Setting key) {
    List<String> routes = key.get("allowed_routes").texts();
    boolean reachesMcp =
        routes.isEmpty() || routes.contains("llm_api_routes") || routes.contains("mcp_routes");
    if (servers.isEmpty() || !reachesMcp) {
      return List.of();
    }
    List.of("project_id", "agent_id")
        .forEach(it -> key.get(it).require(!key.get(it).isSet(), UNKNOWN));
    Setting perEndUser = config.general("require_end_user_mcp_access_defined");
    perEndUser.require(!perEndUser.isTrue(), UNKNOWN);
    Setting team = follow(key, "team_id");
    List<Setting> limits =
        Stream.of(
                key,
                team,
                follow(key, "user_id"),
                follow(key, "organization_id"),
                follow(team, "organization_id"))
            .map(this::permissionOf)
            .toList();
    if (limits.stream().anyMatch(it -> it.get("mcp_servers").texts().contains("no-mcp-servers"))) {
      return List.of();
    }
    boolean inherits = !config.general("require_key_mcp_access_defined").isTrue();
    boolean hasGrant = selects(limits.getFirst()) || (inherits && selects(permissionOf(team)));
    boolean narrowsOpen =
        config.general("mcp_allow_all_keys_respects_mcp_scope").isTrue()
            && limits.stream().anyMatch(Setting::isSet);
    List<String> granted = new ArrayList<>();
    for (ImportedServer server : servers) {
      boolean isNamed =
          hasGrant && limits.stream().allMatch(it -> !selects(it) || names(it, server));
      if (isNamed || (server.isOpen() && !narrowsOpen)) {
        permissions(server, limits).forEach(granted::add);
      }
    }
    return granted;
  }

  /** Returns the row that a column refers to, which is absent if the column is empty. */
  private Setting follow(Setting row, String column) {
    if (!row.get(column).isSet()) {
      return row.absent();
    }
    return Optional.ofNullable(rows.get(List.of(column, row.cell(column))))
        .orElseThrow(() -> row.get(column).unusable("is not exported, so the key gets no tools"));
  }

  private Setting permissionOf(Setting holder) {
    Setting row = follow(holder, PERMISSION);
    List.of(row.get("blocked_tools"), row.get("mcp_toolsets"), holder.get("access_group_ids"))
        .forEach(it -> it.require(it.items().isEmpty(), UNKNOWN));
    List.of(
            holder.get(PERMISSION),
            row.get(PERMISSION),
            row.get("mcp_servers"),
            row.get("mcp_access_groups"),
            row.get(TOOLS))
        .forEach(it -> it.copyTo("the tools of keys"));
    return row;
  }

  private static boolean selects(Setting permission) {
    return !permission.get("mcp_servers").items().isEmpty()
        || !permission.get("mcp_access_groups").items().isEmpty()
        || !permission.get(TOOLS).fields().isEmpty();
  }

  private static boolean names(Setting permission, ImportedServer server) {
    return permission.get("mcp_servers").texts().stream().anyMatch(server.ids()::contains)
        || permission.get("mcp_access_groups").texts().stream().anyMatch(server.groups()::contains)
        || server.ids().stream().anyMatch(permission.get(TOOLS).value()::has);
  }

  private Stream<String> permissions(ImportedServer server, List<Setting> limits) {
    List<String> tools = server.tools();
    for (Setting limit : limits) {
      for (var list : limit.get(TOOLS).fields().entrySet()) {
        // An ID is a digest of the address, so an unknown one may be this server's in production.
        boolean isKnown = servers.stream().anyMatch(it -> it.ids().contains(list.getKey()));
        limit.get(TOOLS).require(isKnown || !list.getKey().matches("[0-9a-f]{32}"), UNKNOWN);
        if (server.ids().contains(list.getKey())) {
          List<String> named = McpServerImporter.toolNames(list.getValue());
          tools = tools.contains("*") ? named : tools.stream().filter(named::contains).toList();
        }
      }
    }
    Stream<String> others =
        tools.contains("*") ? Stream.of(".get-prompt", ".read-resource") : Stream.empty();
    return Stream.concat(
            tools.stream().map(server.prefix()::concat), others.map(server.name()::concat))
        .map(it -> "tool:" + it + ":call");
  }
}
