package io.signalbox.http.rest.governance;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.codec.DeploymentParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.connection.SecretUseCheck;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.model.ContentRetention;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.model.OutageChoice;
import io.signalbox.protocol.model.RouteNames;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.text.credential.PlainCredentials;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Model routes, which are named fallback chains of models. Only administrators may write them,
 * because they determine the models on which a key can spend money.
 */
public record ModelRouteKind(ConnectionDirectory directory) implements ResourceKind<ModelRoute> {
  private static final Pattern MODEL = Pattern.compile("(?!route/|a2a/)[a-z0-9-]+/\\S{1,200}");
  private static final Pattern ALIAS = Pattern.compile("\\P{Cc}{1,256}");
  private static final int MAX_MODELS = 64;
  private static final int MAX_ENTRIES = 32;
  private static final int MAX_PARAMETERS_LENGTH = 16_384;
  private static final Pattern HEADER_NAME = Pattern.compile("[A-Za-z0-9_-]{1,100}");
  private static final Pattern HEADER_VALUE = Pattern.compile("[\\x20-\\x7e]{0,4096}");

  /** The provider's credentials and the connection set these headers. */
  private static final Pattern RESERVED_HEADER =
      Pattern.compile(
          "(?i)(proxy-)?authorization|(x-|x-goog-)?api-key|x-amz-.*|host|content-.*|accept(-encoding)?"
              + "|connection|keep-alive|transfer-encoding|te|trailer|upgrade|expect");

  /** Permissions, guardrails and budgets have been checked for the request's own values. */
  private static final Pattern RESERVED_PARAMETER =
      Pattern.compile(
          "(?i)model|messages|input|contents|prompt|system|stream(_options)?|tools|tool_choice|functions"
              + "|mcp_servers|n|n_cmpl|best_of|num_return_sequences|max_(output|new)_tokens|n(um)?_predict"
              + "|background|conversation|previous_response_id");

  @Override
  public Identity identity() {
    return new Identity(ModelRoute.KIND, "/v1/model-routes", ResourceAccess.ADMIN_WRITES);
  }

  @Override
  public Catalog.Saved store(ResourceContext context, String name, ModelRoute route) {
    var secrets = route.models().stream().flatMap(it -> it.secretHeaders().values().stream());
    new SecretUseCheck(directory).require(context.call(), secrets.toList());
    return ResourceKind.super.store(context, name, route);
  }

  @Override
  public ModelRoute parse(String name, JsonFieldReader fields) {
    List<ModelRoute.Target> targets = new ArrayList<>();
    fields.list("models").forEach(it -> targets.add(parseTarget(name, it, targets.size())));
    if (targets.isEmpty() || targets.size() > MAX_MODELS) {
      fields.addError("models", "must have 1 to " + MAX_MODELS + " models");
    }
    Optional<String> alias = fields.matching("alias", ALIAS, "must have 1 to 256 characters");
    if (alias.filter(it -> !RouteNames.isAlias(it) || RouteNames.isPattern(name)).isPresent()) {
      fields.addError(
          "alias", "is only for a text that cannot be a route's name, on a route without *");
    }
    ModelRoute.CircuitBreakerConfig defaults = ModelRoute.CircuitBreakerConfig.DEFAULT;
    return new ModelRoute(
        name,
        fields.text("description").orElse(""),
        targets,
        fields.integer("retries", 1, 0, 5),
        optionalDuration(fields, "timeout", ChatFormat.MAX_CALL_DURATION),
        optionalDuration(fields, "firstToken", ChatFormat.MAX_CALL_DURATION),
        optionalDuration(fields, "betweenTokens", ChatFormat.MAX_CALL_DURATION),
        fields
            .optionalObject("circuit")
            .map(
                it ->
                    new ModelRoute.CircuitBreakerConfig(
                        it.integer("failures", defaults.failures(), 0, 1000),
                        optionalDuration(it, "resetAfter", Duration.ofHours(1))
                            .orElse(defaults.resetAfter())))
            .orElse(defaults),
        optionalDuration(fields, "cache", Duration.ofDays(1)),
        fields.flag("live", true),
        fields
            .any("content")
            .map(
                _ -> ContentRetention.parse(fields.choice("content", List.of("keep", "metadata")))),
        fields
            .any("onOutage")
            .map(_ -> OutageChoice.parse(fields.choice("onOutage", List.of("wait", "continue")))),
        fields.any("cacheMarkers").map(_ -> fields.flag("cacheMarkers", true)),
        alias);
  }

