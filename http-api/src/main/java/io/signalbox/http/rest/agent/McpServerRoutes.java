package io.signalbox.http.rest.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.connection.SecretUseCheck;
import io.signalbox.http.rest.support.DefinitionCredentials;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.mcp.McpServerDefinition;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.mcp.McpToolRule;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The routes for declaring and inspecting federated MCP servers, and for accepting changes to what
 * they offer.
 */
public final class McpServerRoutes {
  private static final String KIND = "mcp-server";
  private static final List<String> TRANSPORTS = List.of("http", "stdio");
  private static final List<String> RISKS = List.of("read", "write", "destructive");
  private static final List<String> POLICIES = List.of("ask", "idempotent", "fail");
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

  private final ModuleClients modules;
  private final SecretUseCheck secrets;

  public McpServerRoutes(ModuleClients modules, SecretUseCheck secrets) {
    this.secrets = secrets;
    this.modules = modules;
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/mcp-servers", this::list),
        HttpEndpoint.get("/v1/mcp-servers/{name}", this::get),
        // Declaring a server can start a program, so it requires an administrator.
        HttpEndpoint.put("/v1/mcp-servers/{name}", this::put).admin(),
        HttpEndpoint.delete("/v1/mcp-servers/{name}", this::delete).admin(),
        HttpEndpoint.post("/v1/mcp-servers/{name}/accept", this::accept).admin());
  }

  private CompletionStage<ApiResponse> list(ApiCall call) {
    return loadStatuses(call, Optional.empty())
        .thenApply(
            it ->
                QueryParameters.pageResponse(
                    it.stream().map(McpServerRoutes::toJson).toList(), Optional.empty()));
  }

  private CompletionStage<ApiResponse> get(ApiCall call) {
    String name = ResourceNames.validOrNotFound("server", call.path("name"));
    return loadStatuses(call, Optional.of(name))
        .thenApply(it -> ApiResponse.ok(toJson(it.getFirst())));
  }

  private CompletionStage<List<McpServerStatus>> loadStatuses(ApiCall call, Optional<String> name) {
    return modules
        .catalog()
        .ask(
            CatalogReply.McpStatuses.class,
            replyTo -> new CatalogCommand.GetMcpStatus(Optional.of(call.tenant()), name, replyTo))
        .thenApply(CatalogReply.McpStatuses::standings);
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    String name = ResourceNames.requireValid("server", call.path("name"));
    return DefinitionCredentials.accept(
            KIND,
            call.json(),
            () ->
                loadStatuses(call, Optional.of(name))
                    .thenApply(it -> toUnmaskedJson(it.getFirst())))
        .thenApply(body -> parseServer(name, JsonFieldReader.of(body)))
        .thenCompose(
            server ->
                secrets
                    .require(call, server.reach().secretReferences())
                    .thenCompose(_ -> store(call, server)));
  }

  private CompletionStage<ApiResponse> store(ApiCall call, McpServerDefinition server) {
    return modules
        .catalog()
        .ask(
            CatalogReply.McpStatuses.class,
            replyTo -> new CatalogCommand.PutMcpServer(call.tenant(), server, replyTo))
        .thenApply(it -> ApiResponse.ok(toJson(it.standings().getFirst())));
  }

  private CompletionStage<ApiResponse> delete(ApiCall call) {
    String name = ResourceNames.requireValid("server", call.path("name"));
    return modules
        .catalog()
        .ask(
            CatalogReply.Deleted.class,
            replyTo -> new CatalogCommand.DeleteMcpServer(call.tenant(), name, replyTo))
        .thenApply(_ -> ApiResponse.noContent());
  }

  private CompletionStage<ApiResponse> accept(ApiCall call) {
    String name = ResourceNames.requireValid("server", call.path("name"));
    JsonFieldReader fields = JsonFieldReader.of(call.jsonOrEmpty());
    List<String> items = fields.texts("items");
    fields.validate();
    return modules
        .catalog()
        .ask(
            CatalogReply.McpStatuses.class,
            replyTo -> new CatalogCommand.AcceptMcpChanges(call.tenant(), name, items, replyTo))
        .thenCompose(_ -> loadStatuses(call, Optional.of(name)))
        .thenApply(it -> ApiResponse.ok(toJson(it.getFirst())));
  }

  private static McpServerDefinition parseServer(String name, JsonFieldReader fields) {
    fields.ignore(
        "digest",
        "health",
        "trouble",
        "since",
        "seenAt",
        "offered",
        "changes",
        "leftOut",
        "warnings");
    if (!fields.text("name").orElse(name).equals(name)) {
      fields.addError("name", "must be the name in the path, " + name);
    }
    fields.requiredText("transport");
    String transport = fields.choice("transport", TRANSPORTS);
    McpTransportConfig connection =
        transport.equals("stdio")
            ? new McpTransportConfig.Stdio(
                fields.requiredText("command"),
                fields.texts("args"),
                fields.textMap("env"),
                fields.textMap("secrets"))
            : new McpTransportConfig.Http(
                fields.requiredText("url"),
                fields.textMap("headers"),
                fields.textMap("secrets"),
                fields.object("authentication"));
    McpCredentialValidator.validate(connection, fields);
    String prefix = fields.any("prefix").map(JsonNode::asText).orElse(name + ".");
    ToolRisk risk =
        fields.text("risk").isEmpty() ? ToolRisk.WRITE : parseRisk(fields.choice("risk", RISKS));
    Optional<JsonNode> trust = fields.any("trustAnnotations");
    if (trust.filter(it -> !it.isBoolean()).isPresent()) {
      fields.addError("trustAnnotations", "must be true or false");
    }
    McpServerDefinition server =
        new McpServerDefinition(
            name,
            fields.text("description").orElse(""),
            prefix,
            connection,
            fields.duration("timeout").orElse(DEFAULT_TIMEOUT),
            risk,
            trust.map(JsonNode::asBoolean).orElse(false),
            parseToolRules(fields));
    fields.validate();
    return server;
  }

  private static Map<String, McpToolRule> parseToolRules(JsonFieldReader fields) {
    Map<String, McpToolRule> rules = new LinkedHashMap<>();
    Optional<JsonNode> toolsNode = fields.object("tools");
    if (toolsNode.isPresent()) {
      JsonFieldReader toolFields = fields.nestedObject("tools");
      toolsNode
          .get()
          .fieldNames()
          .forEachRemaining(
              tool -> {
                if (toolFields.object(tool).isPresent()) {
                  rules.put(tool, parseToolRule(toolFields.nestedObject(tool)));
                }
              });
    }
    return rules;
  }

  private static McpToolRule parseToolRule(JsonFieldReader fields) {
    Optional<ToolRisk> risk =
        fields.text("risk").isEmpty()
            ? Optional.empty()
            : Optional.of(parseRisk(fields.choice("risk", RISKS)));
    Optional<OnUnknownOutcome> onUnknownOutcome =
        fields.text("onUnknownOutcome").isEmpty()
            ? Optional.empty()
            : Optional.of(fields.choice("onUnknownOutcome", POLICIES))
                .filter(POLICIES::contains)
                .map(OnUnknownOutcome::parse);
    return new McpToolRule(
        risk,
        onUnknownOutcome,
        fields.duration("timeout"),
        fields.texts("approvers"),
        isHidden(fields));
  }

  /** Text such as {@code yes} is refused, because reading it as false would offer the tool. */
  private static boolean isHidden(JsonFieldReader fields) {
    JsonNode value = fields.any("hidden").orElseGet(Json::object);
    boolean isSpelledOut = value.isNumber() || value.asText().matches("true|false");
    return isSpelledOut ? value.asBoolean() : fields.flag("hidden", false);
  }

  private static ToolRisk parseRisk(String text) {
    return RISKS.contains(text) ? ToolRisk.parse(text) : ToolRisk.WRITE;
  }

  /**
   * Returns the definition, the current status and the changes that await acceptance. It includes
   * the names of secrets but never their values.
   */
  private static ObjectNode toJson(McpServerStatus it) {
    return DefinitionCredentials.mask(KIND, toUnmaskedJson(it));
  }

  private static ObjectNode toUnmaskedJson(McpServerStatus it) {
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
    it.leftOut()
        .filter(out -> !out.isEmpty())
        .ifPresent(omitted -> json.set("leftOut", Json.tree(omitted)));
    return json;
  }
}
