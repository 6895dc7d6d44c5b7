package io.signalbox.openapi;

import static java.util.stream.Collectors.toSet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.pekko.util.ByteString;

/**
 * Builds the HTTP request for an operation from its arguments. All validation errors are reported
 * together.
 */
public final class OpenApiRequest {
  /** The headers that every operation accepts, whether or not the document declares them. */
  private static final List<OpenApiParameter> IMPLICIT_HEADERS =
      List.of(
          OpenApiParameter.withDefaults("Accept", "header"),
          OpenApiParameter.withDefaults("Content-Type", "header"),
          OpenApiParameter.withDefaults("Authorization", "header"));

  private final OpenApiOperation operation;
  private final JsonNode arguments;
  private final boolean isTool;

  private final List<String> errors = new ArrayList<>();
  private final Set<String> parameterNames = new LinkedHashSet<>();
  private final Set<String> used = new HashSet<>();
  private final Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final List<String> query = new ArrayList<>();
  private final List<String> cookies = new ArrayList<>();
  private final String server;
  private String path;
  private Optional<ByteString> body = Optional.empty();

  private OpenApiRequest(OpenApiOperation operation, JsonNode arguments, boolean isTool)
      throws CallException {
    this.isTool = isTool;
    this.operation = operation;
    this.arguments = arguments;

    this.path = operation.path();
    this.server = operation.server().address(arguments);
    used.addAll(operation.server().variables().keySet());
  }

  /**
   * Validates the arguments and writes each to its place in the request.
   *
   * @param mask removes secrets from the error message
   */
  public static OpenApiRequest of(
      OpenApiOperation operation, JsonNode arguments, UnaryOperator<String> mask)
      throws CallException {
    return build(new OpenApiRequest(operation, arguments, false), mask);
  }

  /** Builds the request of an imported tool, which takes only the arguments of its schema. */
  static OpenApiRequest ofTool(OpenApiOperation operation, JsonNode arguments)
      throws CallException {
    return build(new OpenApiRequest(operation, arguments, true), UnaryOperator.identity());
  }

  private static OpenApiRequest build(OpenApiRequest request, UnaryOperator<String> mask)
      throws CallException {
    var operation = request.operation;
    for (var parameter : operation.parameters()) {
      request.parameterNames.add(parameter.name());
      request.addParameter(parameter);
    }
    for (var parameter : IMPLICIT_HEADERS) {
      if (!request.isTool && !request.headers.containsKey(parameter.name())) {
        request.addParameter(parameter);
      }
    }
    request.addBody();
    if (!request.errors.isEmpty()) {
      String detail =
          mask.apply(
              "The operation '%s' cannot be called with these arguments: %s"
                  .formatted(operation.id(), String.join("; ", request.errors)));
      throw CallException.failed("validation", 400, detail).withCode(ErrorCode.ARGUMENTS_INVALID);
    }
    return request;
  }

  private void addParameter(OpenApiParameter parameter) {
    var argument = argumentFor(parameter);
    if (argument.isNull() || argument.isMissingNode()) {
      if (!parameter.required()) {
        return;
      }
      var defaultValue = operation.schemas().defaultValue(parameter.schema());
      if (defaultValue.isEmpty()) {
        errors.add(
            "/parameters/%s: is required (in %s)"
                .formatted(parameter.name(), parameter.location()));
        return;
      }
      argument = defaultValue.get();
    }
    var value = operation.schemas().coerce(argument, operation.schemas().get(parameter.schema()));
    var violations = operation.schemas().validate(parameter.schema(), value);
    if (violations.isEmpty()) {
      violations = write(parameter, value);
    }
    violations.forEach(it -> errors.add("/parameters/" + parameter.name() + ": " + it));
  }

  /** Returns the argument for the parameter. Header names are matched case-insensitively. */
  private JsonNode argumentFor(OpenApiParameter parameter) {
    var name = isTool ? parameter.schema() : parameter.name();
    if (!isTool && !arguments.has(name) && parameter.location().equals("header")) {
      var given = arguments.propertyStream().map(Map.Entry::getKey);
      name = given.filter(parameter.name()::equalsIgnoreCase).findFirst().orElse(name);
    }
    used.add(name);
    return arguments.path(name);
  }

  /** Writes the value and returns the errors that prevent it from being written completely. */
  private List<String> write(OpenApiParameter parameter, JsonNode argument) {
    var value = parameter.type().isEmpty() ? prune(argument) : argument;
    if (!operation.isSafe() && !value.equals(argument)) {
      return List.of("contains an empty value, which would not be sent: leave it out or fill it");
    }
    var styleError = ParameterSerializer.findStyleError(parameter, value);
    if (styleError.isPresent()) {
      return List.of(styleError.get());
    }
    if (value.isContainerNode() && value.isEmpty() && parameter.type().isEmpty()) {
      return parameter.location().equals("path") || !operation.isSafe()
          ? List.of("is empty, and would not be sent: leave it out or fill it")
          : List.of();
    }
    switch (parameter.location()) {
      case "path" -> {
        var segment = ParameterSerializer.path(parameter, value);
        if (Set.of("", ".", "..").contains(segment)) {
          return List.of("'" + segment + "' cannot be part of an address");
        }
        path = path.replace("{" + parameter.name() + "}", segment);
      }
      case "query" -> query.addAll(ParameterSerializer.query(parameter, value));
      case "header" ->
          headers.put(parameter.name(), List.of(ParameterSerializer.header(parameter, value)));
      case "cookie" -> cookies.addAll(ParameterSerializer.cookie(parameter, value));
      default -> {
        return List.of("cannot be sent in '" + parameter.location() + "'");
      }
    }
    return List.of();
  }

