package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.definition.DefinitionDigests;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.mcp.McpAccountPin;
import io.signalbox.protocol.mcp.McpPins;
import io.signalbox.protocol.mcp.McpServerDefinition;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.mcp.McpServerStatus.Change;
import io.signalbox.protocol.mcp.McpToolMetadata;
import io.signalbox.protocol.mcp.McpToolNames;
import io.signalbox.protocol.mcp.McpToolRule;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.apache.pekko.Done;

/**
 * Stores Model Context Protocol servers and the tools derived from them. Each change runs in the
 * transaction of the given connection.
 */
final class McpServerRepository {
  private static final String COLUMNS =
      "tenant, digest, body, health, trouble, since, seen_at, offered, accepted";

  /** The forms of further accounts are recorded once these have been accepted. */
  private static final int MAX_PENDING_ACCOUNTS = 50;

  /** One account's form of an item, which is not accepted. */
  private record AccountItem(String principal, String key, JsonNode item) {

    String name() {
      return key + "@" + principal;
    }
  }

  static McpServerStatus put(
      Connection connection, String tenant, McpServerDefinition server, Optional<Principal> by)
      throws SQLException {
    lockAndCheck(connection, tenant, server.name());
    JsonNode body = Json.tree(server);
    String sql =
        "insert into mcp_server (tenant, name, digest, body, author) values (?, ?, ?, ?::json, ?::json)"
            + " on conflict (tenant, name) do update set digest = excluded.digest, author = excluded.author,"
            + " body = excluded.body, health = case when mcp_server.digest = excluded.digest"
            + " then mcp_server.health else 'unknown' end";
    Optional<String> author = by.map(it -> Json.tree(WorkflowAuthor.of(it)).toString());
    String digest = DefinitionDigests.of(body);
    Sql.update(connection, sql, tenant, server.name(), digest, body.toString(), author);
    return syncTools(connection, tenant, server.name());
  }

  /**
   * Records an offer or a failure. A result for an outdated definition of the server is refused.
   */
  static McpServerStatus recordOffer(
      Connection connection,
      McpServerStatus checked,
      Optional<JsonNode> offered,
      Optional<String> trouble)
      throws SQLException {
    String tenant = checked.tenant();
    String server = checked.server().name();
    lock(connection, tenant, server);
    Optional<McpServerStatus> existing = findStatus(connection, tenant, server);
    if (existing.isEmpty() || !existing.get().digest().equals(checked.digest())) {
      throw RefusalException.notFound(
          "There is no such definition of the server '" + server + "'.");
    }
    String health = offered.isPresent() ? "up" : "down";
    String update =
        "update mcp_server set since = case when health = ? then since else now() end, health = ?,"
            + " trouble = nullif(?, ''), seen_at = case when ? = 'up' then now() else seen_at end"
            + " where tenant = ? and name = ?";
    Sql.update(connection, update, health, health, trouble.orElse(""), health, tenant, server);
    if (offered.isEmpty()) {
      return existing.get();
    }
    JsonNode offer = existing.get().withAccountPins(offered.get());
    if (!Optional.of(offer).equals(existing.get().offered())) {
      // Trust on first use: the server's first offer is pinned.
      var pinned = existing.get().accepted();
      JsonNode accepted = pinned.orElseGet(() -> McpPins.accept(Json.object(), offer, List.of()));
      saveOffer(connection, tenant, server, offer, accepted);
      if (!McpPins.changes(accepted, offer).equals(existing.get().changes())) {
        // The accounts may have reported their forms before the server changed.
        String sql = "delete from mcp_account_offer where tenant = ? and server = ?";
        Sql.update(connection, sql, tenant, server);
      }
    }
    return syncTools(connection, tenant, server);
  }

  static Done recordAccountOffer(
      Connection connection,
      String tenant,
      String server,
      String principal,
      Map<String, JsonNode> items)
      throws SQLException {
    lock(connection, tenant, server);
    Optional<McpServerStatus> status = findStatus(connection, tenant, server);
    if (status.flatMap(McpServerStatus::accepted).isEmpty()) {
      throw serverNotFound(server);
    }
    Map<String, JsonNode> unaccepted = new TreeMap<>(items);
    unaccepted.entrySet().removeIf(item -> status.get().accepts(item.getKey(), item.getValue()));
    String delete =
        "delete from mcp_account_offer where tenant = ? and server = ? and principal = ?";
    Sql.update(connection, delete, tenant, server, principal);
    String insert =
        """
        insert into mcp_account_offer select ?, ?, ?, ?::json
        where (select count(*) from mcp_account_offer where tenant = ? and server = ?) < %d
        """
            .formatted(MAX_PENDING_ACCOUNTS);
    if (!unaccepted.isEmpty()) {
      String json = Json.tree(unaccepted).toString();
      Sql.update(connection, insert, tenant, server, principal, json, tenant, server);
    }
    return Done.getInstance();
  }

