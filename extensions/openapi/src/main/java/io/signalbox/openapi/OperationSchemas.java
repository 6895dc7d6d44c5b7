package io.signalbox.openapi;

import static java.util.stream.Collectors.toSet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.concurrent.EcmaPattern;
import io.signalbox.protocol.support.schema.BoundedSchemaValidator;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The schemas of an operation, under the names that {@link OpenApiSchemaReader} assigned. */
final class OperationSchemas {
  static final String REFERENCE_PREFIX = "#/$defs/";

  private static final String ID = "https://signalbox.invalid/openapi";
  private static final int MAX_SUBSCHEMAS = 100;
  private static final int MAX_ERRORS = 10;
  static final int MAX_DIGITS = 400;

  private final JsonNode byName;
  private final SchemaRegistry registry;

  OperationSchemas(ObjectNode byName) {
    this.byName = byName;
    var text = Json.object().set("$defs", byName).toString();
    var config =
        SchemaRegistryConfig.builder().regularExpressionFactory(it -> EcmaPattern.of(it)::find);
    this.registry =
        SchemaRegistry.withDefaultDialect(
            SpecificationVersion.DRAFT_2020_12,
            builder -> builder.schemas(Map.of(ID, text)).schemaRegistryConfig(config.build()));
  }

  JsonNode get(String name) {
    return byName.path(name);
  }

  /** Returns the validation errors of the value. An unusable schema reports none. */
  List<String> validate(String name, JsonNode value) {
    if (get(name).isEmpty()) {
      return List.of();
    }
    try {
      return BoundedSchemaValidator.validate(
              () -> registry.getSchema(SchemaLocation.of(ID + REFERENCE_PREFIX + name)), value)
          .stream()
          .map(
              e ->
                  (e.getInstanceLocation().toString().isEmpty()
                          ? ""
                          : e.getInstanceLocation() + ": ")
                      + e.getMessage())
          .sorted()
          .limit(MAX_ERRORS)
          .toList();
    } catch (SchemaException | IllegalArgumentException _) {
      return List.of();
    }
  }

  /** Returns the schema and every schema that it references or combines, as a flat list. */
  List<JsonNode> subschemas(JsonNode schema) {
    var parts = new ArrayList<JsonNode>();
    parts.add(schema);
    var seen = new HashSet<String>();
    for (int i = 0; i < parts.size() && parts.size() < MAX_SUBSCHEMAS; i++) {
      var part = parts.get(i);
      var reference = part.path("$ref").asText("");
      if (!reference.isEmpty() && seen.add(reference)) {
        parts.add(get(reference.substring(REFERENCE_PREFIX.length())));
      }
      for (var combined : List.of("allOf", "anyOf", "oneOf")) {
        part.path(combined).forEach(parts::add);
      }
    }
    return parts;
  }

  /** Returns the allowed types of a value. An empty set allows every type. */
  Set<String> types(JsonNode schema) {
    var types = new HashSet<String>();
    for (JsonNode part : subschemas(schema)) {
      var type = part.path("type");
      Stream<JsonNode> names = type.isArray() ? type.valueStream() : Stream.of(type);
      names.map(it -> it.asText("")).filter(it -> !it.isEmpty()).forEach(types::add);
    }
    return types;
  }

  /** Returns the names of the required properties. */
  Set<String> required(JsonNode schema) {
    var names = subschemas(schema).stream().flatMap(it -> it.path("required").valueStream());
    return names.map(JsonNode::asText).collect(toSet());
  }

  /** Returns the schema of a property, or an empty schema if it is not declared. */
  JsonNode property(JsonNode schema, String name) {
    var candidates = subschemas(schema).stream().map(it -> it.path("properties").path(name));
    Optional<JsonNode> declared = candidates.filter(JsonNode::isObject).findFirst();
    return declared.or(() -> firstKeyword(schema, "additionalProperties")).orElseGet(Json::object);
  }

  /** Returns the schema's default value. */
  Optional<JsonNode> defaultValue(String name) {
    Stream<JsonNode> defaults = subschemas(get(name)).stream().map(it -> it.path("default"));
    return defaults.filter(it -> !it.isMissingNode()).findFirst();
  }

  boolean declares(JsonNode schema, String name) {
    return subschemas(schema).stream().anyMatch(it -> it.path("properties").has(name));
  }

  JsonNode items(JsonNode schema) {
    return firstKeyword(schema, "items").orElseGet(Json::object);
  }

  private Optional<JsonNode> firstKeyword(JsonNode schema, String keyword) {
    Stream<JsonNode> values = subschemas(schema).stream().map(it -> it.path(keyword));
    return values.filter(JsonNode::isObject).findFirst();
  }

  /** Returns whether the schema describes binary content. */
  boolean isBinary(JsonNode schema) {
    return subschemas(schema).stream()
        .anyMatch(it -> it.path("format").asText("").equals("binary"));
  }

  /** Converts an argument to the type of its schema if the conversion preserves its meaning. */
  JsonNode coerce(JsonNode value, JsonNode schema) {
    if (value.isArray()) {
      var list = JsonNodeFactory.instance.arrayNode();
      var items = items(schema);
      value.forEach(it -> list.add(coerce(it, items)));
      return list;
    }
    if (value.isObject()) {
      var object = JsonNodeFactory.instance.objectNode();
      value
          .properties()
          .forEach(
              it -> object.set(it.getKey(), coerce(it.getValue(), property(schema, it.getKey()))));
      return object;
    }
    return coerceScalar(value, schema, types(schema));
  }

  private JsonNode coerceScalar(JsonNode value, JsonNode schema, Set<String> types) {
    if (types.isEmpty() || value.isNull() || types.contains(typeOf(value))) {
      return value;
    }
    if (types.contains("number") || types.contains("integer")) {
      if (value.isTextual() && YamlScalars.isNumber(value.asText())) {
        return number(new BigDecimal(value.asText()));
      }
      if (value.isNumber()) {
        return number(value.decimalValue());
      }
    }
    if (types.contains("boolean") && value.asText().matches("true|false")) {
      return BooleanNode.valueOf(value.asText().equals("true"));
    }
    if (types.contains("string") && !value.isTextual()) {
      return TextNode.valueOf(ParameterSerializer.text(value));
    }
    if (types.contains("array")) { // A single value is accepted as an array of one element.
      return JsonNodeFactory.instance.arrayNode().add(coerce(value, items(schema)));
    }
    return value;
  }

  private static String typeOf(JsonNode value) {
    return value.isTextual()
        ? "string"
        : value.isBoolean() ? "boolean" : value.isIntegralNumber() ? "integer" : "decimal";
  }

  private static JsonNode number(BigDecimal value) {
    var plain = value.stripTrailingZeros();
    boolean isWhole = plain.scale() <= 0 && plain.precision() - plain.scale() <= MAX_DIGITS;
    return isWhole ? BigIntegerNode.valueOf(plain.toBigInteger()) : DecimalNode.valueOf(value);
  }
}
