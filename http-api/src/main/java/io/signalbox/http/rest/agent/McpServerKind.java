package io.signalbox.http.rest.agent;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.connection.SecretUseCheck;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.http.rest.support.DefinitionCredentials;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.McpServerCatalog;
import io.signalbox.protocol.mcp.McpServerDefinition;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.mcp.McpSessionScope;
import io.signalbox.protocol.mcp.McpToolRule;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.support.json.Slip;
import io.signalbox.protocol.tool.ActionDeclaration;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Federated MCP servers. Declaring one can start a program, so it requires an administrator. A
 * server has no versions, and its responses include its status.
 */
public record McpServerKind(SecretUseCheck secrets) implements ResourceKind<McpServerDefinition> {
  private static final List<String> TRANSPORTS = List.of("http", "stdio");
  private static final List<String> SESSIONS = List.of("caller", "run", "shared");
  private static final List<String> RISKS = List.of("read", "write", "destructive");
  private static final List<String> POLICIES = List.of("ask", "idempotent", "fail");
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);
  private static final String UNKNOWN_TOOL =
      "names no known tool; use the server's own name, without the prefix";
  private static final List<String> STATUS_FIELDS =
      List.of("health", "trouble", "since", "seenAt", "offered", "changes", "leftOut");
  private static final Set<String> CREDENTIAL_HEADERS =
      Set.of("authorization", "proxy-authorization", "cookie", "x-api-key", "api-key");

  @Override
  public Identity identity() {
    return new Identity(ResourceId.MCP_SERVER, "/v1/mcp-servers", ResourceAccess.ADMIN_WRITES);
  }

  @Override
  public String displayName() {
    return "server";
  }

  @Override
  public Catalog.Page findPage(ResourceContext context) {
    return new Catalog.Page(load(context, Optional.empty()), Optional.empty());
  }

  @Override
  public CatalogResource find(ResourceContext context, String name) {
    return load(context, Optional.of(ResourceNames.validOrNotFound("server", name))).getFirst();
  }

  @Override
  public Catalog.Saved store(ResourceContext context, String name, McpServerDefinition server) {
    secrets.require(context.call(), server.reach().secretReferences());
    ConnectionTarget.of(name, server.reach())
        .ifPresent(it -> UserAuthenticationCheck.require(context, secrets, it));
    McpServerCatalog asAuthor = context.modules().catalogFor(context.call()).mcpServers();
    McpServerStatus stored = join(asAuthor.put(context.tenant(), server));
    return new Catalog.Saved(toResource(stored, mayReview(context)), false);
  }

  /** The tools of a server at a new address are not known yet. */
  @Override
  public List<Slip> findSlips(
      ResourceContext context, String name, McpServerDefinition server, JsonNode definition) {
    List<McpServerStatus> stored =
        join(servers(context).list(context.tenant(), Optional.empty())).stream()
            .filter(it -> it.server().name().equals(name))
            .toList();
    Stream<Slip> unmatched =
        stored.stream()
            .filter(it -> it.server().reach().equals(server.reach()))
            .flatMap(it -> it.unmatchedSafeguardsOf(server).stream())
            .map(
                it ->
                    new Slip(
                        JsonPointer.compile("/tools").appendProperty(it).toString(),
                        UNKNOWN_TOOL,
                        true));
    List<String> unknown =
        stored.stream().flatMap(it -> it.unmatchedSafeguards().stream()).toList();
    List<Slip> dropped = findDropped(context, name, definition, it -> !unknown.contains(it));
    return Stream.concat(unmatched, dropped.stream()).toList();
  }

  @Override
  public void delete(ResourceContext context, String name) {
    ResourceNames.requireValid("server", name);
    join(servers(context).delete(context.tenant(), name));
  }

  @Override
  public List<HttpEndpoint> extraEndpoints(ModuleClients modules) {
    return List.of(
        HttpEndpoint.post(
                path() + "/{name}/accept",
                Urgency.ORDINARY,
                call -> acceptChanges(new ResourceContext(call, modules)))
            .requires("admin:mcp-server:accept", OwnerRule.NONE));
  }

  private ApiResponse acceptChanges(ResourceContext context) {
    String name = ResourceNames.requireValid("server", context.call().path("name"));
    JsonFieldReader fields = JsonFieldReader.of(context.call().jsonOrEmpty());
    List<String> items = fields.texts("items");
    fields.validate();
    join(servers(context).acceptChanges(context.tenant(), name, items));
    return ApiResponse.ok(describe(context, name));
  }

  private List<CatalogResource> load(ResourceContext context, Optional<String> name) {
    boolean mayReview = mayReview(context);
    var listed = servers(context).list(context.tenant(), name);
    return join(listed).stream().map(it -> toResource(it, mayReview)).toList();
  }

  private static McpServerCatalog servers(ResourceContext context) {
    return context.modules().catalog().mcpServers();
  }

  private static boolean mayReview(ResourceContext context) {
    return Stream.of("admin:mcp-server:write", "admin:mcp-server:accept")
        .anyMatch(context.call().caller().rights()::allowsInAnyNamespace);
  }

  @Override
  public McpServerDefinition parse(String name, JsonFieldReader fields) {
    STATUS_FIELDS.forEach(fields::ignore);
    fields.ignoreIfEmpty("args", "env", "headers");
    String transport = fields.requiredChoice("transport", TRANSPORTS);
    McpTransportConfig connection =
        transport.equals("stdio")
            ? new McpTransportConfig.Stdio(
                fields.requiredText("command"),
                fields.texts("args"),
                fields.textMap("env"),
                fields.textMap("secrets"))
            : parseHttp(fields);
    String prefix = fields.any("prefix").map(JsonNode::asText).orElse(name + ".");
    ToolRisk risk = parseRisk(fields).orElse(ToolRisk.WRITE);
    Optional<JsonNode> trust = fields.any("trustAnnotations");
    if (trust.filter(it -> !it.isBoolean()).isPresent()) {
      fields.addError("trustAnnotations", "must be true or false");
    }
    return new McpServerDefinition(
        name,
        fields.text("description").orElse(""),
        prefix,
        connection,
        fields.duration("timeout").orElse(DEFAULT_TIMEOUT),
        risk,
        trust.map(JsonNode::asBoolean).orElse(false),
        parseToolRules(fields),
        fields
            .text("session")
            .map(_ -> fields.choice("session", SESSIONS))
            .map(McpSessionScope::parse),
        ToolKind.parseWaitWhileDown(fields));
  }

  private static Map<String, McpToolRule> parseToolRules(JsonFieldReader fields) {
    Map<String, McpToolRule> rules = new LinkedHashMap<>();
    JsonNode tools = fields.object("tools").orElseGet(Json::object);
    Optional<JsonFieldReader> all = fields.optionalObject("tools");
    for (String key : tools.propertyStream().map(Map.Entry::getKey).toList()) {
      all.flatMap(it -> it.optionalObject(key)).ifPresent(it -> rules.put(key, parseToolRule(it)));
    }
    return rules;
  }

  private static McpToolRule parseToolRule(JsonFieldReader fields) {
    return new McpToolRule(
        parseRisk(fields),
        fields
            .text("onUnknownOutcome")
            .map(_ -> OnUnknownOutcome.parse(fields.choice("onUnknownOutcome", POLICIES))),
        fields.duration("timeout"),
        fields.texts("approvers"),
        isHidden(fields),
        fields.flag("confirm", false),
        ActionDeclaration.parse(fields),
        Expressions.parseField(fields, "failsWhen"),
        ToolTaintParser.parse(fields));
  }

  /** Text such as {@code yes} is refused, because reading it as false would offer the tool. */
  private static boolean isHidden(JsonFieldReader fields) {
    JsonNode value = fields.any("hidden").orElseGet(Json::object);
    boolean isSpelledOut = value.isNumber() || value.asText().matches("true|false");
    return isSpelledOut ? value.asBoolean() : fields.flag("hidden", false);
  }

  private static Optional<ToolRisk> parseRisk(JsonFieldReader fields) {
    return fields.text("risk").map(_ -> ToolRisk.parse(fields.choice("risk", RISKS)));
  }

  /**
   * Returns the definition, the current status and the changes that await acceptance. It includes
   * the names of secrets but never their values.
   */
  @Override
  public ObjectNode toJson(CatalogResource stored) {
    return DefinitionCredentials.mask(name(), (ObjectNode) stored.body());
  }

  @Override
  public ObjectNode toSpec(ObjectNode response) {
    return response.remove(STATUS_FIELDS);
  }

  private CatalogResource toResource(McpServerStatus it, boolean mayReview) {
    ObjectNode json = Json.object();
    if (Json.tree(it.server()) instanceof ObjectNode definition) {
      JsonNode connection = definition.remove("reach");
      json.setAll(definition);
      if (connection instanceof ObjectNode fields) {
        json.setAll(fields);
      }
    }
    json.put("digest", it.digest()).put("health", it.health());
    it.trouble().ifPresent(reason -> json.put("trouble", reason));
    it.since().ifPresent(at -> json.put("since", at.toString()));
    it.seenAt().ifPresent(at -> json.put("seenAt", at.toString()));
    it.offered().ifPresent(offer -> json.set("offered", offer));
    json.set("changes", Json.tree(it.changes()));
    if (it.hasAccounts() && !mayReview) {
      // A form that is not accepted yet may have the text of somebody's account.
      ArrayNode changes = json.putArray("changes");
      it.changes().stream()
          .filter(change -> !change.item().contains("@"))
          .forEach(
              change -> changes.addObject().put("item", change.item()).put("kind", change.kind()));
      if (!changes.isEmpty()) {
        json.remove("offered");
      }
    }
    var leftOut = it.leftOut().filter(out -> !out.isEmpty());
    leftOut.ifPresent(omitted -> json.set("leftOut", Json.tree(omitted)));
    it.server().tools().keySet().stream().sorted().forEach(tool -> addWarnings(json, it, tool));
    return new CatalogResource(
        name(), "", it.server().name(), "", it.digest(), json, "", Instant.EPOCH);
  }

  /** Until the server's tools are known, only an override with the default prefix is doubted. */
  private static void addWarnings(ObjectNode json, McpServerStatus status, String tool) {
    JsonPointer at = JsonPointer.compile("/tools").appendProperty(tool);
    JsonNode known = status.accepted().orElseGet(Json::object);
    String prefix = status.server().name() + ".";
    if (known.isEmpty() ? tool.startsWith(prefix) : !known.has("tools/" + tool)) {

      json.withArray("warnings").add(Json.tree(new ValidationError(at.toString(), UNKNOWN_TOOL)));
    }
    ActionDeclaration.addWarnings(json, at, known.path("tools/" + tool).path("inputSchema"));
  }

  /**
   * Requires a server's credentials to be references to secrets, because its definition is stored,
   * listed and journaled with each call.
   */
  private static McpTransportConfig parseHttp(JsonFieldReader fields) {
    String url = fields.requiredText("url");
    Map<String, String> headers = fields.textMap("headers");
    for (String header : headers.keySet()) {
      if (CREDENTIAL_HEADERS.contains(header.toLowerCase(Locale.ROOT))) {
        fields
            .nestedObject("headers")
            .addError(header, "is a credential: name its secret under 'secrets' instead");
      }
    }
    var access = UserAuthenticationCheck.parse(fields, url);
    return new McpTransportConfig.Http(
        url, headers, fields.textMap("secrets"), access.authentication(), access.tls());
  }
}
