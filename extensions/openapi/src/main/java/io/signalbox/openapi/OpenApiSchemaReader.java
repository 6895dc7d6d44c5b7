package io.signalbox.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.schema.ExpansionBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Converts the schemas of any OpenAPI version to JSON Schema 2020-12 for validating requests.
 * Properties that only the service sets ({@code readOnlyProperties}) are not required. Invalid
 * keywords and references to other documents are ignored, and the service validates those values.
 */
final class OpenApiSchemaReader {
  private static final Set<String> TYPES =
      Set.of("string", "number", "integer", "boolean", "array", "object", "null");
  private static final int MAX_DEPTH = 8;
  private static final int MAX_DESCRIPTION_LENGTH = 300;

  /** The approximate memory of a converted schema. */
  private static final int SCHEMA_BYTES = 256;

  private static final int REFERENCE_BYTES = 8;

  private final ExpansionBudget budget = new ExpansionBudget("The schemas of the operation", 128);
  private final OpenApiRefResolver refs;
  private final boolean version31;
  private final ObjectNode converted = Json.object();
  private final Map<String, String> namesByPointer = new HashMap<>();
  private final List<String> unresolved = new ArrayList<>();
  private boolean keepsDescriptions;
  private final Queue<OpenApiRefResolver.LocatedNode> pending = new ArrayDeque<>();

  /**
   * Creates a reader for the schemas of one document.
   *
   * @param version31 whether the document is OpenAPI 3.1, whose schemas are standard JSON Schema
   */
  OpenApiSchemaReader(OpenApiRefResolver refs, boolean version31) {
    this.refs = refs;
    this.version31 = version31;
  }

  /** Keeps descriptions and leaves out read-only properties, for schemas that a model reads. */
  void keepDescriptions() {
    keepsDescriptions = true;
  }

  boolean keepsDescriptions() {
    return keepsDescriptions;
  }

  static String description(JsonNode value) {
    return DocumentOperationsReader.shorten(value.asText(""), MAX_DESCRIPTION_LENGTH);
  }

  /** Returns the references that lead out of the document or have no target. */
  List<String> unresolvedReferences() {
    return List.copyOf(unresolved);
  }

  /** Registers a schema for conversion and returns its name. */
  String add(OpenApiRefResolver.LocatedNode schema) {
    var existing = namesByPointer.get(schema.pointer());
    if (existing != null) {
      return existing;
    }
    var name = String.valueOf(namesByPointer.size());
    namesByPointer.put(schema.pointer(), name);
    pending.add(schema);
    return name;
  }

  /** Adds an object schema for these fields, whose own schemas are already registered. */
  String addObject(List<OpenApiParameter> fields) {
    var object = Json.object().put("type", "object");
    var properties = object.putObject("properties");
    var required = object.putArray("required");
    for (var field : fields) {
      var reference = OperationSchemas.REFERENCE_PREFIX + field.schema();
      properties.putObject(field.name()).put("$ref", reference);
      if (field.required()) {
        required.add(field.name());
      }
    }
    converted.set("form", object);
    return "form";
  }

  /** Converts all registered schemas and the schemas that they refer to. */
  OperationSchemas schemas() throws CallException {
    try {
      for (var next = pending.poll(); next != null; next = pending.poll()) {
        converted.set(add(next), convert(next.node(), Set.of()));
      }
      var _ = budget.charged(converted);
    } catch (RefusalException e) {
      throw OpenApiDocument.unusable(e.refusal().detail());
    }
    return new OperationSchemas(converted);
  }

  private JsonNode convert(JsonNode source, Set<String> inheritedReadOnly) {
    budget.charge(SCHEMA_BYTES + (long) REFERENCE_BYTES * inheritedReadOnly.size());
    if (!source.isObject()) {
      return source.isBoolean() ? source : Json.object();
    }
    var result = Json.object();
    if (source.path("$ref").isTextual()) {
      refs.find(source.path("$ref").asText())
          .ifPresentOrElse(
              it -> result.put("$ref", OperationSchemas.REFERENCE_PREFIX + add(it)),
              () -> unresolved.add(source.path("$ref").asText()));
      if (!version31) {
        return isNullable(source) ? orNull(result) : result;
      }
    }
    var readOnlyNames = new HashSet<>(inheritedReadOnly);
    readOnlyNames.addAll(readOnlyProperties(source));
    source
        .properties()
        .forEach(it -> copyKeyword(result, it.getKey(), it.getValue(), readOnlyNames));
    normalize(source, result);
    return version31 || !isNullable(source) ? result : orNull(result);
  }