  /** Returns the forms that are neither accepted nor among the changes of the server's offer. */
  private static List<AccountItem> findAccountItems(Connection connection, McpServerStatus status)
      throws SQLException {
    List<AccountItem> found = new ArrayList<>();
    Sql.forEach(
        connection,
        "select principal, items from mcp_account_offer where tenant = ? and server = ? order by 1",
        row -> {
          String principal = row.getString("principal");
          Sql.json(row, "items", JsonNode.class)
              .forEachEntry((key, item) -> found.add(new AccountItem(principal, key, item)));
        },
        status.tenant(),
        status.server().name());
    Map<String, JsonNode> listed = McpPins.items(status.offered().orElseGet(Json::object));
    found.removeIf(it -> status.accepts(it.key, it.item) || it.item.equals(listed.get(it.key)));
    return found;
  }

  private static McpServerStatus withAccountChanges(Connection connection, McpServerStatus status)
      throws SQLException {
    List<Change> changes = new ArrayList<>(status.changes());
    for (AccountItem it : findAccountItems(connection, status)) {
      Optional<JsonNode> before = status.accepted().map(items -> items.get(it.key));
      String kind = before.isEmpty() ? "added" : "changed";
      changes.add(new Change(it.name(), kind, before, Optional.of(it.item)));
    }
    return status.withItems(status.accepted(), changes);
  }

  static McpServerStatus accept(
      Connection connection, String tenant, String server, List<String> items) throws SQLException {
    lock(connection, tenant, server);
    Optional<McpServerStatus> existing = findStatus(connection, tenant, server);
    if (existing.isEmpty()) {
      throw serverNotFound(server);
    }
    Optional<JsonNode> offer = existing.get().offered();
    if (offer.isEmpty()) {
      throw RefusalException.conflict("The server '" + server + "' has not offered anything yet.");
    }
    Set<String> pendingItems = new HashSet<>();
    existing.get().changes().forEach(change -> pendingItems.add(change.item()));
    // A key without a principal selects all accounts, unless it names a change of the offer.
    BiPredicate<String, AccountItem> selects =
        (item, it) ->
            item.equals(it.name()) || (item.equals(it.key) && !pendingItems.contains(item));
    List<AccountItem> ofAccounts = findAccountItems(connection, existing.get());
    for (String item : items) {
      if (!pendingItems.contains(item)
          && ofAccounts.stream().noneMatch(it -> selects.test(item, it))) {
        throw RefusalException.conflict(
            "The item '" + item + "' of '" + server + "' has nothing to accept.");
      }
    }
    JsonNode previouslyAccepted = existing.get().accepted().orElseGet(Json::object);
    ObjectNode accepted = McpPins.accept(previouslyAccepted, offer.get(), items);
    ObjectNode pinned = offer.get().deepCopy();
    if (pinned.get(McpAccountPin.FIELD) instanceof ObjectNode pins) {
      pins.remove(
          pendingItems.stream().filter(it -> items.isEmpty() || items.contains(it)).toList());
    }
    for (AccountItem it : ofAccounts) {
      if ((items.isEmpty() || items.stream().anyMatch(item -> selects.test(item, it)))
          && !it.item.equals(accepted.get(it.key))
          && !McpAccountPin.accepts(pinned, it.key, it.item)) {
        McpAccountPin.accept(accepted, pinned, it.key, it.item);
      }
    }
    saveOffer(
        connection, tenant, server, McpAccountPin.applyTo(pinned, pinned, accepted), accepted);
    McpServerStatus status = findStatus(connection, tenant, server).orElseThrow();
    Sql.update(
        connection,
        "delete from mcp_account_offer where tenant = ? and server = ? and principal <> all(?::text[])",
        tenant,
        server,
        findAccountItems(connection, status).stream().map(AccountItem::principal).toList());
    return syncTools(connection, tenant, server);
  }

  static Done delete(Connection connection, String tenant, String server) throws SQLException {
    lockAndCheck(connection, tenant, server);
    int deleted =
        Sql.update(
            connection, "delete from mcp_server where tenant = ? and name = ?", tenant, server);
    if (deleted == 0) {
      throw serverNotFound(server);
    }
    for (String tool : toolNames(connection, tenant, server)) {
      ResourceRepository.delete(connection, tenant, "tool", tool);
    }
    return Done.getInstance();
  }

