package io.signalbox.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.CredentialPlacement;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads all operations of a document. One that cannot become a tool is kept with the reason. */
final class DocumentOperationsReader {
  /** Stands for the address of a document that was uploaded. */
  static final URI UPLOADED = URI.create("https://uploaded.invalid/");

  private static final List<String> METHODS =
      List.of("get", "put", "post", "delete", "options", "head", "patch", "trace");
  private static final int MAX_OPERATIONS = 5000;
  private static final int MAX_DESCRIPTION_LENGTH = 1000;

  private final OpenApiDocument document;
  private final Optional<CredentialPlacement> placement;

  private final List<OperationFinder.Location> locations = new ArrayList<>();
  private final List<ImportedOperation> unreadablePaths = new ArrayList<>();

  DocumentOperationsReader(OpenApiDocument document, Optional<CredentialPlacement> placement) {
    this.document = document;
    this.placement = placement;
  }

  /**
   * Reads the document.
   *
   * @param isLate tells whether the time limit has passed
   */
  ImportedDocument read(BooleanSupplier isLate) throws CallException {
    findLocations();
    var idCounts =
        locations.stream().collect(Collectors.groupingBy(this::operationId, Collectors.counting()));
    var server = commonServer();
    var operations = new ArrayList<ImportedOperation>();
    for (var location : locations) {
      if (isLate.getAsBoolean()) {
        throw OpenApiDocument.unusable("it takes too long to read; import a part of it");
      }
      var declared = operationId(location);
      boolean isUnique = !declared.isBlank() && idCounts.getOrDefault(declared, 0L) == 1;
      var id = isUnique ? declared : location.name();
      var node = node(location);
      var description = describe(location);
      boolean isDeprecated = YamlScalars.flag(node, "deprecated");
      var support = support(id, location, server);
      operations.add(
          new ImportedOperation(
              id, location.method(), location.path(), description, isDeprecated, support));
    }
    operations.addAll(unreadablePaths);
    var info = document.root().path("info");
    String version = info.path("version").asText("");
    return new ImportedDocument(
        info.path("title").asText(""), version, baseUrl(server), operations);
  }

  private void findLocations() throws CallException {
    var paths = document.refs().at("/paths");
    for (var entry : paths.node().properties()) {
      var path = entry.getKey();
      try {
        var item = document.refs().resolve(paths.at(path));
        METHODS.stream()
            .filter(it -> !path.startsWith("x-") && item.node().path(it).isObject())
            .map(
                it ->
                    new OperationFinder.Location(
                        path, it.toUpperCase(Locale.ROOT), item.pointer(), item.at(it).pointer()))
            .forEach(locations::add);
      } catch (CallException e) {
        unreadablePaths.add(new ImportedOperation(path, "", path, "", false, unsupported(e)));
      }
    }
    int count = locations.size() + unreadablePaths.size();
    if (count == 0 || count > MAX_OPERATIONS) {
      throw OpenApiDocument.unusable(
          "it has %d operations under 'paths', and must have from 1 to %d"
              .formatted(count, MAX_OPERATIONS));
    }
  }

  private JsonNode node(OperationFinder.Location location) {
    return document.root().at(location.pointer());
  }

  private String operationId(OperationFinder.Location location) {
    return node(location).path("operationId").asText("");
  }

  /** Returns the document's server, or that of its first operation if it has none. */
  private OpenApiServer commonServer() throws CallException {

    return locations.isEmpty() || !document.root().path("servers").isEmpty()
        ? document.server(Json.object(), Json.object())
        : document.server(
            document.root().at(locations.getFirst().item()), node(locations.getFirst()));
  }

  private static Optional<String> baseUrl(OpenApiServer server) {
    try {
      return Optional.of(server.address(Json.object()))
          .filter(it -> !it.contains(UPLOADED.getAuthority()));
    } catch (CallException _) {
      return Optional.empty(); // The administrator must supply the base URL.
    }
  }

  private String describe(OperationFinder.Location location) {
    Stream<String> parts =
        Stream.of("summary", "description").map(it -> node(location).path(it).asText("").strip());
    var text = parts.filter(it -> !it.isEmpty()).distinct().collect(Collectors.joining("\n\n"));
    return text.isEmpty() ? location.name() : shorten(text, MAX_DESCRIPTION_LENGTH);
  }

  /** Shortens a description, and removes the character that PostgreSQL cannot read in JSON. */
  static String shorten(String text, int maxLength) {
    var clean = text.strip().replace("\0", "");
    return clean.codePointCount(0, clean.length()) <= maxLength
        ? clean
        : clean.substring(0, clean.offsetByCodePoints(0, maxLength - 1)) + "…";
  }