  /** Models that have a weight but no order share the first position. */
  private static ModelRoute.Target parseTarget(String route, JsonFieldReader fields, int index) {
    fields.matching("model", MODEL, "must be of the form provider/model");
    String model = fields.requiredText("model");
    if (model.chars().filter(it -> it == '*').count() > (RouteNames.isPattern(route) ? 1 : 0)) {
      fields.addError("model", "may have one *, and only if the route's name has one too");
    }
    return new ModelRoute.Target(
        model,
        fields.integer("order", fields.any("weight").isPresent() ? 0 : index, 0, 1000),
        optionalPositiveInt(fields, "weight").orElse(1),
        fields
            .optionalObject("when")
            .map(
                it ->
                    new ModelRoute.Conditions(
                        optionalPositiveInt(it, "minInputTokens"),
                        optionalPositiveInt(it, "maxInputTokens"),
                        it.any("tools").map(_ -> it.flag("tools", true)),
                        it.any("images").map(_ -> it.flag("images", true)),
                        it.texts("callers"))),
        optionalPositiveInt(fields, "maxOutputTokens"),
        optionalPositiveInt(fields, "maxInFlight"),
        parameters(fields),
        headers(fields),
        secretHeaders(fields));
  }

  private static Optional<Integer> optionalPositiveInt(JsonFieldReader fields, String name) {
    return fields.any(name).map(_ -> fields.integer(name, 1, 1, Integer.MAX_VALUE));
  }

  private static Optional<Duration> optionalDuration(
      JsonFieldReader fields, String name, Duration max) {
    Optional<Duration> duration = fields.duration(name);
    duration
        .filter(it -> !it.isPositive() || it.compareTo(max) > 0)
        .ifPresent(_ -> fields.addError(name, "must be a positive duration of at most " + max));
    return duration;
  }

  /** Reads the parameters and headers of one model of a route. */
  private static Map<String, JsonNode> parameters(JsonFieldReader fields) {
    JsonNode written = fields.object("parameters").orElseGet(Json::object);
    Map<String, JsonNode> parameters = new HashMap<>();
    written.properties().stream()
        .filter(it -> !it.getValue().isNull())
        .forEach(it -> parameters.put(it.getKey(), it.getValue()));
    if (parameters.size() > MAX_ENTRIES || written.toString().length() > MAX_PARAMETERS_LENGTH) {
      fields.addError(
          "parameters",
          "may have at most %d fields and %d characters"
              .formatted(MAX_ENTRIES, MAX_PARAMETERS_LENGTH));
      return Map.of();
    }
    parameters.keySet().stream()
        .filter(RESERVED_PARAMETER.asMatchPredicate())
        .map(it -> "must not set " + it + ", which only a request can set")
        .forEach(it -> fields.addError("parameters", it));
    if (!PlainCredentials.findIn(written).isEmpty()) {
      fields.addError(
          "parameters", "must not hold a credential, because every reader of routes sees it");
    }
    try {
      var _ = new DeploymentParameters(parameters).options();
    } catch (RefusalException e) {
      fields.addError("parameters", "has an invalid value: " + e.refusal().detail());
    }
    return parameters;
  }

  private static Map<String, String> headers(JsonFieldReader fields) {
    Map<String, String> headers =
        readHeaders(fields, "headers", HEADER_VALUE, "up to 4096 printable ASCII characters");
    if (!PlainCredentials.findIn(Json.object().set("headers", Json.tree(headers))).isEmpty()) {
      fields.addError(
          "headers",
          "holds a credential in plain text; store it with PUT /v1/secrets/NAME and name it in secretHeaders");
    }
    return headers;
  }

  private static Map<String, String> secretHeaders(JsonFieldReader fields) {
    return readHeaders(fields, "secretHeaders", ResourceNames.PATTERN, "the name of a secret");
  }

  private static Map<String, String> readHeaders(
      JsonFieldReader fields, String field, Pattern values, String rule) {
    Map<String, String> headers = fields.textMap(field);
    if (headers.size() > MAX_ENTRIES) {
      fields.addError(field, "may have at most " + MAX_ENTRIES + " headers");
      return Map.of();
    }
    Set<String> seen = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    headers.forEach(
        (name, value) -> {
          if (!HEADER_NAME.matcher(name).matches() || !seen.add(name)) {
            fields.addError(
                field, "must have distinct names of letters, digits, dashes and underscores");
          } else if (RESERVED_HEADER.matcher(name).matches()) {
            fields.addError(
                field, "must not set " + name + ", which comes from the provider's settings");
          } else if (!values.matcher(value).matches()) {
            fields.addError(field, "must give " + name + " " + rule);
          }
        });
    return headers;
  }
}
