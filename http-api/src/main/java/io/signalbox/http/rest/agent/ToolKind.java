package io.signalbox.http.rest.agent;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.connection.SecretUseCheck;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.SimilarNames;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.support.json.Slip;
import io.signalbox.protocol.tool.ActionDeclaration;
import io.signalbox.protocol.tool.CredentialPlacement;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolCircuitBreakerConfig;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolHealth;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.tool.ToolTaint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tools. A response also tells whether a tool needs approval and which credentials it lacks. */
public record ToolKind(
    Function<String, Map<String, String>> missingCredentials,
    ToolHealth.Source health,
    SecretUseCheck secrets)
    implements ResourceKind<ToolDefinition> {
  private static final List<String> KINDS = List.of("http", "sql", "a2a");
  private static final List<String> RISKS = List.of("read", "write", "destructive");
  private static final List<String> POLICIES = List.of("ask", "idempotent", "probe", "fail");

  /** The kinds of tool that are not stored through this route, and how to change them. */
  private static final Map<String, String> KIND_OWNERS =
      Map.of(
          "mcp", "is mcp; change the tool under 'tools' with PUT /v1/mcp-servers/NAME",
          "openapi",
              "is openapi; change the tool under 'tools' with PUT /v1/openapi-services/NAME");

  private static final String CREDENTIAL_REMEDY =
      "set config.credential to {secret: NAME}, or"
          + " configure the credential under signalbox.agents.tools.credentials and name it in"
          + " config.credential";
  private static final List<String> CONSTRAINTS =
      List.of(
          ("type enum const required properties additionalProperties items pattern minimum maximum"
                  + " exclusiveMinimum exclusiveMaximum multipleOf minLength maxLength minItems maxItems uniqueItems")
              .split(" "));
  private static final int MAX_MISSPELT = 20;
  private static final Pattern FIXED_ORIGIN = Pattern.compile("https?://[^/?#{}]+([/?#].*)?");
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  @Override
  public Identity identity() {
    return new Identity(ResourceId.TOOL, "/v1/tools", ResourceAccess.SHARED_BY_NAMESPACES);
  }

  @Override
  public Function<CatalogResource, ObjectNode> renderer(
      ResourceContext context, List<CatalogResource> tools) {
    List<String> names = tools.stream().map(CatalogResource::name).toList();
    JsonNode needs =
        join(context.modules().access().policies().findApprovalNeeds(context.tenant(), names));
    Map<String, String> remedies = missingCredentials.apply(context.tenant());
    return tool -> {
      ObjectNode json = toJson(tool);
      Optional.ofNullable(remedies.get(tool.name()))
          .ifPresent(it -> json.put("missingCredentials", it));
      needs.optional(tool.name()).ifPresent(it -> json.set("approvalNeed", it));
      return json;
    };
  }

  /** Adds the tool's health on the responding node. */
  @Override
  public ObjectNode describe(ResourceContext context, String name) {
    ObjectNode json = ResourceKind.super.describe(context, name);
    if (json.path("config").has("authentication")
        && !json.at("/config/authentication").has("user")
        && UpstreamAccess.of(json.path("config")).sharedPolicy().isEmpty()) {
      json.put("notice", "Calls do not use config.authentication; " + CREDENTIAL_REMEDY + ".");
    }
    health.of(context.tenant(), name).ifPresent(it -> json.set("health", Json.tree(it)));
    return json;
  }

  @Override
  public ObjectNode describeSaved(CatalogResource stored) {
    ObjectNode json = toJson(stored);
    return ActionDeclaration.addWarnings(json, JsonPointer.empty(), json.path("parameters"));
  }

  @Override
  public ObjectNode toSpec(ObjectNode response) {
    if (response.path("taint") instanceof ObjectNode taint) {
      String results = taint.path("trusted").asBoolean() ? "trusted" : "untrusted";
      taint.put("results", results).remove("trusted");
    }
    return response.remove(List.of("health", "approvalNeed"));
  }

  @Override
  public Catalog.Saved store(ResourceContext context, String name, ToolDefinition tool) {
    ConnectionTarget.of(tool)
        .ifPresent(it -> UserAuthenticationCheck.require(context, secrets, it));
    Optional<String> twin = findGuardedTwin(context, tool);
    Catalog.Saved saved = context.save(catalog -> catalog.putTool(context.call().caller(), tool));
    ObjectNode body = saved.resource().body().deepCopy();
    twin.map(
            "does not share the identity of the tool %s, which calls the same address; if both have the same effect, give them an action.identity and the same action.name"
                ::formatted)
        .ifPresent(
            it ->
                body.withArrayProperty("warnings")
                    .add(Json.tree(new ValidationError("/action", it))));
    return new Catalog.Saved(saved.resource().withBody(body), saved.created());
  }

  /** Finds a visible tool with the same method and URL whose identity this tool would escape. */
  private static Optional<String> findGuardedTwin(ResourceContext context, ToolDefinition tool) {
    if (!tool.kind().equals("http")
        || tool.risk() == ToolRisk.READ
        || tool.action().flatMap(ActionDeclaration::name).isPresent()) {
      return Optional.empty();
    }
    boolean hasIdentity = tool.action().filter(it -> !it.identity().isEmpty()).isPresent();
    var listing = join(context.modules().catalog().mcpServers().listing(context.tenant()));
    return listing.definitions().entrySet().stream()
        .filter(it -> listing.owners().allowsUse(context.call().visibility(), it.getKey()))
        .map(Map.Entry::getValue)
        .filter(it -> !it.name().equals(tool.name()) && !it.body().at("/action/identity").isEmpty())
        .filter(it -> addressOf(it.body().path("config")).equals(addressOf(tool.config())))
        .filter(
            it ->
                !hasIdentity
                    || !(it.body().path("config").equals(tool.config())
                        || it.body().at("/action/name").asText().equals(tool.name())))
        .map(CatalogResource::name)
        .findFirst();
  }

  private static String addressOf(JsonNode config) {
    return config.path("method").asText().toLowerCase(Locale.ROOT)
        + " "
        + config.path("url").asText();
  }

  @Override
  public List<Slip> findSlips(
      ResourceContext context, String name, ToolDefinition tool, JsonNode definition) {
    return Stream.concat(
            findDropped(context, name, definition, _ -> true).stream(),
            findMisspelt(JsonPointer.compile("/parameters"), tool.parameters()).stream())
        .toList();
  }

  /** Finds the misspelt constraints of a JSON Schema, which a validator ignores. */
  private static List<Slip> findMisspelt(JsonPointer at, JsonNode schema) {
    List<Slip> found = new ArrayList<>();
    schema.forEachEntry(
        (keyword, value) -> {
          JsonPointer own = at.appendProperty(keyword);
          switch (keyword) {
            case "properties", "$defs" ->
                value.forEachEntry(
                    (name, it) -> found.addAll(findMisspelt(own.appendProperty(name), it)));
            case "items", "additionalProperties" -> found.addAll(findMisspelt(own, value));
            case "allOf", "anyOf", "oneOf" -> {
              for (int i = 0; i < value.size(); i++) {
                found.addAll(findMisspelt(own.appendIndex(i), value.path(i)));
              }
            }
            default ->
                SimilarNames.closest(keyword, CONSTRAINTS, 1)
                    .filter(it -> !it.equals(keyword))
                    .ifPresent(
                        it ->
                            found.add(
                                new Slip(
                                    own.toString(),
                                    "has no effect; did you mean '" + it + "'?",
                                    true)));
          }
        });
    return found.stream().limit(MAX_MISSPELT).toList();
  }

  @Override
  public ToolDefinition parse(String name, JsonFieldReader fields) {
    return read(name, fields);
  }

  /** Parses a tool without a gateway. */
  public static ToolDefinition read(String name, JsonFieldReader fields) {
    fields.ignore("health", "notice", "approvalNeed");
    fields.requiredText("kind");
    fields.text("kind").map(KIND_OWNERS::get).ifPresent(it -> fields.addError("kind", it));
    String kind = fields.choice("kind", KINDS);
    String description = fields.requiredText("description");
    JsonNode parameters = fields.object("parameters").orElseGet(() -> defaultParameters(kind));
    Optional<JsonNode> result = fields.object("result");
    ToolRisk risk = ToolRisk.parse(fields.requiredChoice("risk", RISKS));
    OnUnknownOutcome onUnknownOutcome = onUnknownOutcome(fields, risk);
    Duration timeout = fields.duration("timeout").orElse(DEFAULT_TIMEOUT);
    if (!timeout.isPositive() || timeout.compareTo(MAX_TIMEOUT) > 0) {
      fields.addError("timeout", "must be a positive duration of at most " + MAX_TIMEOUT);
    }
    List<String> approvers = fields.texts("approvers");
    Optional<ApprovalPolicy> approval = ApprovalPolicyParser.parse(fields, approvers);
    Optional<JsonNode> config = fields.object("config");
    JsonFieldReader configFields = fields.lenientObject("config");
    boolean isPersonal = config.filter(it -> it.path("authentication").has("user")).isPresent();
    if (config.filter(it -> it.hasNonNull("authentication") || it.hasNonNull("tls")).isPresent()) {
      UserAuthenticationCheck.validateTool(fields, kind, config.orElseThrow());
    }
    if (configFields.any("secrets").isPresent()) {
      configFields.addError("secrets", "is not supported by tools; " + CREDENTIAL_REMEDY);
    }
    if (isPersonal && configFields.any(ActingAccount.FIELD).isPresent()) {
      configFields.addError(ActingAccount.FIELD, "is set by the gateway for each call; remove it");
    }
    validateCredential(configFields, kind);
    if (kind.equals("sql")) {
      configFields.requiredText("datasource");
      configFields.requiredText("query");
      configFields.any("rowLimit");
    } else {
      configFields.requiredText("url");
      Stream.of("authentication", "tls").forEach(configFields::any);
    }
    if (kind.equals("http")) {
      Stream.of("method", "output", "idempotencyHeader").forEach(configFields::any);
      configFields.templates("headers", "query", "body");
      if (configFields.any("probe").filter(JsonNode::isObject).isPresent()) {
        configFields.lenientObject("probe").any("url");
      }
    }
    if (onUnknownOutcome == OnUnknownOutcome.PROBE) {
      validateProbe(fields, configFields, kind);
    }
    Optional<ToolTaint> taint = ToolTaintParser.parse(fields);
    Optional<ToolCircuitBreakerConfig> circuitBreaker =
        fields.optionalObject("fuse").map(ToolKind::parseCircuitBreaker);
    Optional<String> connector =
        fields.matching("connector", ResourceNames.PATTERN, ResourceNames.RULE);
    boolean confirm = fields.flag("confirm", false);
    Optional<ActionDeclaration> action = ActionDeclaration.parse(fields);
    if (action.isPresent() && risk == ToolRisk.READ) {
      fields.addError(ActionDeclaration.FIELD, "needs the risk write or destructive");
    }
    Optional<Duration> waitWhileDown = parseWaitWhileDown(fields);
    Optional<String> failsWhen = Expressions.parseField(fields, "failsWhen");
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
        connector,
        confirm,
        action,
        failsWhen,
        waitWhileDown);
  }

  static Optional<Duration> parseWaitWhileDown(JsonFieldReader fields) {
    Optional<Duration> wait = fields.duration("waitWhileDown");
    if (wait.filter(it -> it.isNegative() || it.compareTo(Duration.ofDays(1)) > 0).isPresent()) {
      fields.addError("waitWhileDown", "must be a duration from PT0S to P1D");
    }
    return wait;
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
    var fieldNames = credential.propertyStream().map(Map.Entry::getKey);
    fieldNames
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
      String aboutTask =
          "The taskId of an earlier result whose state is input-required or auth-required. With an empty message, the result is the current state of that task.";
      properties.putObject("taskId").put("type", "string").put("description", aboutTask);
      String aboutContext =
          "The contextId of an earlier result, which keeps a follow-up in the same conversation.";
      properties.putObject("contextId").put("type", "string").put("description", aboutContext);
    }
    return schema;
  }

  /** By default a read is sent again, and a person resolves the outcome of any other call. */
  private static OnUnknownOutcome onUnknownOutcome(JsonFieldReader fields, ToolRisk risk) {
    Optional<String> configured = fields.text("onUnknownOutcome");
    fields.choice("onUnknownOutcome", POLICIES);
    var declared = configured.filter(POLICIES::contains).map(OnUnknownOutcome::parse);
    return declared.orElse(
        risk == ToolRisk.READ ? OnUnknownOutcome.IDEMPOTENT : OnUnknownOutcome.ASK);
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

  /** Parses a tool's circuit breaker and concurrency limit, which are in its field {@code fuse}. */
  private static ToolCircuitBreakerConfig parseCircuitBreaker(JsonFieldReader fields) {
    Optional<Duration> reset = boundedDuration(fields, "resetAfter");
    if (reset.filter(it -> !it.isPositive()).isPresent()) {
      fields.addError("resetAfter", "must be a positive duration");
    }
    var failures = fields.any("failures").map(_ -> fields.integer("failures", 5, 0, 10_000));
    Optional<Integer> calls = fields.any("calls").map(_ -> fields.integer("calls", 64, 1, 100_000));
    return new ToolCircuitBreakerConfig(
        failures, reset, calls, boundedDuration(fields, "patience"));
  }

  private static Optional<Duration> boundedDuration(JsonFieldReader fields, String name) {
    Optional<Duration> duration = fields.duration(name);
    if (duration.filter(it -> it.isNegative() || it.compareTo(MAX_TIMEOUT) > 0).isPresent()) {
      fields.addError(name, "must be at most " + MAX_TIMEOUT);
      return Optional.empty();
    }
    return duration;
  }
}
