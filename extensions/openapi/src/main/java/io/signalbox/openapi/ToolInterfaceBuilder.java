package io.signalbox.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.concurrent.EcmaPattern;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Builds the arguments of an operation's tool: one for each parameter, and {@code body} for the
 * request body.
 */
final class ToolInterfaceBuilder {
  /** A tool's schema is sent to the model and journalled with each call, so it is kept small. */
  private static final int MAX_SCHEMA_LENGTH = 24_000;

  private static final List<Integer> DEPTHS = List.of(8, 5, 3, 2, 1, 0);
  private static final int MAX_NAME_LENGTH = 48;
  private static final Set<String> LOCATIONS = Set.of("path", "query", "header", "cookie");

  /** The headers that the gateway sets itself. */
  private static final Set<String> OWN_HEADERS =
      Set.of(
          "host",
          "content-length",
          "connection",
          "expect",
          "upgrade",
          "transfer-encoding",
          "proxy-authorization",
          "idempotency-key");

  private final OpenApiOperation operation;
  private final Map<String, String> descriptions;
  private final Map<String, OpenApiParameter> parametersByArgument = new LinkedHashMap<>();
  private final Optional<OpenApiOperation.BodyFormat> format;

  /**
   * Names the arguments and chooses the body's format.
   *
   * @param descriptions the descriptions of the parameters, by location and name
   * @param isCredential selects the parameters that the service's secret supplies
   */
  ToolInterfaceBuilder(
      OpenApiOperation operation,
      Map<String, String> descriptions,
      Predicate<OpenApiParameter> isCredential)
      throws CallException {
    this.operation = operation;
    this.descriptions = descriptions;
    this.format = chooseFormat(operation);
    for (var parameter : operation.parameters()) {
      if (!LOCATIONS.contains(parameter.location()) || parameter.name().isEmpty()) {
        throw CallException.invalid(
            "Its parameter '%s' in '%s' has no name or no known location."
                .formatted(parameter.name(), parameter.location()));
      }
      boolean isOwnHeader =
          parameter.location().equals("header")
              && OWN_HEADERS.contains(parameter.name().toLowerCase(Locale.ROOT));
      if (!isOwnHeader && !isCredential.test(parameter)) {
        parametersByArgument.put(argumentName(parameter), parameter);
      }
    }
  }

  /** Returns an unused name that all model providers accept as a property. */
  private String argumentName(OpenApiParameter parameter) {
    var plain = parameter.name().replaceAll("[^A-Za-z0-9_.-]+", "_").replaceAll("^_+|_+$", "");
    var base =
        plain.isEmpty() ? "value" : plain.substring(0, Math.min(plain.length(), MAX_NAME_LENGTH));
    var name = base;
    for (int i = 1; isTaken(name); i++) {
      name = base + "_" + parameter.location() + (i == 1 ? "" : i);
    }
    return name;
  }

  private boolean isTaken(String name) {
    return parametersByArgument.containsKey(name)
        || (format.isPresent() && name.equals(ToolRequestLayout.BODY));
  }

  private static Optional<OpenApiOperation.BodyFormat> chooseFormat(OpenApiOperation operation)
      throws CallException {
    if (operation.body().filter(it -> !isAlwaysEmpty(it, operation.schemas())).isEmpty()) {
      return Optional.empty();
    }
    var formats = operation.body().get().formats();
    var encodable = formats.stream().filter(it -> canEncode(it, operation.schemas()));
    var best = encodable.min(Comparator.comparing(it -> !OpenApiPayload.isJson(it.type())));
    if (best.isEmpty()) {
      throw CallException.invalid(
          "Its body is structured data in %s. Only JSON, forms, text and files can be sent."
              .formatted(formats.getFirst().type()));
    }
    return best;
  }

