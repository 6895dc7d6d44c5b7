package io.signalbox.agents.hands.openapi;

import static java.util.stream.Collectors.toSet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.hands.kit.Setback;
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
public final class Request {
  /** The headers that every operation accepts, whether or not the document declares them. */
  private static final List<Parameter> ALWAYS =
      List.of(
          Parameter.plain("Accept", "header"),
          Parameter.plain("Content-Type", "header"),
          Parameter.plain("Authorization", "header"));

  private final Operation operation;
  private final JsonNode arguments;
  private final Values values;
  private final List<String> faults = new ArrayList<>();
  private final Set<String> known = new LinkedHashSet<>();
  private final Set<String> used = new HashSet<>();
  private final Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final List<String> query = new ArrayList<>();
  private final List<String> cookies = new ArrayList<>();
  private final String server;
  private String path;
  private Optional<ByteString> body = Optional.empty();

  private Request(Operation operation, JsonNode arguments) throws Setback {
    this.operation = operation;
    this.arguments = arguments;
    this.values = new Values(operation.schemas());
    this.path = operation.path();
    this.server = operation.server().address(arguments);
    used.addAll(operation.server().variables().keySet());
  }

  /**
   * Validates the arguments and writes each to its place in the request.
   *
   * @param hide removes secrets from the error message
   */
  public static Request of(Operation operation, JsonNode arguments, UnaryOperator<String> hide)
      throws Setback {
    var request = new Request(operation, arguments);
    for (var parameter : operation.parameters()) {
      request.known.add(parameter.name());
      request.take(parameter);
    }
    for (var parameter : ALWAYS) {
      if (!request.headers.containsKey(parameter.name())) {
        request.take(parameter);
      }
    }
    request.takeBody();
    if (!request.faults.isEmpty()) {
      throw Setback.failed(
              "validation",
              400,
              hide.apply(
                  "The operation '%s' cannot be called with these arguments: %s"
                      .formatted(operation.id(), String.join("; ", request.faults))
                      .formatted(operation.id(), String.join("; ", request.faults))))
          .withCode(ErrorCode.ARGUMENTS_INVALID);
    }
    return request;
  }

  private void take(Parameter parameter) {
    var given = given(parameter);
    if (given.isNull() || given.isMissingNode()) {
      if (!parameter.required()) {
        return;
      }
      var otherwise = operation.schemas().otherwise(parameter.schema());
      if (otherwise.isEmpty()) {
        faults.add(
            "/parameters/%s: is required (in %s)".formatted(parameter.name(), parameter.place()));
        return;
      }
      given = otherwise.get();
    }
    var value = values.fitted(given, operation.schemas().get(parameter.schema()));
    var wrong = operation.schemas().faults(parameter.schema(), value);
    if (wrong.isEmpty()) {
      wrong = write(parameter, value);
    }
    wrong.forEach(it -> faults.add("/parameters/" + parameter.name() + ": " + it));
  }

  /** Returns the argument for the parameter. Header names are matched case-insensitively. */
  private JsonNode given(Parameter parameter) {
    var name = parameter.name();
    if (!arguments.has(name) && parameter.place().equals("header")) {
      name =
          arguments
              .propertyStream()
              .map(Map.Entry::getKey)
              .filter(parameter.name()::equalsIgnoreCase)
              .findFirst()
              .orElse(name);
    }
    used.add(name);
    return arguments.path(name);
  }

  /** Writes the value and returns the errors that prevent it from being written completely. */
  private List<String> write(Parameter parameter, JsonNode given) {
    var value = parameter.type().isEmpty() ? Gaps.closed(given) : given;
    if (!operation.isSafe() && !value.equals(given)) {
      return List.of("contains an empty value, which would not be sent: leave it out or fill it");
    }
    var misfit = Styles.misfit(parameter, value);
    if (misfit.isPresent()) {
      return List.of(misfit.get());
    }
    if (value.isContainerNode() && value.isEmpty() && parameter.type().isEmpty()) {
      return parameter.place().equals("path") || !operation.isSafe()
          ? List.of("is empty, and would not be sent: leave it out or fill it")
          : List.of();
    }
    switch (parameter.place()) {
      case "path" -> {
        var segment = Styles.path(parameter, value);
        if (Set.of("", ".", "..").contains(segment)) {
          return List.of("'" + segment + "' cannot be part of an address");
        }
        path = path.replace("{" + parameter.name() + "}", segment);
      }
      case "query" -> query.addAll(Styles.query(parameter, value));
      case "header" -> headers.put(parameter.name(), List.of(Styles.header(parameter, value)));
      case "cookie" -> cookies.addAll(Styles.cookie(parameter, value));
      default -> {
        return List.of("cannot be sent in '" + parameter.place() + "'");
      }
    }
    return List.of();
  }

