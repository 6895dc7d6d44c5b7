package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Converts the schemas in Gemini's requests to JSON Schema. */
final class GeminiSchemas {
  private static final Set<String> HOLD_SCHEMAS =
      Set.of(
          "items",
          "prefixItems",
          "anyOf",
          "oneOf",
          "allOf",
          "not",
          "additionalProperties",
          "if",
          "then",
          "else",
          "contains",
          "propertyNames");
  private static final Set<String> HOLD_NAMED_SCHEMAS =
      Set.of("properties", "patternProperties", "$defs", "definitions");
  private static final List<String> COUNTS =
      List.of("minItems", "maxItems", "minLength", "maxLength", "minProperties", "maxProperties");

  /** Reads the schema from whichever of the two fields the object has. */
  static Optional<JsonNode> read(ObjectNode owner, String openApiField, String jsonSchemaField) {
    if (owner.has(openApiField) && owner.has(jsonSchemaField)) {
      throw RefusalException.invalid(
          "Send either '%s' or '%s', but not both.".formatted(openApiField, jsonSchemaField));
    }
    var converted = Optional.ofNullable(owner.get(openApiField)).map(GeminiSchemas::fromOpenApi);
    return converted.or(
        () -> Optional.ofNullable(owner.get(jsonSchemaField)).map(GeminiSchemas::fromJsonSchema));
  }

  /** Gemini accepts upper-case types in a JSON Schema too, and Gemini CLI sends them. */
  static JsonNode fromJsonSchema(JsonNode schema) {
    return schema instanceof ObjectNode object
        ? convertChildren(object, GeminiSchemas::fromJsonSchema)
        : schema;
  }

  private static JsonNode fromOpenApi(JsonNode written) {
    if (!written.isObject()) {
      return written;
    }
    ObjectNode schema = GeminiFields.normalize(written, "schema");
    for (String name : List.of("required", "enum", "anyOf")) {
      if (schema.has(name)) {
        schema.set(name, schema.arrayNode().addAll(GeminiFields.list(schema.get(name))));
      }
    }
    COUNTS.forEach(
        name ->
            GeminiFields.number(schema, name).ifPresent(it -> schema.put(name, it.longValue())));
    if (schema.has("defs")) {
      schema.set("$defs", schema.remove("defs"));
    }
    if (schema.has("ref")) {
      schema.put("$ref", schema.remove("ref").asText().replace("#/defs/", "#/$defs/"));
    }
    if (schema.has("example")) {
      schema.putArray("examples").add(schema.remove("example"));
    }
    if (schema.path("format").asText().equals("enum")) {
      schema.remove("format");
    }
    orderProperties(schema);
    ObjectNode converted = convertChildren(schema, GeminiSchemas::fromOpenApi);
    convertEnum(converted);
    return convertNullable(converted);
  }

  private static ObjectNode convertChildren(ObjectNode schema, UnaryOperator<JsonNode> convert) {
    ObjectNode result = Json.object();
    for (Map.Entry<String, JsonNode> field : schema.properties()) {
      String name = field.getKey();
      JsonNode value = field.getValue();
      if (name.equals("type")) {
        if (!value.asText().equalsIgnoreCase("TYPE_UNSPECIFIED")) {
          result.set(
              name, map(value, it -> TextNode.valueOf(it.asText().toLowerCase(Locale.ROOT))));
        }
      } else if (HOLD_SCHEMAS.contains(name)) {
        result.set(name, map(value, convert));
      } else if (HOLD_NAMED_SCHEMAS.contains(name) && value.isObject()) {
        ObjectNode named = result.putObject(name);
        value.forEachEntry((key, it) -> named.set(key, convert.apply(it)));
      } else {
        result.set(name, value);
      }
    }
    return result;
  }

  private static JsonNode map(JsonNode value, UnaryOperator<JsonNode> convert) {
    return value.isArray()
        ? Json.MAPPER.createArrayNode().addAll(value.valueStream().map(convert).toList())
        : convert.apply(value);
  }

  /** Other APIs write the properties in the order of the schema. */
  private static void orderProperties(ObjectNode schema) {
    if (schema.get("properties") instanceof ObjectNode properties) {
      ObjectNode ordered = schema.putObject("properties");
      var ordering = GeminiFields.list(schema.path("propertyOrdering")).stream();
      ordering.map(JsonNode::asText).filter(properties::has).forEach(ordered::putNull);
      ordered.setAll(properties);
    }
    schema.remove("propertyOrdering");
  }

  /** Gemini lists the values of a numeric enumeration as strings. */
  private static void convertEnum(ObjectNode schema) {
    if (schema.has("enum") && Set.of("integer", "number").contains(schema.path("type").asText())) {
      String numeric = "-?\\d{1,30}(\\.\\d{1,30})?";
      UnaryOperator<JsonNode> toNumber =
          it ->
              it.asText().matches(numeric) ? DecimalNode.valueOf(new BigDecimal(it.asText())) : it;
      schema.set("enum", map(schema.get("enum"), toNumber));
    }
  }

  private static JsonNode convertNullable(ObjectNode schema) {
    boolean nullable = schema.path("nullable").asBoolean();
    schema.remove("nullable");
    if (!nullable) {
      return schema;
    }
    String type = schema.path("type").asText();
    if (!type.isEmpty() && !type.equals("null")) {
      schema.putArray("type").add(type).add("null");
    }
    if (schema.get("enum") instanceof ArrayNode values) {
      values.addNull();
    }
    if (schema.get("anyOf") instanceof ArrayNode options) {
      options.addObject().put("type", "null");
    }
    if (schema.has("$ref")) {
      ArrayNode options = schema.putArray("anyOf");
      options.addObject().set("$ref", schema.remove("$ref"));
      options.addObject().put("type", "null");
    }
    return schema;
  }
}