  static List<McpServerStatus> statuses(
      Connection connection, Optional<String> tenant, Optional<String> server) throws SQLException {
    List<McpServerStatus> found = select(connection, tenant, server);
    if (server.isPresent() && found.isEmpty()) {
      throw serverNotFound(server.get());
    }
    List<McpServerStatus> result = new ArrayList<>();
    for (McpServerStatus it : found) {
      McpServerStatus status = withAccountChanges(connection, it);
      result.add(server.isEmpty() ? status : status.withLeftOut(leftOut(connection, it)));
    }
    return result;
  }

  /** Returns the server's tools that the gateway does not offer, with the reason for each. */
  private static Map<String, String> leftOut(Connection connection, McpServerStatus it)
      throws SQLException {
    Map<String, String> leftOut = new TreeMap<>();
    Set<String> existing = new HashSet<>(toolNames(connection, it.tenant(), it.server().name()));
    boolean withholds = withholdsTools(connection, it);
    JsonNode accepted = it.accepted().orElseGet(Json::object);
    for (var item : accepted.properties()) {
      String remoteName = item.getValue().path("name").asText();
      boolean tool = item.getKey().startsWith("tools/");
      if (tool && remoteName.isEmpty()) {
        leftOut.put("", "it has no name");
      } else if (tool && it.server().tools().getOrDefault(remoteName, McpToolRule.NONE).hidden()) {
        leftOut.put(remoteName, "it is hidden by /tools/" + remoteName);
      } else if (tool
          && withholds
          && !existing.contains(McpToolNames.of(it.server(), remoteName))) {
        leftOut.put(
            remoteName,
            "the safeguards under /tools/%s match no tool and may be meant for it; correct or remove them"
                .formatted(it.unmatchedSafeguards().getFirst()));
      } else if (tool && !existing.contains(McpToolNames.of(it.server(), remoteName))) {
        String taken = McpToolNames.of(it.server(), remoteName);
        leftOut.put(
            remoteName,
            "another tool is called " + taken + " already; give the server another prefix");
      }
    }
    return leftOut;
  }

  /** Updates the catalog's tools to match the server's definition and offer. */
  private static McpServerStatus syncTools(Connection connection, String tenant, String server)
      throws SQLException {
    McpServerStatus status = findStatus(connection, tenant, server).orElseThrow();
    if (status.offered().isPresent() && status.accepted().isPresent()) {
      Set<String> stale = new HashSet<>(toolNames(connection, tenant, server));
      boolean withholds = withholdsTools(connection, status);
      for (ToolDefinition tool :
          McpToolMapper.of(status.server(), status.accepted().get(), status.offered().get())) {
        var latest = ResourceRepository.findLatest(connection, tenant, "tool", "", tool.name());
        boolean nameTaken = latest.filter(it -> !ownedBy(it, server)).isPresent();
        if (!nameTaken
            && !(withholds
                && !status.server().tools().containsKey(tool.config().path("tool").asText()))) {
          ResourceRepository.put(connection, tenant, "tool", tool.name(), Json.tree(tool));
          stale.remove(tool.name());
        }
      }
      for (String staleTool : stale) {
        ResourceRepository.delete(connection, tenant, "tool", staleTool);
      }
    }
    return status;
  }

  /**
   * With the safe defaults, the tool that a misspelt safeguard was meant for must not run without
   * it.
   */
  private static boolean withholdsTools(Connection connection, McpServerStatus status)
      throws SQLException {
    return !status.unmatchedSafeguards().isEmpty()
        && SafeDefaultsTable.isOn(connection, status.tenant());
  }

  private static boolean ownedBy(CatalogResource tool, String server) {
    return tool.body().path("kind").asText().equals("mcp")
        && tool.body().at("/config/server").asText().equals(server);
  }

  private static void saveOffer(
      Connection connection, String tenant, String server, JsonNode offer, JsonNode accepted)
      throws SQLException {
    String sql =
        "update mcp_server set offered = ?::json, accepted = ?::json where tenant = ? and name = ?";
    Sql.update(connection, sql, offer.toString(), accepted.toString(), tenant, server);
  }

