package io.signalbox.openapi;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.agent.ApprovalPolicyParser;
import io.signalbox.http.rest.agent.ToolTaintParser;
import io.signalbox.http.rest.agent.UserAuthenticationCheck;
import io.signalbox.http.rest.connection.SecretUseCheck;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.http.rest.support.DefinitionCredentials;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.Catalog.PinnedService;
import io.signalbox.protocol.connection.SecretOrigins;
import io.signalbox.protocol.openapi.OpenApiService;
import io.signalbox.protocol.openapi.OpenApiToolRule;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.support.json.Slip;
import io.signalbox.protocol.support.net.HostNameSyntax;
import io.signalbox.protocol.tool.ActionDeclaration;
import io.signalbox.protocol.tool.CredentialPlacement;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * OpenAPI documents that are imported as tools. A service keeps its pinned document until a request
 * supplies another one, or names the digest of the one at its URL. It sends a secret to its base
 * URL, so writing requires an administrator.
 */
public record OpenApiServiceKind(OpenApiDocumentImporter importer, SecretUseCheck secrets)
    implements ResourceKind<OpenApiServiceKind.Spec> {
  private static final int MAX_OPERATIONS = 500;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,39}");
  private static final String NAME_RULE =
      "must be 1 to 40 letters, digits, '.', '_' and '-', a letter or digit first";
  private static final Pattern PREFIX = Pattern.compile("([A-Za-z0-9][A-Za-z0-9._-]{0,40})?");
  private static final List<String> RISKS = List.of("read", "write", "destructive");
  private static final List<String> POLICIES = List.of("ask", "idempotent", "fail");
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  /** A service's settings, and the document or the digest that came with them. */
  public record Spec(OpenApiService service, JsonNode source) {}

  @Override
  public Identity identity() {
    return new Identity(OpenApiService.KIND, "/v1/openapi-services", ResourceAccess.ADMIN_WRITES);
  }

  @Override
  public String displayName() {
    return "OpenAPI service";
  }

  /** Checks only the settings, because a document's examples may look like credentials. */
  @Override
  public JsonNode acceptCredentials(ResourceContext context, String name, JsonNode body) {
    if (body instanceof ObjectNode object) {
      ObjectNode settings = Json.object().setAll(object);
      settings.remove("document");
      var _ = DefinitionCredentials.accept(name(), settings, Json.object());
    }
    return body;
  }

  @Override
  public Spec parse(String name, JsonFieldReader fields) {
    ObjectNode source = Json.object();
    for (String field : List.of("document", "documentDigest")) {
      fields.any(field).ifPresent(it -> source.set(field, it));
    }
    fields.ignore("document"); // Its examples may look like safeguards.
    return new Spec(parseService(name, fields), source);
  }

  @Override
  public List<Slip> findSlips(
      ResourceContext context, String name, Spec spec, JsonNode definition) {
    return findDropped(context, name, definition, spec.service().operations()::contains);
  }

  @Override
  public Catalog.Saved store(ResourceContext context, String name, Spec spec) {
    secrets.require(context.call(), spec.service().secret().stream().toList());
    secrets.require(context.call(), spec.service().access().secrets());
    var pinned = findPinned(context, name);
    OpenApiImport.Prepared it =
        new OpenApiImport(importer, context.tenant(), spec.service(), spec.source(), pinned)
            .prepare();
    ConnectionTarget.of(it.tools().getFirst())
        .ifPresent(target -> UserAuthenticationCheck.require(context, secrets, target));
    var catalog = context.modules().catalogFor(context.call());
    Catalog.Saved saved =
        join(
            catalog.putOpenApiService(
                context.tenant(), name, it.body(), it.document(), it.tools()));
    ObjectNode body = saved.resource().body().deepCopy();
    for (var tool : it.tools()) {
      var at =
          JsonPointer.compile("/tools").appendProperty(tool.config().at("/operation").asText());
      ActionDeclaration.addWarnings(body, at, tool.parameters());
    }
    return new Catalog.Saved(saved.resource().withBody(body), saved.created());
  }

  /** Returns a form that PUT accepts: with the document itself, or with its URL and digest. */
  @Override
  public ObjectNode describe(ResourceContext context, String name) {
    PinnedService service = join(load(context, ResourceNames.validOrNotFound(displayName(), name)));
    ObjectNode json = toJson(service.resource());
    if (!json.has("url")) {
      json.remove("documentDigest");
      json.set("document", service.document());
    }
    return json;
  }

  @Override
  public List<HttpEndpoint> extraEndpoints(ModuleClients modules) {
    var preview = HttpEndpoint.blocking(call -> preview(new ResourceContext(call, modules)));
    return List.of(
        HttpEndpoint.postAsync(path() + "/preview", Urgency.ORDINARY, preview)
            .requires("admin:openapi-service:write", OwnerRule.NONE));
  }

  private ApiResponse preview(ResourceContext context) {
    JsonNode body = acceptCredentials(context, "preview", context.call().json());
    JsonFieldReader fields = JsonFieldReader.of(body);
    Optional<String> name = fields.text("name");
    NamedResourceHandler.validateCommonFields(fields, name.orElse("service"));
    OpenApiService service = readService(name.orElse("service"), fields);
    fields.validate();
    Optional<PinnedService> pinned = name.flatMap(it -> findPinned(context, it));
    secrets.require(context.call(), service.access().secrets());
    return ApiResponse.ok(
        new OpenApiImport(importer, context.tenant(), service, body, pinned).preview());
  }

  private static Optional<PinnedService> findPinned(ResourceContext context, String name) {
    return join(ProblemException.emptyIfNotFound(load(context, name)));
  }

  private static CompletionStage<PinnedService> load(ResourceContext context, String name) {
    return context.modules().catalogFor(context.call()).getOpenApiService(context.tenant(), name);
  }

  /** Reads a service that is to be stored, or throws a refusal with all errors. */
  private static OpenApiService parseService(String name, JsonFieldReader fields) {
    OpenApiService service = readService(name, fields);
    if (service.operations().isEmpty() || service.operations().size() > MAX_OPERATIONS) {
      fields.addError(
          "operations",
          "must list from 1 to %d operation ids; POST /v1/openapi-services/preview shows them"
              .formatted(MAX_OPERATIONS));
    }
    // A mistyped id would otherwise leave a tool without the approval that was meant for it.
    var unlisted =
        service.tools().keySet().stream().filter(it -> !service.operations().contains(it)).sorted();
    unlisted.forEach(it -> fields.openObject("tools").addError(it, "is not listed in operations"));
    if (service.placement().isPresent() && service.secret().isEmpty()) {
      fields.addError("secret", "is required if a scheme is given");
    }
    fields.validate();
    return service;
  }

  /** Reads the fields and leaves their errors in the reader. */
  private static OpenApiService readService(String name, JsonFieldReader fields) {
    fields.ignore("ownership"); // A preview can be given the response to a GET.
    fields.text("documentDigest");
    if (!NAME.matcher(name).matches() || name.equals("preview")) {
      fields.addError("name", NAME_RULE + ", and must not be 'preview'");
    }
    Optional<JsonNode> document = fields.any("document");
    if (document.filter(it -> !it.isTextual() && !it.isObject()).isPresent()) {
      fields.addError("document", "must be the text of a document in JSON or YAML, or an object");
    }
    Optional<String> url = fields.text("url");
    if (url.filter(it -> !SecretOrigins.isUrlWithoutLogin(it)).isPresent()) {
      fields.addError(
          "url",
          HostNameSyntax.findUnderscore(url.orElseThrow())
              .orElse("must be an http or https address without user and password"));
    } else if (url.isPresent() && document.isPresent()) {
      fields.addError("url", "cannot be combined with document; give one of them");
    }
    Optional<String> baseUrl = fields.text("baseUrl");
    if (baseUrl.filter(it -> !isBaseUrl(it)).isPresent()) {
      fields.addError(
          "baseUrl",
          HostNameSyntax.findUnderscore(baseUrl.orElseThrow())
              .orElse(
                  "must be an http or https address without user, password, query or fragment"));
    }
    return new OpenApiService(
        name,
        fields.text("description"),
        url,
        baseUrl,
        fields.texts("operations").stream().distinct().toList(),
        fields.matching("secret", ResourceNames.PATTERN, ResourceNames.RULE),
        CredentialPlacement.parse(fields),
        fields.matching("prefix", PREFIX, "must be empty or like 'shop.'").orElse(name + "."),
        timeout(fields).orElse(DEFAULT_TIMEOUT),
        rules(fields),
        UserAuthenticationCheck.parse(fields, baseUrl.orElse(""), "secret"));
  }

  static boolean isBaseUrl(String text) {
    return SecretOrigins.isUrlWithoutLogin(text) && !text.contains("?") && !text.contains("#");
  }

  private static Optional<Duration> timeout(JsonFieldReader fields) {
    Optional<Duration> timeout = fields.duration("timeout");
    if (timeout.filter(it -> !it.isPositive() || it.compareTo(MAX_TIMEOUT) > 0).isPresent()) {
      fields.addError("timeout", "must be a positive duration of at most " + MAX_TIMEOUT);
    }
    return timeout;
  }

  private static Map<String, OpenApiToolRule> rules(JsonFieldReader fields) {
    Map<String, OpenApiToolRule> rules = new LinkedHashMap<>();
    Optional<JsonNode> tools = fields.object("tools");
    if (tools.isPresent()) {
      JsonFieldReader byOperation = fields.nestedObject("tools");
      var operations = tools.get().fieldNames();
      operations.forEachRemaining(it -> rules.put(it, rule(byOperation.nestedObject(it))));
    }
    return rules;
  }

  private static OpenApiToolRule rule(JsonFieldReader fields) {
    List<String> approvers = fields.texts("approvers");
    approvers.stream()
        .filter(it -> !it.matches("(role|user):.+"))
        .forEach(it -> fields.addError("approvers", "has '" + it + "'; use role:NAME or user:ID"));
    return new OpenApiToolRule(
        fields.matching("name", NAME, NAME_RULE),
        fields.text("description"),
        fields.text("risk").map(_ -> ToolRisk.parse(fields.choice("risk", RISKS))),
        fields
            .text("onUnknownOutcome")
            .map(_ -> OnUnknownOutcome.parse(fields.choice("onUnknownOutcome", POLICIES))),
        timeout(fields),
        approvers,
        ApprovalPolicyParser.parse(fields, approvers),
        fields.flag("confirm", false),
        ActionDeclaration.parse(fields),
        Expressions.parseField(fields, "failsWhen"),
        ToolTaintParser.parse(fields));
  }
}