  private void takeBody() {
    if (operation.body().isEmpty()) {
      unknown(rest());
      return;
    }
    var wanted = operation.body().get();
    var given = body(wanted);
    if (given.isEmpty()) {
      if (wanted.required()) {
        faults.add("/parameters/" + wanted.name() + ": is required (the body)");
      }
      return;
    }
    var type = String.join(",", headers.getOrDefault("Content-Type", List.of()));
    var media = Payload.choose(wanted.offered(), given.get(), type);
    if (media.isEmpty()) {
      faults.add(
          "/parameters/%s: cannot be sent%s: the operation takes %s"
              .formatted(
                  wanted.name(),
                  type.isEmpty() ? "" : " as " + type,
                  String.join(
                      ", ", wanted.offered().stream().map(Operation.Media::type).toList())));
      return;
    }
    var schema = operation.schemas().get(media.get().schema());
    var value =
        Payload.isJson(media.get().type()) ? given.get() : values.fitted(given.get(), schema);
    var wrong = operation.schemas().faults(media.get().schema(), Payload.checked(value));
    wrong.forEach(it -> faults.add("/parameters/" + wanted.name() + ": " + it));
    if (wrong.isEmpty()) {
      var payload = Payload.of(media.get(), value, operation.schemas(), faults);
      headers.put("Content-Type", List.of(payload.type()));
      body = Optional.of(payload.bytes());
    }
  }

  /**
   * Returns the body, which is either one argument or the remaining arguments as its fields. A
   * field may have the same name as the body.
   */
  private Optional<JsonNode> body(Operation.Body wanted) {
    var fields = rest();
    var whole = fields.path(wanted.name());
    if (wanted.name().isEmpty() || whole.isMissingNode()) {
      if (wanted.required() || !fields.isEmpty()) {
        shared(wanted).forEach(it -> fields.set(it, arguments.get(it)));
      }
      return fields.isEmpty() && !(wanted.name().isEmpty() && wanted.required())
          ? Optional.empty()
          : Optional.of(fields);
    }
    boolean field =
        wanted.offered().stream()
            .map(it -> operation.schemas().get(it.schema()))
            .anyMatch(it -> operation.schemas().declares(it, wanted.name()));
    if (field && (fields.size() > 1 || !whole.isObject())) {
      return Optional.of(fields);
    }
    known.add(wanted.name());
    fields.remove(wanted.name());
    unknown(fields);
    return Optional.of(whole);
  }

  /** Returns the names of the arguments that both the body and a parameter need, such as an id. */
  private Set<String> shared(Operation.Body wanted) {
    var schemas = operation.schemas();
    return wanted.offered().stream()
        .findFirst()
        .map(it -> schemas.required(schemas.get(it.schema())))
        .orElse(Set.of())
        .stream()
        .filter(it -> used.contains(it) && arguments.has(it))
        .collect(toSet());
  }

  /** Returns the arguments that no parameter has used. */
  private ObjectNode rest() {
    var rest = Json.object();
    arguments.properties().stream()
        .filter(it -> !used.contains(it.getKey()))
        .forEach(it -> rest.set(it.getKey(), it.getValue()));
    return rest;
  }

  private void unknown(ObjectNode rest) {
    rest.fieldNames()
        .forEachRemaining(
            name ->
                faults.add(
                    "/parameters/%s: there is no such parameter; there are %s"
                        .formatted(name, known.isEmpty() ? "none" : String.join(", ", known))
                        .formatted(name, known.isEmpty() ? "none" : String.join(", ", known))));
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
      headers.putIfAbsent("Accept", List.of(accept()));
    }
    return headers;
  }

  /** Prefers JSON, because a workflow can read it. */
  private String accept() {
    var types = operation.accept();
    var best = types.stream().filter(Payload::isJson).findFirst();
    return String.join(
        ", ",
        types.stream()
            .map(it -> best.isEmpty() || it.equals(best.get()) ? it : it + ";q=0.5")
            .toList());
  }

  public Optional<ByteString> body() {
    return body;
  }
}