  /** Some documents declare an optional body without fields, which is of no use as an argument. */
  private static boolean isAlwaysEmpty(
      OpenApiOperation.BodyDefinition body, OperationSchemas schemas) {
    return !body.required()
        && body.formats().stream()
            .map(it -> schemas.get(it.schema()))
            .allMatch(
                it ->
                    it.path("properties").isEmpty()
                        && it.path("patternProperties").isEmpty()
                        && it.path("additionalProperties").equals(BooleanNode.FALSE));
  }

  private static boolean canEncode(OpenApiOperation.BodyFormat format, OperationSchemas schemas) {
    var schema = schemas.get(format.schema());
    var types = schemas.types(schema);
    boolean isStructured =
        types.contains("object")
            || types.contains("array")
            || schemas.subschemas(schema).stream().anyMatch(it -> it.has("properties"));
    return Stream.<JsonNode>of(Json.object(), Json.object().arrayNode(), TextNode.valueOf(""))
        .filter(it -> it.isContainerNode() || !isStructured)
        .anyMatch(it -> OpenApiPayload.choose(List.of(format), it, "").isPresent());
  }

  /** Returns the most detailed schema that fits within the size limit. */
  ObjectNode schema() throws CallException {
    for (int depth : DEPTHS) {
      var inliner = new ToolSchemaInliner(operation.schemas(), depth);
      var schema = schema(inliner);
      if (!inliner.isExhausted() && schema.toString().length() <= MAX_SCHEMA_LENGTH) {
        return schema;
      }
    }
    throw CallException.invalid(
        "The schema of its parameters is longer than " + MAX_SCHEMA_LENGTH + " characters.");
  }

  private ObjectNode schema(ToolSchemaInliner inliner) {
    var schema = Json.object().put("type", "object");
    var properties = schema.putObject("properties");
    parametersByArgument.forEach(
        (name, parameter) -> {
          var property = inliner.inline(parameter.schema());
          var description =
              descriptions.getOrDefault(parameter.location() + " " + parameter.name(), "");
          if (!description.isEmpty()) {
            property.put("description", description);
          }
          properties.set(name, property);
          if (isRequired(parameter)) {
            schema.withArray("required").add(name);
          }
        });
    format.ifPresent(it -> properties.set(ToolRequestLayout.BODY, inliner.inline(it.schema())));
    if (operation.body().filter(OpenApiOperation.BodyDefinition::required).isPresent()) {
      schema.withArray("required").add(ToolRequestLayout.BODY);
    }
    return schema.put("additionalProperties", false);
  }

  private static boolean isRequired(OpenApiParameter parameter) {
    return parameter.required() || parameter.location().equals("path");
  }

  ToolRequestLayout layout() {
    var parameters = new ArrayList<OpenApiParameter>();

    parametersByArgument.forEach((name, it) -> parameters.add(it.asArgument(name, isRequired(it))));
    String name = ToolRequestLayout.BODY;
    boolean required = operation.body().isPresent() && operation.body().get().required();
    var named = format.map(it -> new OpenApiOperation.BodyFormat(it.type(), name, it.fields()));
    var body = named.map(it -> new OpenApiOperation.BodyDefinition(name, required, List.of(it)));
    return new ToolRequestLayout(parameters, body, operation.accept());
  }

  /**
   * Builds schemas without references, because models do not follow them. A schema that contains
   * itself, or that lies deeper than the limit, accepts any value of its type, and the service
   * validates that value. The result therefore never rejects a value that the document allows.
   */
  private static final class ToolSchemaInliner {
    private static final int MAX_NODES = 1000;
    private static final int MAX_NESTING = 24;

    /** These keywords would reject valid values if a schema within or beside them is shortened. */
    private static final Set<String> OMITTED =
        Set.of(
            "not",
            "if",
            "then",
            "else",
            "maxContains",
            "unevaluatedItems",
            "unevaluatedProperties",
            "readOnly",
            "$ref");

    private final OperationSchemas schemas;
    private final int maxDepth;
    private final Deque<String> enclosing = new ArrayDeque<>();
    private int nodes;