  private ImportedOperation.Support support(
      String id, OperationFinder.Location location, OpenApiServer server) {
    try {
      checkRequestLine(location);
      var reader = new OpenApiOperationReader(document, location, responseTypes(location));
      var operation = reader.readForTool(id);
      if (!document.isVersion2() && !operation.server().url().equals(server.url())) {
        throw CallException.invalid(
            "It has its own server, %s, but a service has one base URL."
                .formatted(operation.server().url()));
      }
      var node = node(location);
      var used = placement.isPresent() ? placement : placementFor(node);
      var builder = new ToolInterfaceBuilder(operation, reader.descriptions(), this::isCredential);
      var parameters = builder.schema();
      var result = ResultSchemaReader.read(document, node);
      JsonNode layout = Json.tree(builder.layout());
      var support =
          new ImportedOperation.Supported(parameters, result, layout, used, isSecured(node));
      if ((support.parameters().toString() + support.request() + Json.tree(id))
          .contains("\\u0000")) {
        throw CallException.invalid("Its definition contains a null character.");
      }
      return support;
    } catch (CallException e) {
      return unsupported(e);
    }
  }

  private boolean isCredential(OpenApiParameter parameter) {
    return isApiKey(parameter)
        || placement
            .filter(it -> it.scheme().equals(parameter.location()))
            .flatMap(CredentialPlacement::keyName)
            .filter(parameter.name()::equalsIgnoreCase)
            .isPresent();
  }

  private static void checkRequestLine(OperationFinder.Location location) throws CallException {
    if (location.method().equals("TRACE")) {
      throw CallException.invalid("A TRACE request would return the service's secret.");
    }
    var path = location.path();
    if (!path.matches("/[^?#\\\\\\p{Cntrl}]*")
        || List.of(path.toLowerCase(Locale.ROOT).replace("%2e", ".").split("/")).contains("..")) {
      throw CallException.invalid(
          "Its path must begin with a slash, and must not contain '?', '#' or '..'.");
    }
  }

