package io.signalbox.agents.tool.openapi;

import io.signalbox.agents.tool.openapi.OpenApiRefResolver.LocatedNode;
import io.signalbox.agents.tool.support.CallException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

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
      descriptions.put(
          it.text("in") + " " + it.text("name"),
          OpenApiSchemaReader.description(it.node().path("description")));
    }
    return descriptions;
  }

  OpenApiOperation read(String id) throws CallException {
    var parameters = new LinkedHashMap<String, OpenApiParameter>();
    var fields = new ArrayList<OpenApiParameter>();
    boolean hasFiles = false;
    var bodies = new OpenApiBodyReader(document, operation, schemas);
    var body =
        document.isVersion2()
            ? Optional.<OpenApiOperation.BodyDefinition>empty()
            : bodies.readVersion3();
    for (var definition : declaredParameters()) {
      switch (definition.text("in")) {
        case "body" -> body = Optional.of(bodies.readVersion2(definition));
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
    PATH_VARIABLE
        .matcher(location.path())
        .results()
        .map(it -> OpenApiParameter.withDefaults(it.group(1), "path").asRequired())
        .forEach(it -> parameters.putIfAbsent("path " + it.name(), it));
    new OpenApiKeyReader(document)
        .apiKeys(operation.node())
        .forEach(it -> parameters.putIfAbsent(key(it), it));
    if (!fields.isEmpty()) {
      body = Optional.of(bodies.readForm(fields, hasFiles));
    }
    return new OpenApiOperation(
        id,
        location.method(),
        new OpenApiServerResolver(document).resolve(item.node(), operation.node()),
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
    return new OpenApiParameter(
        definition.text("name"),
        parameterLocation,
        YamlScalars.toBoolean(node.path("required"), parameterLocation.equals("path")),
        schema.node().isMissingNode() ? "" : schemas.add(schema),
        style,
        explode,
        YamlScalars.flag(node, "allowReserved"),
        type);
  }
}