  private void copyKeyword(
      ObjectNode result, String name, JsonNode value, Set<String> readOnlyNames) {
    switch (name) {
      case "allOf", "anyOf", "oneOf" -> {
        if (!value.isEmpty()) {
          var all = result.putArray(name);
          value.forEach(it -> all.add(convert(it, readOnlyNames)));
        }
      }
      case "prefixItems" -> value.forEach(it -> result.withArray(name).add(convert(it, Set.of())));
      case "not",
          "if",
          "then",
          "else",
          "items",
          "contains",
          "propertyNames",
          "additionalProperties",
          "unevaluatedItems",
          "unevaluatedProperties" ->
          result.set(name, convert(value, Set.of()));
      case "properties", "patternProperties", "dependentSchemas" -> {
        var all = result.putObject(name);
        var properties =
            value.propertyStream().filter(it -> !keepsDescriptions || !isReadOnly(it.getValue()));
        properties.forEach(it -> all.set(it.getKey(), convert(it.getValue(), Set.of())));
      }
      case "required" -> {
        if (value.isArray()) {
          var all = result.putArray(name);
          Stream<JsonNode> names = budget.charged(value).valueStream();
          names.filter(it -> !readOnlyNames.contains(it.asText())).forEach(all::add);
        }
      }
      case "type" -> copyType(result, value);
      case "enum" -> {
        if (value.isArray() && !value.isEmpty()) {
          result.set(name, budget.charged(value).deepCopy());
        }
      }
      case "const", "default", "format" -> result.set(name, value);
      case "minimum",
          "maximum",
          "exclusiveMinimum",
          "exclusiveMaximum",
          "multipleOf",
          "minLength",
          "maxLength",
          "minItems",
          "maxItems",
          "minProperties",
          "maxProperties",
          "minContains",
          "maxContains" -> {
        if (value.isNumber()) {
          result.set(name, value);
        }
      }
      case "description" -> {
        if (keepsDescriptions && value.isTextual()) {
          result.put(name, description(value));
        }
      }
      case "uniqueItems" -> result.put(name, YamlScalars.toBoolean(value, false));
      case "pattern" -> result.put(name, value.asText());
      default -> {} // Annotations and extensions are ignored.
    }
  }

  private static void copyType(ObjectNode result, JsonNode value) {
    if (value.asText("").equals("file")) {
      result.put("type", "string").put("format", "binary");
      return;
    }
    var types = knownTypes(value);
    if (types.size() == 1) {
      result.put("type", types.getFirst());
    } else if (!types.isEmpty()) {
      types.forEach(result.putArray("type")::add);
    }
  }

  static List<String> knownTypes(JsonNode type) {
    var names = (type.isArray() ? type.valueStream() : Stream.of(type)).map(JsonNode::asText);
    return names.filter(TYPES::contains).distinct().toList();
  }

  static boolean isNullable(JsonNode schema) {
    return YamlScalars.flag(schema, "nullable") || YamlScalars.flag(schema, "x-nullable");
  }

  private static JsonNode orNull(ObjectNode schema) {
    var type = schema.path("type");
    boolean plain =
        type.isTextual()
            && schema.properties().stream()
                .noneMatch(it -> it.getKey().endsWith("Of") && !it.getKey().equals("multipleOf"));
    if (!plain) {
      var either = Json.object();
      either.putArray("anyOf").add(Json.object().put("type", "null")).add(schema);
      return either;
    }
    schema.putArray("type").add(type.asText()).add("null");
    if (schema.path("enum") instanceof ArrayNode allowed) {
      allowed.addNull();
    }
    return schema;
  }

  /** Returns the names of the properties that only the service sets. */
  private Set<String> readOnlyProperties(JsonNode schema) {
    var names = new HashSet<String>();
    Function<JsonNode, Stream<JsonNode>> partsOf =
        it -> it.path("allOf").valueStream().map(this::target);
    for (var part : reachable(target(schema), MAX_DEPTH - 1, partsOf)) {
      part.path("properties").properties().stream()
          .filter(it -> isReadOnly(it.getValue()))
          .forEach(it -> names.add(it.getKey()));
    }
    return names;
  }

  private boolean isReadOnly(JsonNode property) {
    Function<JsonNode, Stream<JsonNode>> partsOf =
        it -> Stream.concat(Stream.of(target(it)), it.path("allOf").valueStream());
    return reachable(property, MAX_DEPTH, partsOf).stream()
        .anyMatch(it -> YamlScalars.flag(it, "readOnly"));
  }

  /** Returns each schema within this many steps once, however many references lead to it. */
  private Set<JsonNode> reachable(
      JsonNode start, int steps, Function<JsonNode, Stream<JsonNode>> next) {
    Set<JsonNode> found = Collections.newSetFromMap(new IdentityHashMap<>(4));
    found.add(start);
    List<JsonNode> level = List.of(start);
    for (int i = 0; i < steps && !level.isEmpty(); i++) {
      List<JsonNode> candidates = level.stream().flatMap(next).toList();
      budget.charge(REFERENCE_BYTES * (1L + candidates.size()));
      level = candidates.stream().filter(found::add).toList();
    }
    return found;
  }

  private JsonNode target(JsonNode schema) {
    return schema.path("$ref").isTextual()
        ? refs.find(schema.path("$ref").asText())
            .map(OpenApiRefResolver.LocatedNode::node)
            .orElseGet(Json::object)
        : schema;
  }

  /** Normalizes constructs that older dialects or YAML express differently. */
  private static void normalize(JsonNode source, ObjectNode result) {
    convertExclusiveLimit(source, result, "exclusiveMinimum", "minimum");
    convertExclusiveLimit(source, result, "exclusiveMaximum", "maximum");
    if (source.path("contentMediaType").isTextual() && !source.has("contentEncoding")) {
      result.put("format", "binary"); // OpenAPI 3.1 declares binary content with contentMediaType.
    }
    var type = result.path("type").asText("");
    if (result.path("enum") instanceof ArrayNode allowed) {
      var coerced = JsonNodeFactory.instance.arrayNode();
      allowed.forEach(it -> coerced.add(YamlScalars.coerce(type, it)));
      result.set("enum", coerced);
    }
    for (var name : List.of("const", "default")) {
      if (result.has(name)) {
        result.set(name, YamlScalars.coerce(type, result.get(name)));
      }
    }
  }

  private static void convertExclusiveLimit(
      JsonNode source, ObjectNode result, String exclusive, String limit) {
    if (YamlScalars.flag(source, exclusive) && source.path(limit).isNumber()) {
      result.remove(limit);
      result.set(exclusive, source.path(limit));
    }
  }
}