    /** Creates an inliner that describes properties and items down to this depth. */
    ToolSchemaInliner(OperationSchemas schemas, int maxDepth) {
      this.schemas = schemas;
      this.maxDepth = maxDepth;
    }

    /** Returns whether schemas were shortened because there are too many. */
    boolean isExhausted() {
      return nodes > MAX_NODES;
    }

    ObjectNode inline(String name) {
      return inline(schemas.get(name), 0, 0);
    }

    private ObjectNode inline(JsonNode schema, int depth, int nesting) {
      nodes++;
      var result = Json.object();
      boolean isCut = depth >= maxDepth || nesting > MAX_NESTING || isExhausted();
      for (var keyword : schema.properties()) {
        if (!OMITTED.contains(keyword.getKey())) {
          copy(result, keyword.getKey(), keyword.getValue(), isCut, depth, nesting + 1);
        }
      }
      if (result.path("format").asText().equals("binary") && result.has("type")) {
        return fileOrText(result);
      }
      return schema.has("$ref") ? merge(result, target(schema, depth, nesting + 1)) : result;
    }

    private ObjectNode target(JsonNode schema, int depth, int nesting) {
      var name = schema.path("$ref").asText().substring(OperationSchemas.REFERENCE_PREFIX.length());
      var target = schemas.get(name);
      if (enclosing.contains(name) || nesting > MAX_NESTING || isExhausted()) {
        return target.deepCopy() instanceof ObjectNode copy
            ? copy.retain("type", "description")
            : Json.object();
      }
      enclosing.push(name);
      var inlined = inline(target, depth, nesting);
      enclosing.pop();
      return inlined;
    }

    private void copy(
        ObjectNode result, String name, JsonNode value, boolean isCut, int depth, int nesting) {
      switch (name) {
        case "allOf", "anyOf", "oneOf" -> {
          // Shortened alternatives may overlap, so oneOf becomes anyOf.
          var keyword = name.equals("allOf") ? name : "anyOf";
          if (!isCut && !result.has(keyword)) {
            var parts = result.putArray(keyword);
            value.forEach(it -> parts.add(inline(it, depth, nesting)));
          }
        }
        case "prefixItems" -> {
          if (!isCut) {
            value.forEach(it -> result.withArray(name).add(inline(it, depth + 1, nesting)));
          }
        }
        case "items", "contains", "propertyNames", "additionalProperties" -> {
          if (!isCut) {
            result.set(name, value.isBoolean() ? value : inline(value, depth + 1, nesting));
          } else if (name.equals("items")) {
            result.putObject(name); // Some providers reject an array without items.
          }
        }
        case "properties", "patternProperties", "dependentSchemas" -> {
          if (!isCut) {
            var members = result.putObject(name);
            value
                .properties()
                .forEach(it -> members.set(it.getKey(), inline(it.getValue(), depth + 1, nesting)));
          }
        }
        case "required" -> {
          if (!isCut && !value.isEmpty()) {
            result.set(name, value);
          }
        }
        case "pattern" -> {
          if (isValidPattern(value.asText())) {
            result.set(name, value);
          }
        }
        default -> result.set(name, value);
      }
    }

    private static boolean isValidPattern(String pattern) {
      try {
        var _ = EcmaPattern.of(pattern);
        return true;
      } catch (IllegalArgumentException _) {
        return false;
      }
    }

    /** Combines the keywords beside a reference with its target. */
    private static ObjectNode merge(ObjectNode siblings, ObjectNode target) {
      if (siblings.size() == (siblings.has("description") ? 1 : 0)) {
        return target.setAll(siblings);
      }
      siblings.withArray("allOf").add(target);
      return siblings;
    }

    private static ObjectNode fileOrText(ObjectNode text) {
      var either = Json.object();
      var file = either.putArray("anyOf").add(text).addObject().put("type", "object");
      var properties = file.putObject("properties");
      List.of("base64", "filename", "type")
          .forEach(it -> properties.putObject(it).put("type", "string"));
      file.put("additionalProperties", false).putArray("required").add("base64");
      return either;
    }
  }
}