  private static List<String> toolNames(Connection connection, String tenant, String server)
      throws SQLException {
    String sql =
        ResourceRows.SELECT_WHERE
            + "tenant = ? and kind = 'tool' and deleted_at is null"
            + " and body ->> 'kind' = 'mcp' and body -> 'config' ->> 'server' = ?";
    var rows = ResourceRows.query(connection, sql, tenant, server);
    return rows.stream().map(it -> it.resource().name()).distinct().toList();
  }

  private static Optional<McpServerStatus> findStatus(
      Connection connection, String tenant, String server) throws SQLException {
    return select(connection, Optional.of(tenant), Optional.of(server)).stream().findFirst();
  }

  static List<McpServerStatus> select(
      Connection connection, Optional<String> tenant, Optional<String> server) throws SQLException {
    List<McpServerStatus> found = new ArrayList<>();
    String sql =
        "select "
            + COLUMNS
            + " from mcp_server where (?::text is null or tenant = ?)"
            + " and (?::text is null or name = ?) order by tenant, name";
    Sql.RowHandler collect =
        row -> {
          String id = row.getString("tenant") + "|" + row.getString("digest");
          UnreadableRows.read("mcp_server", id, () -> readStatus(row)).ifPresent(found::add);
        };
    Sql.forEach(connection, sql, collect, tenant, tenant, server, server);
    return found;
  }

  private static McpServerStatus readStatus(ResultSet row) throws SQLException {
    Optional<JsonNode> offered = readJson(row, "offered");
    Optional<JsonNode> accepted = readJson(row, "accepted");
    return new McpServerStatus(
        row.getString("tenant"),
        Sql.json(row, "body", McpServerDefinition.class),
        row.getString("digest"),
        row.getString("health"),
        Sql.optionalText(row, "trouble"),
        Sql.optionalInstant(row, "since"),
        Sql.optionalInstant(row, "seen_at"),
        offered,
        accepted,
        offered.isPresent() && accepted.isPresent()
            ? McpPins.changes(accepted.get(), offered.get())
            : List.of(),
        Optional.empty());
  }

  private static Optional<JsonNode> readJson(ResultSet row, String column) throws SQLException {
    return Sql.optionalText(row, column).map(it -> Sql.parseJson(it, JsonNode.class));
  }

  private static RefusalException serverNotFound(String server) {
    return RefusalException.notFound("There is no MCP server '" + server + "'.");
  }

  private static void lockAndCheck(Connection connection, String tenant, String server)
      throws SQLException {
    lock(connection, tenant, server);
    String sql = "select digest from mcp_server where tenant = ? and name = ?";
    Sql.RowMapper<String> tag = row -> Precondition.tagOf(row.getString("digest"));
    Precondition.current()
        .check(ResourceId.MCP_SERVER, () -> Sql.first(connection, sql, tag, tenant, server));
  }

  private static void lock(Connection connection, String tenant, String server)
      throws SQLException {
    Sql.lock(connection, tenant, "mcp", server);
  }

  /**
   * Derives gateway tools from a server's offer: one for each accepted tool, and one each for
   * resources and prompts. A tool whose offer differs from the accepted version remains, but is
   * marked as quarantined.
   */
  static final class McpToolMapper {
    static List<ToolDefinition> of(McpServerDefinition server, JsonNode accepted, JsonNode offer) {
      Set<String> quarantined =
          McpPins.changes(accepted, offer).stream().map(Change::item).collect(Collectors.toSet());
      List<ToolDefinition> tools = new ArrayList<>();
      for (var item : accepted.properties()) {
        String remoteName = item.getValue().path("name").asText();
        McpToolRule rule = rule(server, item.getValue());
        if (item.getKey().startsWith("tools/") && !remoteName.isEmpty() && !rule.hidden()) {
          String name = McpToolNames.of(server, remoteName);
          ToolDefinition tool =
              tool(server, name, item.getValue(), rule, quarantined.contains(item.getKey()));
          if (McpToolMetadata.isAppOnly(McpToolMetadata.find(offer, "tools", remoteName))) {
            ((ObjectNode) tool.config()).put(McpToolMetadata.APP_ONLY, true);
          }
          if (offer.path(McpToolMetadata.VARIANTS).path(remoteName) instanceof ArrayNode pins) {
            ((ObjectNode) tool.config()).set(McpToolMetadata.VARIANTS, pins);
          }
          copyAccountPin(offer, item.getKey(), tool);
          tools.add(tool);
        }
      }
      if (offer.path("resources").isArray() || offer.path("resourceTemplates").isArray()) {
        tools.add(
            readOnlyTool(
                server, "read-resource", "Reads a resource of " + server.name(), "uri", "uri"));
      }
      if (offer.path("prompts").isArray()) {
        ToolDefinition getPrompt =
            readOnlyTool(
                server, "get-prompt", "Gets a prompt of " + server.name(), "name", "arguments");
        ObjectNode pins = ((ObjectNode) getPrompt.config()).putObject("pins");
        for (var item : accepted.properties()) {
          if (item.getKey().startsWith("prompts/")) {
            pins.put(item.getValue().path("name").asText(), McpPins.digest(item.getValue()));
            copyAccountPin(offer, item.getKey(), getPrompt);
          }
        }
        tools.add(getPrompt);
      }
      return tools;
    }

