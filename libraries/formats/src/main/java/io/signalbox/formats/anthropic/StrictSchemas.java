package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rewrites the JSON Schemas of one request for constrained decoding, and keeps them within
 * Anthropic's limits for a request. Objects are closed, and constraints that the provider does not
 * enforce move into the description.
 */
public final class StrictSchemas {
  private static final int MAX_SCHEMAS = 20;
  private static final int MAX_OPTIONAL_PROPERTIES = 24;
  private static final int MAX_UNIONS = 16;
  private static final int MAX_DEPTH = 32;
  private static final int MAX_NODES = 5_000;
  private static final Set<String> KEPT =
      Set.of("type", "description", "title", "enum", "const", "required", "default", "$ref");
  private static final Set<String> TYPING =
      Set.of("type", "enum", "const", "$ref", "anyOf", "oneOf", "allOf");
  private static final Set<String> FORMATS =
      Set.of(
          "date-time",
          "time",
          "date",
          "duration",
          "email",
          "hostname",
          "uri",
          "ipv4",
          "ipv6",
          "uuid");

  private final boolean supported;
  private final TranslationLosses losses;
  private int schemas;
  private int optionalProperties;
  private int unions;

  /**
   * Begins a request.
   *
   * @param supported whether the model has constrained decoding
   */
  public StrictSchemas(boolean supported, TranslationLosses losses) {
    this.supported = supported;
    this.losses = losses;
  }

  /** Returns the tool's schema with an object at its root, as both APIs require. */
  public static ObjectNode parameters(PromptTool.Function tool) {
    ObjectNode schema = Json.object();
    if (tool.parameters() instanceof ObjectNode given) {
      schema.setAll(given);
    }
    return schema.put("type", "object");
  }

  /** Returns the schema that the provider enforces for a tool, if it is strict and can be so. */
  public Optional<JsonNode> forTool(PromptTool.Function tool) {
    return tool.strict() ? admit(parameters(tool), true, "tools.strict") : Optional.empty();
  }

  /** Returns the schema that the provider enforces for the reply, if it can enforce one. */
  public Optional<JsonNode> forReply(GenerationOptions.OutputFormat format) {
    return format.schema().flatMap(it -> admit(it, format.strict(), "response_format.strict"));
  }

  private Optional<JsonNode> admit(JsonNode schema, boolean required, String name) {
    Census census = new Census(schema);
    if (!supported
        || !census.visit(schema, 0)
        || schemas == MAX_SCHEMAS
        || optionalProperties + census.optionalProperties > MAX_OPTIONAL_PROPERTIES
        || unions + census.unions > MAX_UNIONS) {
      if (required) {
        losses.report(name);
      }
      return Optional.empty();
    }
    schemas++;
    optionalProperties += census.optionalProperties;
    unions += census.unions;
    return Optional.of(rewrite(schema, name));
  }

  private JsonNode rewrite(JsonNode schema, String name) {
    ObjectNode result = Json.object();
    ObjectNode unenforced = Json.object();
    for (Map.Entry<String, JsonNode> field : schema.properties()) {
      String key = field.getKey();
      JsonNode value = field.getValue();
      switch (key) {
        case "properties", "$defs", "definitions" -> {
          ObjectNode named = result.putObject(key);
          value.properties().forEach(it -> named.set(it.getKey(), rewrite(it.getValue(), name)));
        }
        case "anyOf", "oneOf", "allOf" -> {
          ArrayNode variants = result.withArrayProperty(key.equals("allOf") ? key : "anyOf");
          value.forEach(it -> variants.add(rewrite(it, name)));
        }
        case "items" -> result.set(key, rewrite(value, name));
        case "additionalProperties", "$schema", "$id", "$comment" -> {}
        default -> (isEnforced(key, value) ? result : unenforced).set(key, value);
      }
    }
    if (hasType(schema, "object")) {
      result.put("additionalProperties", false);
    }
    if (!unenforced.isEmpty()) {
      unenforced.fieldNames().forEachRemaining(it -> losses.report(name + "." + it));
      result.put("description", (result.path("description").asText() + " " + unenforced).strip());
    }
    return result;
  }

  private static boolean isEnforced(String key, JsonNode value) {
    return KEPT.contains(key)
        || (key.equals("format") && FORMATS.contains(value.asText()))
        || (key.equals("minItems") && value.asInt() <= 1);
  }

  private static boolean hasType(JsonNode schema, String type) {
    JsonNode types = schema.path("type");
    return types.asText().equals(type)
        || types.valueStream().anyMatch(it -> it.asText().equals(type));
  }

  /** Counts what the limits count. Its own limits also end the walk through a recursive schema. */
  private static final class Census {
    private final JsonNode root;
    private int nodes;
    private int optionalProperties;
    private int unions;

    Census(JsonNode root) {
      this.root = root;
    }

    /** Returns whether the schema keeps its meaning when its objects are closed. */
    boolean visit(JsonNode schema, int depth) {
      if (depth > MAX_DEPTH || ++nodes > MAX_NODES || TYPING.stream().noneMatch(schema::has)) {
        return false;
      }
      JsonNode additional = schema.path("additionalProperties");
      boolean isOpen =
          additional.isMissingNode()
              ? hasType(schema, "object") && !schema.has("properties")
              : additional.asBoolean(true);
      if (isOpen || schema.has("allOf") || (hasType(schema, "array") && !schema.has("items"))) {
        return false;
      }
      if (schema.has("anyOf") || schema.has("oneOf") || schema.path("type").isArray()) {
        unions++;
      }
      optionalProperties +=
          Math.max(0, schema.path("properties").size() - schema.path("required").size());
      return children(schema).allMatch(it -> visit(it, depth + 1));
    }

    private Stream<JsonNode> children(JsonNode schema) {
      List<JsonNode> children = new ArrayList<>();
      Stream.of("properties", "anyOf", "oneOf")
          .forEach(it -> schema.path(it).forEach(children::add));
      if (schema.has("items")) {
        children.add(schema.get("items"));
      }
      if (schema.has("$ref")) {
        String ref = schema.get("$ref").asText();
        children.add(ref.startsWith("#/") ? root.at(ref.substring(1)) : Json.object());
      }
      return children.stream();
    }
  }
}
