package io.signalbox.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.openapi.OpenApiOperation.BodyDefinition;
import io.signalbox.openapi.OpenApiOperation.BodyFormat;
import io.signalbox.openapi.OpenApiRefResolver.LocatedNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads one operation of a document according to the document's OpenAPI version. */
final class OpenApiOperationReader {
  private static final Pattern PATH_VARIABLE = Pattern.compile("\\{([^{}]+)}");

  /** OpenAPI 3.0.3, Parameter Object: a parameter of such a name "SHALL be ignored". */
  private static final Set<String> IGNORED_HEADERS = ignoredHeaders();

  private final OpenApiDocument document;
  private final OperationFinder.Location location;
  private final List<String> responseTypes;
  private final LocatedNode item;
  private final LocatedNode operation;
  private final OpenApiSchemaReader schemas;

  /**
   * Creates a reader for a document that contains everything the operation needs.
   *
   * @param responseTypes the response media types, for OpenAPI 3
   */
  OpenApiOperationReader(
      OpenApiDocument document, OperationFinder.Location location, List<String> responseTypes) {
    this.document = document;
    this.location = location;
    this.responseTypes = responseTypes;
    this.item = document.refs().at(location.item());
    this.operation = document.refs().at(location.pointer());
    this.schemas = new OpenApiSchemaReader(document.refs(), document.isVersion31());
  }

  private static Set<String> ignoredHeaders() {
    var names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    names.addAll(Set.of("Accept", "Content-Type", "Authorization"));
    return names;
  }

  /** Reads the operation with the descriptions of its schemas, whose references must resolve. */
  OpenApiOperation readForTool(String id) throws CallException {
    schemas.keepDescriptions();
    var read = read(id);
    for (var reference : schemas.unresolvedReferences()) {
      document.refs().target(reference);
    }
    return read;
  }

  /** Returns the descriptions of the parameters, by location and name. */
  Map<String, String> descriptions() throws CallException {
    var descriptions = new HashMap<String, String>();
    for (var it : declaredParameters()) {
      String key = it.text("in") + " " + it.text("name");
      descriptions.put(key, OpenApiSchemaReader.description(it.node().path("description")));
    }
    return descriptions;
  }

  OpenApiOperation read(String id) throws CallException {
    var parameters = new LinkedHashMap<String, OpenApiParameter>();
    var fields = new ArrayList<OpenApiParameter>();
    boolean hasFiles = false;

    var body =
        document.isVersion2()
            ? Optional.<OpenApiOperation.BodyDefinition>empty()
            : readVersion3Body();
    for (var definition : declaredParameters()) {
      switch (definition.text("in")) {
        case "body" -> body = Optional.of(readVersion2Body(definition));
        case "formData" -> {
          fields.add(readParameter(definition));
          hasFiles |= definition.text("type").equals("file");
        }
        case "header" -> {
          if (!IGNORED_HEADERS.contains(definition.text("name"))) {
            add(parameters, readParameter(definition));
          }
        }
        default -> add(parameters, readParameter(definition));
      }
    }
    var variables = PATH_VARIABLE.matcher(location.path()).results();
    variables
        .map(it -> OpenApiParameter.withDefaults(it.group(1), "path").asRequired())
        .forEach(it -> parameters.putIfAbsent("path " + it.name(), it));
    document.apiKeys(operation.node()).forEach(it -> parameters.putIfAbsent(key(it), it));
    if (!fields.isEmpty()) {
      body = Optional.of(readForm(fields, hasFiles));
    }
    return new OpenApiOperation(
        id,
        location.method(),
        document.server(item.node(), operation.node()),
        location.path(),
        List.copyOf(parameters.values()),
        body,
        document.isVersion2()
            ? document.inheritedList(operation.node(), "produces")
            : responseTypes,
        schemas.schemas());
  }

  private static void add(Map<String, OpenApiParameter> parameters, OpenApiParameter parameter) {
    parameters.put(key(parameter), parameter);
  }

  private static String key(OpenApiParameter parameter) {
    return parameter.location() + " " + parameter.name();
  }

  /** The operation's parameters override those of its path item. */
  private List<LocatedNode> declaredParameters() throws CallException {
    var all = new LinkedHashMap<String, LocatedNode>();
    for (var owner : List.of(item, operation)) {
      var list = owner.at("parameters");
      for (int i = 0; i < list.node().size(); i++) {
        var definition = document.refs().resolve(list.at(i));
        all.put(definition.text("in") + " " + definition.text("name"), definition);
      }
    }
    return List.copyOf(all.values());
  }

