package io.signalbox.agents.hands.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Converts the schemas of any OpenAPI version to JSON Schema 2020-12 for validating requests.
 * Properties that only the service sets ({@code readOnly}) are not required. Invalid keywords and
 * references to other documents are ignored, and the service validates those values.
 */
final class SchemaReader {
  private static final Set<String> TYPES =
      Set.of("string", "number", "integer", "boolean", "array", "object", "null");
  private static final int DEEPEST = 8;

  private final Refs refs;
  private final boolean newest;
  private final ObjectNode read = Json.object();
  private final Map<String, String> named = new HashMap<>();
  private final Queue<Refs.At> waiting = new ArrayDeque<>();

  /**
   * Creates a reader for the schemas of one document.
   *
   * @param newest whether the document is OpenAPI 3.1, whose schemas are standard JSON Schema
   */
  SchemaReader(Refs refs, boolean newest) {
    this.refs = refs;
    this.newest = newest;
  }

  /** Registers a schema for conversion and returns its name. */
  String add(Refs.At schema) {
    var known = named.get(schema.pointer());
    if (known != null) {
      return known;
    }
    var name = String.valueOf(named.size());
    named.put(schema.pointer(), name);
    waiting.add(schema);
    return name;
  }

  /** Adds an object schema for these fields, whose own schemas are already registered. */
  String object(List<Parameter> fields) {
    var object = Json.object().put("type", "object");
    var properties = object.putObject("properties");
    var required = object.putArray("required");
    for (var field : fields) {
      properties.putObject(field.name()).put("$ref", Schemas.REFERENCE + field.schema());
      if (field.required()) {
        required.add(field.name());
      }
    }
    read.set("form", object);
    return "form";
  }

  /** Converts all registered schemas and the schemas that they refer to. */
  Schemas schemas() {
    for (var next = waiting.poll(); next != null; next = waiting.poll()) {
      read.set(add(next), schema(next.node(), Set.of()));
    }
    return new Schemas(read);
  }

  private JsonNode schema(JsonNode from, Set<String> served) {
    if (!from.isObject()) {
      return from.isBoolean() ? from : Json.object();
    }
    var to = Json.object();
    if (from.path("$ref").isTextual()) {
      refs.find(from.path("$ref").asText())
          .ifPresent(it -> to.put("$ref", Schemas.REFERENCE + add(it)));
      if (!newest) {
        return nullable(from) ? orNull(to) : to;
      }
    }
    var filled = new HashSet<>(served);
    filled.addAll(readOnly(from, 0));
    from.properties().forEach(it -> keyword(to, it.getKey(), it.getValue(), filled));
    settle(from, to);
    return newest || !nullable(from) ? to : orNull(to);
  }

  private void keyword(ObjectNode to, String name, JsonNode value, Set<String> filled) {
    switch (name) {
      case "allOf", "anyOf", "oneOf" -> {
        if (!value.isEmpty()) {
          var all = to.putArray(name);
          value.forEach(it -> all.add(schema(it, filled)));
        }
      }
      case "prefixItems" -> value.forEach(it -> to.withArray(name).add(schema(it, Set.of())));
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
          to.set(name, schema(value, Set.of()));
      case "properties", "patternProperties", "dependentSchemas" -> {
        var all = to.putObject(name);
        value.properties().forEach(it -> all.set(it.getKey(), schema(it.getValue(), Set.of())));
      }
      case "required" -> {
        if (value.isArray()) {
          var all = to.putArray(name);
          value.valueStream().filter(it -> !filled.contains(it.asText())).forEach(all::add);
        }
      }
      case "type" -> type(to, value);
      case "enum" -> {
        if (value.isArray() && !value.isEmpty()) {
          to.set(name, value.deepCopy());
        }
      }
      case "const", "default", "format" -> to.set(name, value);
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
          to.set(name, value);
        }
      }
      case "uniqueItems" -> to.put(name, Words.isYes(value, false));
      case "pattern" -> to.put(name, value.asText());
      default -> {} // Annotations and extensions are ignored.
    }
  }

  private static void type(ObjectNode to, JsonNode value) {
    if (value.asText("").equals("file")) {
      to.put("type", "string").put("format", "binary");
      return;
    }
    var types =
        (value.isArray() ? value.valueStream() : Stream.of(value))
            .map(JsonNode::asText)
            .filter(TYPES::contains)
            .distinct()
            .toList();
    if (types.size() == 1) {
      to.put("type", types.getFirst());
    } else if (!types.isEmpty()) {
      types.forEach(to.putArray("type")::add);
    }
  }

  private static boolean nullable(JsonNode schema) {
    return Words.says(schema, "nullable") || Words.says(schema, "x-nullable");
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
  private Set<String> readOnly(JsonNode schema, int depth) {
    var names = new HashSet<String>();
    if (depth < DEEPEST) {
      var at = target(schema);
      at.path("properties").properties().stream()
          .filter(it -> isReadOnly(it.getValue(), 0))
          .forEach(it -> names.add(it.getKey()));
      at.path("allOf").forEach(it -> names.addAll(readOnly(it, depth + 1)));
    }
    return names;
  }

  private boolean isReadOnly(JsonNode property, int depth) {
    return Words.says(property, "readOnly")
        || (depth < DEEPEST
            && ((property.has("$ref") && isReadOnly(target(property), depth + 1))
                || property.path("allOf").valueStream().anyMatch(it -> isReadOnly(it, depth + 1))));
  }

  private JsonNode target(JsonNode schema) {
    return schema.path("$ref").isTextual()
        ? refs.find(schema.path("$ref").asText()).map(Refs.At::node).orElseGet(Json::object)
        : schema;
  }

  /** Normalizes constructs that older dialects or YAML express differently. */
  private static void settle(JsonNode from, ObjectNode to) {
    limit(from, to, "exclusiveMinimum", "minimum");
    limit(from, to, "exclusiveMaximum", "maximum");
    if (from.path("contentMediaType").isTextual() && !from.has("contentEncoding")) {
      to.put("format", "binary"); // OpenAPI 3.1 declares binary content with contentMediaType.
    }
    var type = to.path("type").asText("");
    if (to.path("enum") instanceof ArrayNode allowed) {
      var meant = JsonNodeFactory.instance.arrayNode();
      allowed.forEach(it -> meant.add(Words.as(type, it)));
      to.set("enum", meant);
    }
    for (var name : List.of("const", "default")) {
      if (to.has(name)) {
        to.set(name, Words.as(type, to.get(name)));
      }
    }
  }

  private static void limit(JsonNode from, ObjectNode to, String exclusive, String limit) {
    if (Words.says(from, exclusive) && from.path(limit).isNumber()) {
      to.remove(limit);
      to.set(exclusive, from.path(limit));
    }
  }
}