  private void addBody() {
    if (operation.body().isEmpty()) {
      reportUnknown(unusedArguments());
      return;
    }
    var definition = operation.body().get();
    var argument =
        isTool ? Optional.ofNullable(arguments.get(definition.name())) : body(definition);
    if (argument.isEmpty()) {
      if (definition.required()) {
        errors.add("/parameters/" + definition.name() + ": is required (the body)");
      }
      return;
    }
    var type = String.join(",", headers.getOrDefault("Content-Type", List.of()));
    var media = OpenApiPayload.choose(definition.formats(), argument.get(), type);
    if (media.isEmpty()) {
      var accepted = definition.formats().stream().map(OpenApiOperation.BodyFormat::type).toList();
      var asType = type.isEmpty() ? "" : " as " + type;
      errors.add(
          "/parameters/%s: cannot be sent%s: the operation takes %s"
              .formatted(definition.name(), asType, String.join(", ", accepted)));
      return;
    }
    var schema = operation.schemas().get(media.get().schema());
    boolean isJson = OpenApiPayload.isJson(media.get().type());
    var value = isJson ? argument.get() : operation.schemas().coerce(argument.get(), schema);
    var violations =
        operation.schemas().validate(media.get().schema(), OpenApiPayload.forValidation(value));
    violations.forEach(it -> errors.add("/parameters/" + definition.name() + ": " + it));
    if (violations.isEmpty()) {
      var payload = OpenApiPayload.encode(media.get(), value, operation.schemas(), errors);
      headers.put("Content-Type", List.of(payload.type()));
      body = Optional.of(payload.bytes());
    }
  }

  /**
   * Returns the body, which is either one argument or the remaining arguments as its fields. A
   * field may have the same name as the body.
   */
  private Optional<JsonNode> body(OpenApiOperation.BodyDefinition definition) {
    var fields = unusedArguments();
    var whole = fields.path(definition.name());
    if (definition.name().isEmpty() || whole.isMissingNode()) {
      if (definition.required() || !fields.isEmpty()) {
        sharedFieldNames(definition).forEach(it -> fields.set(it, arguments.get(it)));
      }
      return fields.isEmpty() && !(definition.name().isEmpty() && definition.required())
          ? Optional.empty()
          : Optional.of(fields);
    }
    var bodySchemas = definition.formats().stream().map(it -> operation.schemas().get(it.schema()));
    boolean isBodyField =
        bodySchemas.anyMatch(it -> operation.schemas().declares(it, definition.name()));
    if (isBodyField && (fields.size() > 1 || !whole.isObject())) {
      return Optional.of(fields);
    }
    parameterNames.add(definition.name());
    fields.remove(definition.name());
    reportUnknown(fields);
    return Optional.of(whole);
  }

  /** Returns the names of the arguments that both the body and a parameter need, such as an id. */
  private Set<String> sharedFieldNames(OpenApiOperation.BodyDefinition definition) {
    var schemas = operation.schemas();
    Optional<OpenApiOperation.BodyFormat> format = definition.formats().stream().findFirst();
    var required = format.map(it -> schemas.required(schemas.get(it.schema()))).orElse(Set.of());
    return required.stream().filter(it -> used.contains(it) && arguments.has(it)).collect(toSet());
  }

  /** Returns the arguments that no parameter has used. */
  private ObjectNode unusedArguments() {
    var unused = Json.object();
    arguments.properties().stream()
        .filter(it -> !used.contains(it.getKey()))
        .forEach(it -> unused.set(it.getKey(), it.getValue()));
    return unused;
  }

  private void reportUnknown(ObjectNode unused) {
    var known = parameterNames.isEmpty() ? "none" : String.join(", ", parameterNames);
    for (var it : unused.properties()) {
      errors.add("/parameters/" + it.getKey() + ": there is no such parameter; there are " + known);
    }
  }

  /** Returns the address, including the query string. */
  public String address() {
    return server + path + (query.isEmpty() ? "" : "?" + String.join("&", query));
  }

  /** Returns all headers except those added by authentication. */
  public Map<String, List<String>> headers() {
    if (!cookies.isEmpty()) {
      headers.put("Cookie", List.of(String.join("; ", cookies)));
    }
    if (!operation.accept().isEmpty()) {
      headers.putIfAbsent("Accept", List.of(acceptHeader()));
    }
    return headers;
  }

  /** Prefers JSON, because a workflow can read it. */
  private String acceptHeader() {
    var types = operation.accept();
    var best = types.stream().filter(OpenApiPayload::isJson).findFirst();
    var weighted =
        types.stream().map(it -> best.isEmpty() || it.equals(best.get()) ? it : it + ";q=0.5");
    return String.join(", ", weighted.toList());
  }

  public Optional<ByteString> body() {
    return body;
  }

  /**
   * Returns the value without its nested nulls and empty containers, which no parameter style can
   * serialize.
   */
  private static JsonNode prune(JsonNode value) {
    if (value.isArray()) {
      var list = JsonNodeFactory.instance.arrayNode();
      var kept = value.valueStream().map(OpenApiRequest::prune).filter(it -> !isEmptyValue(it));
      kept.forEach(list::add);
      return list;
    }
    if (value.isObject()) {
      var object = JsonNodeFactory.instance.objectNode();
      for (var it : value.properties()) {
        var member = prune(it.getValue());
        if (!isEmptyValue(member)) {
          object.set(it.getKey(), member);
        }
      }
      return object;
    }
    return value;
  }

  private static boolean isEmptyValue(JsonNode value) {
    return value.isNull() || (value.isContainerNode() && value.isEmpty());
  }
}
