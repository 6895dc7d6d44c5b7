package io.signalbox.http.rest.connection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.connection.CloudAccess;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.connection.ProviderDefinition;
import io.signalbox.protocol.connection.SecretOrigins;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.run.SecretMarker;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.support.net.HostNameSyntax;
import io.signalbox.text.credential.PlainCredentials;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Model providers that a tenant stores, with the list of their kinds and the connection test. No
 * error repeats a value that may be a key.
 */
public record ProviderKind(ConnectionDirectory directory)
    implements ResourceKind<ProviderDefinition> {
  private static final Pattern MODEL = Pattern.compile("\\S{1,200}");

  /** A slower lookup is left to the calls, each of which checks the address. */
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(3);

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,62}");
  private static final List<String> RESERVED_NAMES =
      List.of("a2a", "agent", "judge", "route", "scripted");
  private static final Pattern SECRET =
      Pattern.compile(SecretMarker.NAME.pattern() + "(\\." + SecretMarker.NAME.pattern() + ")?");
  private static final List<String> APIS =
      List.of("chat", "responses", "anthropic", "gemini", "bedrock", "ollama");
  private static final int MAX_PRICES = 1000;
  private static final int MAX_URL_LENGTH = 2000;

  /** A region and a location become part of a host name, so they cannot name another service. */
  private static final Pattern REGION = Pattern.compile("[a-z]{2,4}(-[a-z]{1,20}){1,3}-\\d{1,2}");

  private static final Pattern LOCATION = Pattern.compile("[a-z][a-z0-9-]{1,40}");
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.:_-]{0,199}");
  private static final Pattern IDENTITY = Pattern.compile("cloud|caller");

  @Override
  public Identity identity() {
    return new Identity(ProviderDefinition.KIND, "/v1/providers", ResourceAccess.ADMIN_WRITES);
  }

  @Override
  public Catalog.Saved store(ResourceContext context, String name, ProviderDefinition provider) {
    if (directory.configuredProviders().stream().anyMatch(it -> it.name().equals(name))) {
      throw ProblemException.conflict(
          "The provider '%s' has a key or an address in the gateway's settings or environment, which take precedence. Remove them there and restart, or choose another name."
              .formatted(name));
    }
    new SecretUseCheck(directory).require(context.call(), provider.secrets());
    var refusal = directory.findIdentityRefusal(context.call().tenant(), provider);
    if (refusal.isPresent()) {
      String reason = refusal.get();
      throw ProblemException.invalid(reason, List.of(new ValidationError("/identity", reason)));
    }
    Blocking.runOnVirtualThread(() -> directory.findEgressRefusal(provider))
        .completeOnTimeout(Optional.empty(), LOOKUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .join()
        .ifPresent(ProviderKind::refuseAddress);
    return ResourceKind.super.store(context, name, provider);
  }

  private static void refuseAddress(String reason) {
    throw ProblemException.invalid(reason, List.of(new ValidationError("/baseUrl", reason)))
        .withCode(ErrorCode.EGRESS_DENIED);
  }

  @Override
  public ObjectNode toJson(CatalogResource stored) {
    ObjectNode json = NamedResourceHandler.toJson(stored).put("source", "api");
    Stream.of("apis", "prices", "models")
        .filter(it -> json.path(it).isEmpty())
        .forEach(json::remove);
    return json;
  }

  @Override
  public List<ObjectNode> configured() {
    return directory.configuredProviders().stream()
        .map(it -> ((ObjectNode) Json.tree(it)).put("source", "file"))
        .toList();
  }

  @Override
  public List<HttpEndpoint> extraEndpoints(ModuleClients modules) {
    return List.of(
        HttpEndpoint.get(
                "/v1/provider-kinds",
                _ -> QueryParameters.pageOf(directory.kinds(), Optional.empty()))
            .requires("provider:read", OwnerRule.NONE),
        HttpEndpoint.post(path() + "/{name}/test", Urgency.ORDINARY, this::test)
            .requires("admin:provider:test", OwnerRule.NONE));
  }

  private ApiResponse test(ApiCall call) {
    String name = ResourceNames.validOrNotFound(name(), call.path("name"));
    Optional<String> model =
        JsonFieldReader.bind(
            call.jsonOrEmpty(), it -> it.matching("model", MODEL, "must be the name of a model"));
    var tested = directory.test(call.tenant(), name, model).map(it -> ApiResponse.ok(it));
    return tested.orElseThrow(
        () -> ProblemException.notFound("There is no provider '" + name + "'."));
  }

  @Override
  public ProviderDefinition parse(String name, JsonFieldReader fields) {
    fields.ignore("source", "shadowed");
    if (!NAME.matcher(name).matches() || RESERVED_NAMES.contains(name)) {
      fields.addError(
          "name",
          "must be 1 to 63 lowercase letters, digits and dashes, and none of " + RESERVED_NAMES);
    }
    String kind = fields.requiredText("kind");
    Optional<String> baseUrl = optionalText(fields, "baseUrl");
    Optional<String> secret = optionalText(fields, "apiKeySecret");
    List<String> apis = fields.texts("apis");
    var kindError = error("/kind", findKindError(kind, directory.kinds()));
    var urlError = error("/baseUrl", baseUrl.flatMap(ProviderKind::findUrlError));
    var secretError = error("/apiKeySecret", secret.flatMap(ProviderKind::findSecretError));
    var apiError =
        error("/apis", Optional.of("may list only " + APIS).filter(_ -> !APIS.containsAll(apis)));
    List<ValidationError> errors =
        Stream.of(kindError, urlError, secretError, apiError).flatMap(Optional::stream).toList();
    var prices = PriceParser.parseAll(fields, MAX_PRICES);
    var models = parseModels(fields);
    Map<String, JsonNode> info = new HashMap<>();
    fields.object("modelInfo").ifPresent(it -> it.forEachEntry(info::put));
    if (info.size() > MAX_PRICES || !info.values().stream().allMatch(JsonNode::isObject)) {
      fields.addError("modelInfo", "must map at most " + MAX_PRICES + " models to objects");
    }
    var cloud = parseCloudAccess(fields);
    var access = UpstreamAccess.read(fields);
    access.validate(baseUrl.orElse(""), fields::addErrorAt);
    var provider =
        new ProviderDefinition(
            name, kind, baseUrl, secret, apis, prices, models, info, cloud, access);
    (errors.isEmpty() ? directory.validate(provider) : errors)
        .forEach(it -> fields.addErrorAt(it.pointer(), it.message()));
    return provider;
  }

  /** A form sends an empty string for a field that was left blank. */
  static Optional<String> optionalText(JsonFieldReader fields, String name) {
    return fields.text(name).map(String::strip).filter(it -> !it.isEmpty());
  }

  private static Optional<ValidationError> error(String pointer, Optional<String> message) {
    return message.map(it -> new ValidationError(pointer, it));
  }

  private static Optional<String> findKindError(String kind, List<ConnectionDirectory.Kind> kinds) {
    List<String> known = kinds.stream().map(ConnectionDirectory.Kind::kind).toList();
    return Optional.of("must be one of " + known + "; use openai for any server with OpenAI's API")
        .filter(_ -> !known.contains(kind));
  }

  private static Map<String, String> parseModels(JsonFieldReader fields) {
    Map<String, String> models = fields.textMap("models");
    boolean areNames =
        Stream.concat(models.keySet().stream(), models.values().stream())
            .allMatch(it -> !it.equals("*") && PriceParser.MODEL.matcher(it).matches());
    if (!areNames || models.size() > MAX_PRICES) {
      fields.addError(
          "models",
          "must map at most %d ARNs or deployments to the whole names of their models"
              .formatted(MAX_PRICES));
    }
    return models;
  }

  static Optional<String> findUrlError(String text) {
    URI url = SecretOrigins.parseUrl(text).orElse(null);
    if (url == null || url.getPort() > 65_535 || text.length() > MAX_URL_LENGTH) {
      return Optional.of(
          HostNameSyntax.findUnderscore(text)
              .orElse("must be an http or https address, such as http://127.0.0.1:8000/v1"));
    }
    boolean isPlain =
        url.getRawUserInfo() == null
            && url.getRawQuery() == null
            && url.getRawFragment() == null
            && PlainCredentials.maskText(text).equals(text);
    String rule =
        "must have no login, key, query or fragment; put the key in a secret and name it in apiKeySecret";
    return isPlain ? Optional.empty() : Optional.of(rule);
  }

  static Optional<String> findSecretError(String reference) {
    return SECRET.matcher(reference).matches()
            && !reference.startsWith("sk-")
            && PlainCredentials.maskText(reference).equals(reference)
        ? Optional.empty()
        : Optional.of(
            "must be the name of a secret, not the key itself; store the key with PUT /v1/secrets/NAME");
  }

  /** Parses the fields of a stored provider that only a cloud has. No error repeats a value. */
  private static CloudAccess parseCloudAccess(JsonFieldReader fields) {
    CloudAccess access =
        new CloudAccess(
            matching(fields, "region", REGION, "an AWS region, such as eu-west-1"),
            matching(fields, "project", ID, "the id of a Google Cloud project"),
            matching(fields, "location", LOCATION, "a location such as global or europe-west1"),
            matching(fields, "apiVersion", ID, "v1 or a date such as 2024-10-21"),
            matching(fields, "identity", IDENTITY, "cloud or caller, or be left out"),
            fields.optionalObject("accessKey").map(it -> parseAccessKey(it)),
            fields.optionalObject("entra").map(it -> parseEntra(it)),
            checked(fields, "serviceAccountSecret", ProviderKind::findSecretError));
    if (access.serviceAccountSecret().filter(it -> it.contains(".")).isPresent()) {
      fields.addError("serviceAccountSecret", "must name a whole secret that holds the key file");
    }
    Optional<String> entraError = access.entra().flatMap(it -> findEntraError(it, access));
    entraError.ifPresent(it -> fields.addError("entra", it));
    return access;
  }

  private static CloudAccess.AccessKey parseAccessKey(JsonFieldReader key) {
    return new CloudAccess.AccessKey(
        requiredSecret(key, "idSecret"),
        requiredSecret(key, "keySecret"),
        checked(key, "sessionTokenSecret", ProviderKind::findSecretError));
  }

  private static CloudAccess.Entra parseEntra(JsonFieldReader entra) {
    return new CloudAccess.Entra(
        matching(entra, "tenant", ID, "the id or the domain of an Entra ID tenant"),
        matching(entra, "clientId", ID, "the client id of an application or a managed identity"),
        checked(entra, "clientSecret", ProviderKind::findSecretError),
        checked(entra, "authority", ProviderKind::findUrlError),
        checked(entra, "scope", ProviderKind::findUrlError));
  }

  private static Optional<String> findEntraError(CloudAccess.Entra entra, CloudAccess access) {
    if (access.identity().isPresent()) {
      // The node's own token would go to the authority, or be valid for another service.
      return Optional.of("may have only tenant and clientId if identity is cloud")
          .filter(_ -> entra.authority().isPresent() || entra.scope().isPresent());
    }
    return entra.tenant().isPresent()
            && entra.clientId().isPresent()
            && entra.clientSecret().isPresent()
        ? Optional.empty()
        : Optional.of("needs tenant, clientId and clientSecret, unless identity is cloud");
  }

  private static String requiredSecret(JsonFieldReader fields, String name) {
    Optional<String> secret = checked(fields, name, ProviderKind::findSecretError);
    if (secret.isEmpty()) {
      fields.addError(name, "is required, as the name of a secret");
    }
    return secret.orElse("");
  }

  private static Optional<String> matching(
      JsonFieldReader fields, String name, Pattern pattern, String expected) {
    Optional<String> error = Optional.of("must be " + expected);
    return checked(fields, name, text -> error.filter(_ -> !pattern.matcher(text).matches()));
  }

  private static Optional<String> checked(
      JsonFieldReader fields, String name, Function<String, Optional<String>> findError) {
    Optional<String> text = optionalText(fields, name);
    text.flatMap(findError).ifPresent(it -> fields.addError(name, it));
    return text;
  }
}
