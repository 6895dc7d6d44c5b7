package io.signalbox.http.rest.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.access.ApiKeyRoutes;
import io.signalbox.http.rest.connection.SecretUseCheck;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.SingleTaskRunner;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.CredentialPlacement;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolCircuitBreakerConfig;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolHealth;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.tool.ToolTaint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The routes for declaring, reading and calling tools. */
public final class ToolRoutes {
  private static final List<String> KINDS = List.of("http", "sql", "a2a");
  private static final List<String> RISKS = List.of("read", "write", "destructive");
  private static final List<String> POLICIES = List.of("ask", "idempotent", "probe", "fail");

  /** The kinds of tool that are not stored through this route, and how to change them. */
  private static final Map<String, String> KIND_OWNERS =
      Map.of(
          "mcp", "is mcp; change the tool under 'tools' with PUT /v1/mcp-servers/NAME",
          "openapi",
              "is openapi; change the tool under 'tools' with PUT /v1/openapi-services/NAME");

  /** The fields in which workflows and MCP servers take credentials, and tools do not. */
  private static final List<String> IGNORED_CONFIG = List.of("authentication", "secrets");

  private static final String CREDENTIAL_REMEDY =
      "set config.credential to {secret: NAME}, or"
          + " configure the credential under signalbox.agents.tools.credentials and name it in"
          + " config.credential";
  private static final Pattern FIXED_ORIGIN = Pattern.compile("https?://[^/?#{}]+([/?#].*)?");
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  private final ModuleClients modules;
  private final NamedResourceHandler tools;
  private final SingleTaskRunner taskRunner;
  private final SecretUseCheck secrets;
  private final ToolHealth.Source toolHealth;
  private final ToolRenderer renderer;