    private static void copyAccountPin(JsonNode offer, String key, ToolDefinition tool) {
      if (offer.path(McpAccountPin.FIELD).get(key) instanceof ObjectNode pin) {
        tool.config().withObjectProperty(McpAccountPin.FIELD).set(key, pin);
      }
    }

    private static McpToolRule rule(McpServerDefinition server, JsonNode item) {
      return server.tools().getOrDefault(item.path("name").asText(), McpToolRule.NONE);
    }

    private static ToolDefinition tool(
        McpServerDefinition server,
        String name,
        JsonNode item,
        McpToolRule rule,
        boolean quarantined) {
      ToolRisk risk = rule.risk().orElseGet(() -> riskFromHints(server, item));
      ObjectNode config = config(server);
      config.put("tool", item.path("name").asText()).put("pin", McpPins.digest(item));
      if (item.at("/annotations/readOnlyHint").asBoolean(false)) {
        config.put("reads", true);
      }
      if (rule.onUnknownOutcome().filter(it -> it == OnUnknownOutcome.ASK).isPresent()) {
        config.put("asks", true);
      }
      if (quarantined) {
        config.put("quarantined", true);
      }
      JsonNode schema = item.path("inputSchema");
      return new ToolDefinition(
              name,
              "mcp",
              item.path("description").asText(item.path("title").asText(name)),
              schema.isObject() ? schema : Json.object().put("type", "object"),
              Optional.empty(),
              risk,
              rule.onUnknownOutcome().orElseGet(() -> outcomePolicy(server, item, risk)),
              rule.timeout().orElse(server.timeout()),
              rule.approvers(),
              config)
          .withConfirm(rule.confirm())
          .withAction(rule.action())
          .withTaint(rule.taint())
          .withFailsWhen(rule.failsWhen())
          .withWaitWhileDown(server.waitWhileDown());
    }

    /** A server's own hints count only if the operator trusts them. */
    private static ToolRisk riskFromHints(McpServerDefinition server, JsonNode item) {
      JsonNode hints = item.path("annotations");
      if (!server.trustAnnotations()) {
        return server.risk();
      }
      if (hints.path("readOnlyHint").asBoolean(false)) {
        return ToolRisk.READ;
      }
      return hints.path("destructiveHint").asBoolean(true) ? ToolRisk.DESTRUCTIVE : ToolRisk.WRITE;
    }

    private static OnUnknownOutcome outcomePolicy(
        McpServerDefinition server, JsonNode item, ToolRisk risk) {
      boolean idempotent =
          server.trustAnnotations() && item.at("/annotations/idempotentHint").asBoolean(false);
      return risk == ToolRisk.READ || idempotent
          ? OnUnknownOutcome.IDEMPOTENT
          : OnUnknownOutcome.ASK;
    }

    private static ToolDefinition readOnlyTool(
        McpServerDefinition server,
        String operation,
        String description,
        String requiredArgument,
        String optionalArgument) {
      ObjectNode schema = Json.object().put("type", "object");
      ObjectNode properties = schema.putObject("properties");
      properties.putObject(requiredArgument).put("type", "string");
      if (!optionalArgument.equals(requiredArgument)) {
        properties.putObject(optionalArgument).put("type", "object");
      }
      schema.putArray("required").add(requiredArgument);
      return new ToolDefinition(
              server.name() + "." + operation,
              "mcp",
              description,
              schema,
              Optional.empty(),
              ToolRisk.READ,
              OnUnknownOutcome.IDEMPOTENT,
              server.timeout(),
              List.of(),
              config(server).put("does", operation))
          .withWaitWhileDown(server.waitWhileDown());
    }

    private static ObjectNode config(McpServerDefinition server) {
      ObjectNode config = Json.object().put("server", server.name());
      config.set("reach", Json.tree(server.reach()));
      server.session().ifPresent(it -> config.put("session", it.text()));
      return config;
    }
  }
}