  private OpenApiParameter readParameter(LocatedNode definition) throws CallException {
    var parameterLocation =
        definition.text("in").equals("formData") ? "form" : definition.text("in");
    var defaults = OpenApiParameter.withDefaults(definition.text("name"), parameterLocation);
    var node = definition.node();
    var types = definition.at("content");
    var type = types.node().isEmpty() ? "" : types.node().fieldNames().next();
    var schema =
        document.isVersion2()
            ? definition
            : type.isEmpty() ? definition.at("schema") : types.at(type).at("schema");
    var style = node.path("style").asText(defaults.style());
    boolean explode = YamlScalars.toBoolean(node.path("explode"), style.equals("form"));
    if (document.isVersion2()) {
      var format = node.path("collectionFormat").asText("csv");
      explode = format.equals("multi");
      style =
          switch (format) {
            case "ssv" -> "spaceDelimited";
            case "tsv" -> "tabDelimited";
            case "pipes" -> "pipeDelimited";
            default -> defaults.style();
          };
    }
    var name = definition.text("name");
    var isRequired = YamlScalars.toBoolean(node.path("required"), parameterLocation.equals("path"));
    var schemaId = schema.node().isMissingNode() ? "" : schemas.add(schema);
    var allowsReserved = YamlScalars.flag(node, "allowReserved");
    return new OpenApiParameter(
        name, parameterLocation, isRequired, schemaId, style, explode, allowsReserved, type);
  }

  private Optional<BodyDefinition> readVersion3Body() throws CallException {
    if (operation.at("requestBody").node().isMissingNode()) {
      return Optional.empty();
    }
    var body = document.refs().resolve(operation.at("requestBody"));
    var mediaTypes = new ArrayList<BodyFormat>();
    for (var type : body.at("content").node().properties()) {
      var media = body.at("content").at(type.getKey());
      String schema = media.node().has("schema") ? schemas.add(media.at("schema")) : "";
      mediaTypes.add(
          new BodyFormat(type.getKey(), schema, fieldEncodings(media.node().path("encoding"))));
    }
    return Optional.of(body("body", body.node(), mediaTypes));
  }

  private BodyDefinition readVersion2Body(LocatedNode parameter) {
    var schema = parameter.node().has("schema") ? schemas.add(parameter.at("schema")) : "";
    var declared = document.inheritedList(operation.node(), "consumes");
    // A model needs the body's schema even if the document names no media type.
    var types =
        declared.isEmpty() && schemas.keepsDescriptions() ? List.of("application/json") : declared;
    var formats = types.stream().map(type -> new BodyFormat(type, schema, Map.of())).toList();
    return body(parameter.text("name"), parameter.node(), formats);
  }

  private static BodyDefinition body(String name, JsonNode node, List<BodyFormat> mediaTypes) {
    return new BodyDefinition(
        name,
        YamlScalars.flag(node, "required"),
        mediaTypes.isEmpty()
            ? List.of(new BodyFormat("application/json", "", Map.of()))
            : mediaTypes);
  }

  /** Combines the form fields that OpenAPI 2.0 declares individually into one object. */
  private BodyDefinition readForm(List<OpenApiParameter> fields, boolean hasFiles) {
    var consumed =
        document.inheritedList(operation.node(), "consumes").stream()
            .filter(OpenApiPayload::isForm)
            .filter(it -> !hasFiles || it.startsWith("multipart/"))
            .findFirst()
            .orElse(hasFiles ? "multipart/form-data" : "application/x-www-form-urlencoded");
    var fieldsByName =
        fields.stream().collect(Collectors.toMap(OpenApiParameter::name, it -> it, (a, _) -> a));
    var formats = List.of(new BodyFormat(consumed, schemas.addObject(fields), fieldsByName));
    return new BodyDefinition("", fields.stream().anyMatch(OpenApiParameter::required), formats);
  }

  /** Returns the encoding of each form field for which the document has an Encoding Object. */
  private static Map<String, OpenApiParameter> fieldEncodings(JsonNode encoding) {
    var fields = new HashMap<String, OpenApiParameter>();
    for (var it : encoding.properties()) {
      var fieldEncoding = it.getValue();
      var defaults = OpenApiParameter.withDefaults(it.getKey(), "form");
      boolean styled =
          fieldEncoding.has("style")
              || fieldEncoding.has("explode")
              || fieldEncoding.has("allowReserved");
      var style = fieldEncoding.path("style").asText(defaults.style());
      boolean explodes = YamlScalars.toBoolean(fieldEncoding.path("explode"), style.equals("form"));
      boolean allowsReserved = YamlScalars.flag(fieldEncoding, "allowReserved");
      String type = styled ? "" : firstConcreteType(fieldEncoding.path("contentType").asText(""));
      fields.put(
          it.getKey(),
          new OpenApiParameter(
              it.getKey(), "form", false, "", style, explodes, allowsReserved, type));
    }
    return fields;
  }

  /** Returns the first media type in the list that is not a range such as {@code image/*}. */
  private static String firstConcreteType(String types) {
    var listed = Arrays.stream(types.split(",")).map(String::strip);
    return listed.filter(it -> !it.contains("*")).findFirst().orElse("");
  }
}