  private List<String> responseTypes(OperationFinder.Location location) {
    return node(location)
        .path("responses")
        .propertyStream()
        .filter(it -> it.getKey().startsWith("2") || it.getKey().equals("default"))
        .map(Map.Entry::getValue)
        .map(document.refs()::follow)
        .map(it -> it.path("content").propertyStream().map(Map.Entry::getKey).toList())
        .filter(it -> !it.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private static ImportedOperation.Unsupported unsupported(CallException e) {
    var detail =
        e.outcome() instanceof Outcome.Failed failed ? failed.detail() : "It is unreadable.";
    var reason = detail.replace(OpenApiDocument.UNUSABLE, "");
    String initial = reason.substring(0, 1).toUpperCase(Locale.ROOT);
    return new ImportedOperation.Unsupported(
        initial + reason.substring(1) + (reason.endsWith(".") ? "" : "."));
  }

  /** Returns whether every security alternative of the operation needs a credential. */
  private boolean isSecured(JsonNode operation) {
    var alternatives = document.security(operation);
    return !alternatives.isEmpty() && alternatives.valueStream().noneMatch(JsonNode::isEmpty);
  }

  /**
   * Returns the first supported scheme of the operation, or nothing if the operation is declared as
   * public. Without any declaration, it is the document's first supported scheme or a bearer token.
   */
  private Optional<CredentialPlacement> placementFor(JsonNode operation) throws CallException {
    var alternatives = document.security(operation);
    if (alternatives.isMissingNode() || (alternatives.isEmpty() && !operation.has("security"))) {
      Stream<CredentialPlacement> placements =
          document.securitySchemes().valueStream().flatMap(it -> placementOf(it).stream());
      return placements.findFirst().or(() -> Optional.of(CredentialPlacement.BEARER));
    }
    var found =
        alternatives
            .valueStream()
            .filter(it -> it.isObject() && it.size() == 1)
            .flatMap(
                it -> placementOf(document.securitySchemes().path(it.fieldNames().next())).stream())
            .findFirst();
    if (found.isEmpty() && isSecured(operation)) {
      Stream<String> names = alternatives.path(0).propertyStream().map(Map.Entry::getKey);
      throw CallException.invalid(
          "It needs the credentials %s, but a service sends one secret as a bearer token, as basic authentication, or in a header or query parameter. Set the service's scheme if one of these is enough."
              .formatted(names.collect(Collectors.joining(" and "))));
    }
    return found;
  }

  /** Returns whether the parameter is an API key of the document, which no model should supply. */
  private boolean isApiKey(OpenApiParameter parameter) {
    Stream<JsonNode> schemes = document.securitySchemes().valueStream();
    return schemes.anyMatch(
        it ->
            it.path("in").asText().equals(parameter.location())
                && it.path("name").asText().equalsIgnoreCase(parameter.name()));
  }

  private Optional<CredentialPlacement> placementOf(JsonNode declared) {
    var scheme = document.refs().follow(declared);
    var type = scheme.path("type").asText();
    var name = type.equals("http") ? scheme.path("scheme").asText().toLowerCase(Locale.ROOT) : type;
    var location = scheme.path("in").asText();
    return switch (name) {
      case "bearer", "oauth2", "openIdConnect" -> Optional.of(CredentialPlacement.BEARER);
      case "basic" -> Optional.of(new CredentialPlacement("basic", Optional.empty()));
      case "apiKey" ->
          Optional.of(scheme.path("name").asText())
              .filter(it -> !it.isEmpty() && Set.of("header", "query").contains(location))
              .map(it -> new CredentialPlacement(location, Optional.of(it)));
      default -> Optional.empty();
    };
  }

  /**
   * Reads the shape of an operation's successful JSON response: the names, types and descriptions
   * of its fields. Constraints are left out, because the schema describes results and does not
   * check them. The work is bounded, however large the document's schemas are.
   */
  private static final class ResultSchemaReader {
    /**
     * A tool's definition is journalled with each run that calls it, so the schema is kept small.
     */
    private static final int MAX_LENGTH = 12_000;

    private static final int MAX_NODES = 400;
    private static final int MAX_NESTING = 16;
    private static final int MAX_CHOICES = 20;
    private static final int MAX_DESCRIPTION_LENGTH = 100;
    private static final List<Integer> DEPTHS = List.of(4, 3, 2, 1);

    private final OpenApiRefResolver refs;
    private int nodes;

    private ResultSchemaReader(OpenApiRefResolver refs) {
      this.refs = refs;
    }

    /** Returns the most detailed schema that fits the limits, if the operation declares one. */
    static Optional<JsonNode> read(OpenApiDocument document, JsonNode operation) {
      for (var status : operation.path("responses").properties()) {
        if (status.getKey().startsWith("2")) {
          JsonNode response = document.refs().follow(status.getValue());
          var types = response.path("content").propertyStream();
          var json =
              types.filter(it -> OpenApiPayload.isJson(it.getKey())).map(Map.Entry::getValue);
          Stream<JsonNode> bodies = document.isVersion2() ? Stream.of(response) : json;
          var schema = bodies.map(it -> it.path("schema")).filter(JsonNode::isObject).findFirst();
          if (schema.isPresent()) {
            return DEPTHS.stream()
                .map(it -> new ResultSchemaReader(document.refs()).describe(schema.get(), it))
                .flatMap(Optional::stream)
                .findFirst();
          }
        }
      }
      return Optional.empty();
    }

    private Optional<JsonNode> describe(JsonNode schema, int depth) {
      ObjectNode result = Json.object();
      addTo(result, schema, depth, 0);
      String text = result.toString();
      // PostgreSQL cannot read a null character in JSON.
      boolean isTooLong = text.length() > MAX_LENGTH;
      return result.isEmpty() || nodes > MAX_NODES || isTooLong || text.contains("\\u0000")
          ? Optional.empty()
          : Optional.of(result);
    }

    /** Merges a schema into the result, together with those that it refers to or combines. */
    private void addTo(ObjectNode result, JsonNode schema, int depth, int nesting) {
      if (++nodes > MAX_NODES || nesting > MAX_NESTING) {
        return;
      }
      refs.find(schema.path("$ref").asText())
          .ifPresent(it -> addTo(result, it.node(), depth, nesting + 1));
      schema.path("allOf").forEach(it -> addTo(result, it, depth, nesting + 1));
      // OpenAPI 3.1 writes a nullable value as two alternatives.
      JsonNode alternatives = schema.has("anyOf") ? schema.path("anyOf") : schema.path("oneOf");
      boolean hasNull =
          alternatives.size() == 2
              && alternatives.valueStream().anyMatch(ResultSchemaReader::isNull);
      if (hasNull) {
        Stream<JsonNode> nonNull = alternatives.valueStream().filter(it -> !isNull(it));
        nonNull.forEach(it -> addTo(result, it, depth, nesting + 1));
      }
      addAnnotations(result, schema);
      if ((hasNull || OpenApiSchemaReader.isNullable(schema)) && result.path("type").isTextual()) {
        String type = result.get("type").asText();
        result.putArray("type").add(type).add("null");
      }
      if (depth > 0) {
        for (var field : schema.path("properties").properties()) {
          if (nodes <= MAX_NODES && !YamlScalars.flag(field.getValue(), "writeOnly")) {
            ObjectNode property =
                result.withObjectProperty("properties").withObjectProperty(field.getKey());
            addTo(property, field.getValue(), depth - 1, nesting + 1);
          }
        }
      }
      if (schema.path("items").isObject()) {
        addTo(result.withObjectProperty("items"), schema.get("items"), depth, nesting + 1);
      }
    }

    private static boolean isNull(JsonNode schema) {
      return schema.path("type").asText().equals("null");
    }

    private static void addAnnotations(ObjectNode result, JsonNode schema) {
      List<String> types = OpenApiSchemaReader.knownTypes(schema.path("type"));
      if (!types.isEmpty() && !types.equals(List.of("null"))) {
        result.set("type", Json.tree(types.size() == 1 ? types.getFirst() : types));
      }
      if (schema.path("description").isTextual()) {
        String description = schema.get("description").textValue();
        result.put(
            "description", DocumentOperationsReader.shorten(description, MAX_DESCRIPTION_LENGTH));
      }
      JsonNode choices = schema.path("enum");
      if (choices.isArray()
          && !choices.isEmpty()
          && choices.size() <= MAX_CHOICES
          && choices.valueStream().allMatch(JsonNode::isTextual)) {
        result.set("enum", choices);
      }
    }
  }
}