  public ToolRoutes(
      ModuleClients modules,
      SingleTaskRunner taskRunner,
      ToolHealth.Source toolHealth,
      Map<String, String> missingCredentials,
      SecretUseCheck secrets) {
    this.secrets = secrets;
    this.renderer = new ToolRenderer(modules, missingCredentials);
    this.modules = modules;
    this.toolHealth = toolHealth;
    this.tools = new NamedResourceHandler(modules, "tool");
    this.taskRunner = taskRunner;
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/tools", this::list),
        HttpEndpoint.get("/v1/tools/{name}", this::get),
        HttpEndpoint.put("/v1/tools/{name}", this::put),
        HttpEndpoint.delete("/v1/tools/{name}", tools::delete),
        HttpEndpoint.post("/v1/tools/{name}/call", this::call)
            .requiresPermission("tool:{name}:call"));
  }

  private CompletionStage<ApiResponse> list(ApiCall call) {
    return tools
        .findPage(call)
        .thenCompose(
            page ->
                renderer
                    .load(call, page.items())
                    .thenApply(
                        render ->
                            ListResponses.resources(
                                call, page.items(), render, page.nextCursor())));
  }

  /** Returns the tool together with its health on the responding node. */
  private CompletionStage<ApiResponse> get(ApiCall call) {
    String name = ResourceNames.validOrNotFound("tool", call.path("name"));
    return tools
        .find(call, name)
        .thenCompose(
            tool -> renderer.load(call, List.of(tool)).thenApply(render -> render.apply(tool)))
        .thenApply(
            json -> {
              if (json.path("config").has("authentication")) {
                json.put(
                    "notice", "Calls do not use config.authentication; " + CREDENTIAL_REMEDY + ".");
              }
              toolHealth.of(call.tenant(), name).ifPresent(it -> json.set("health", Json.tree(it)));
              return ApiResponse.ok(json);
            });
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    String name = ResourceNames.requireValid("tool", call.path("name"));
    return tools
        .readDefinition(call, name, call.json())
        .thenApply(fields -> parseTool(name, fields))
        .thenCompose(
            tool -> secrets.require(call, secretsOf(tool)).thenCompose(_ -> store(call, tool)));
  }

  private static List<String> secretsOf(ToolDefinition tool) {
    return Stream.ofNullable(tool.config().at("/credential/secret").textValue()).toList();
  }

  private CompletionStage<ApiResponse> store(ApiCall call, ToolDefinition tool) {
    return modules
        .catalogFor(call)
        .ask(
            CatalogReply.Saved.class,
            replyTo ->
                new CatalogCommand.PutTool(
                    call.tenant(), tool, Json.tree(tool), call.caller().rights(), replyTo))
        .thenApply(tools::storedResponse);
  }

  private static ToolDefinition parseTool(String name, JsonFieldReader fields) {
    NamedResourceHandler.validateCommonFields(fields, name);
    fields.ignore("health", "notice", "approvalNeed");
    fields.requiredText("kind");
    fields.text("kind").map(KIND_OWNERS::get).ifPresent(it -> fields.addError("kind", it));
    String kind = fields.choice("kind", KINDS);
    String description = fields.requiredText("description");
    JsonNode parameters = fields.object("parameters").orElseGet(() -> defaultParameters(kind));
    Optional<JsonNode> result = fields.object("result");
    fields.requiredText("risk");
    ToolRisk risk = ToolRisk.parse(fields.choice("risk", RISKS));
    OnUnknownOutcome onUnknownOutcome = onUnknownOutcome(fields, risk);
    Duration timeout = fields.duration("timeout").orElse(DEFAULT_TIMEOUT);
    if (!timeout.isPositive() || timeout.compareTo(MAX_TIMEOUT) > 0) {
      fields.addError("timeout", "must be a positive duration of at most " + MAX_TIMEOUT);
    }
    List<String> approvers = fields.texts("approvers");
    Optional<ApprovalPolicy> approval = ApprovalPolicyParser.parse(fields, approvers);
    Optional<JsonNode> config = fields.object("config");
    JsonFieldReader configFields = fields.openObject("config");
    for (String field : IGNORED_CONFIG) {
      if (configFields.any(field).isPresent()) {
        configFields.addError(field, "is not supported by tools; " + CREDENTIAL_REMEDY);
      }
    }
    validateCredential(configFields, kind);
    if (kind.equals("sql")) {
      configFields.requiredText("datasource");
      configFields.requiredText("query");
    } else {
      configFields.requiredText("url");
    }
    if (onUnknownOutcome == OnUnknownOutcome.PROBE) {
      validateProbe(fields, configFields, kind);
    }
    Optional<ToolTaint> taint = ToolTaintParser.parse(fields);
    Optional<ToolCircuitBreakerConfig> circuitBreaker = CircuitBreakerParser.parse(fields);
    Optional<String> connector =
        fields.matching("connector", ResourceNames.PATTERN, ResourceNames.RULE);
    fields.validate();
    return new ToolDefinition(
        name,
        kind,
        description,
        parameters,
        result,
        risk,
        onUnknownOutcome,
        timeout,
        approvers,
        config.orElseGet(Json::object),
        approval,
        taint,
        circuitBreaker,
        connector);
  }

  /** A credential is the name of one in the settings, or an object that names a secret. */
  private static void validateCredential(JsonFieldReader config, String kind) {
    JsonNode credential = config.any("credential").orElseGet(NullNode::getInstance);
    if (credential.isNull() || credential.isTextual()) {
      return;
    }
    if (!credential.isObject() || !kind.equals("http")) {
      config.addError(
          "credential",
          "must be the name of a configured credential; an http tool also takes {secret: NAME}");
      return;
    }
    JsonFieldReader fields = config.openObject("credential");
    fields.requiredText("secret");
    var _ = CredentialPlacement.parse(fields);
    credential
        .propertyStream()
        .map(Map.Entry::getKey)
        .filter(it -> !List.of("secret", "scheme", "keyName").contains(it))
        .forEach(it -> fields.addError(it, "is not a known field; use secret, scheme and keyName"));
    JsonNode probe = config.any("probe").orElseGet(Json::object);
    for (String url :
        List.of(config.any("url").map(JsonNode::asText).orElse(""), probe.path("url").asText())) {
      if (!url.isEmpty() && !FIXED_ORIGIN.matcher(url).matches()) {
        config.addError("credential", "cannot be sent to an address whose host is a placeholder");
      }
    }
  }

  private static JsonNode defaultParameters(String kind) {
    ObjectNode schema = Json.object().put("type", "object");
    if (kind.equals("a2a")) {
      // Taint tracking treats a description that reads like an order as untrusted content.
      schema.putArray("required").add("message");
      ObjectNode properties = schema.putObject("properties");
      properties.putObject("message").put("type", "string");
      properties.putObject("data").put("type", "object");
      properties
          .putObject("taskId")
          .put("type", "string")
          .put(
              "description",
              "The taskId of an earlier result whose state is input-required or auth-required. With an empty message, the result is the current state of that task.");
      properties
          .putObject("contextId")
          .put("type", "string")
          .put(
              "description",
              "The contextId of an earlier result, which keeps a follow-up in the same conversation.");
    }
    return schema;
  }

  /** By default a read is sent again, and a person resolves the outcome of any other call. */
  private static OnUnknownOutcome onUnknownOutcome(JsonFieldReader fields, ToolRisk risk) {
    Optional<String> configured = fields.text("onUnknownOutcome");
    fields.choice("onUnknownOutcome", POLICIES);
    return configured
        .filter(POLICIES::contains)
        .map(OnUnknownOutcome::parse)
        .orElse(risk == ToolRisk.READ ? OnUnknownOutcome.IDEMPOTENT : OnUnknownOutcome.ASK);
  }

  private static void validateProbe(JsonFieldReader fields, JsonFieldReader config, String kind) {
    if (!kind.equals("http")) {
      fields.addError(
          "onUnknownOutcome",
          "cannot be probe, because tools of kind " + kind + " do not support probing");
    } else if (config
        .object("probe")
        .filter(it -> it.path("url").asText().contains("{idempotencyKey}"))
        .isEmpty()) {
      config.addError(
          "probe",
          "must have a url that contains {idempotencyKey}, so that the call can be looked up");
    }
  }

  private CompletionStage<ApiResponse> call(ApiCall call) {
    String name = ResourceNames.validOrNotFound("tool", call.path("name"));
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    JsonNode arguments = fields.object("arguments").orElseGet(Json::object);
    Optional<String> onBehalfOf =
        fields.matching("onBehalfOf", ApiKeyRoutes.PRINCIPAL, ApiKeyRoutes.PRINCIPAL_RULE);
    fields.validate();
    ObjectNode input = Json.object().put("tool", name);
    input.set("arguments", arguments);
    return modules
        .catalogFor(call)
        .ask(
            CatalogReply.Exists.class,
            replyTo -> new CatalogCommand.HasTool(call.tenant(), name, replyTo))
        .thenCompose(_ -> onBehalfOf(call, name, onBehalfOf))
        .thenCompose(actFor -> taskRunner.run(actFor, "call-tool", input, ToolRoutes::result));
  }

  /**
   * Returns the same request with only the permissions that both the caller and the represented
   * principal have.
   */
  private CompletionStage<ApiCall> onBehalfOf(
      ApiCall call, String tool, Optional<String> onBehalfOf) {
    if (onBehalfOf.isEmpty()) {
      return CompletableFuture.completedStage(call);
    }
    String actFor = "act-for:" + onBehalfOf.get();
    if (!call.caller().rights().allowsInAnyNamespace(actFor)) {
      throw ProblemException.notPermitted(actFor);
    }
    return modules
        .access()
        .authenticator()
        .actFor(call.caller(), onBehalfOf.get())
        .thenApply(
            principal -> {
              String permission = "tool:" + tool + ":call";
              if (!principal.rights().allowsInAnyNamespace(permission)) {
                throw ProblemException.notPermitted(permission);
              }
              return call.withPrincipal(principal);
            });
  }

  private static ApiResponse result(RunView run) {
    ObjectNode body = Json.object();
    body.set("result", run.output().orElseGet(Json::object));
    return ApiResponse.ok(body.put("run", run.id()));
  }
}
