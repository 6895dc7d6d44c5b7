package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Set;

/**
 * The schemas that definitions may refer to by URI ({@code schema.resource}), from locations that
 * the operator configured. They are inlined at deployment, so the definition's digest covers them
 * and nothing is fetched at run time.
 *
 * @param byUri the schema at each URI
 */
public record SchemaResources(Map<String, JsonNode> byUri) {
  public static final SchemaResources NONE = new SchemaResources(Map.of());

  private static final Set<String> SCHEMA_OWNERS = Set.of("input", "output", "export");

  /** Properties that hold the author's data and never contain a DSL schema reference. */
  private static final Set<String> OPAQUE = Set.of("set", "with", "metadata", "document");

  public SchemaResources {
    byUri = Map.copyOf(byUri);
  }

  /** Returns the definition with references to known schemas replaced by the schemas. */
  JsonNode inlineInto(JsonNode definition) {
    return byUri.isEmpty() ? definition : copyAndInline(definition, "");
  }

  private JsonNode copyAndInline(JsonNode node, String name) {
    return switch (node) {
      case ObjectNode object -> {
        ObjectNode copy = JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
          copy.set(
              entry.getKey(),
              OPAQUE.contains(entry.getKey())
                  ? entry.getValue()
                  : entry.getKey().equals("schema") && SCHEMA_OWNERS.contains(name)
                      ? resolve(entry.getValue())
                      : copyAndInline(entry.getValue(), entry.getKey()));
        }
        yield copy;
      }
      case ArrayNode array -> {
        ArrayNode copy = JsonNodeFactory.instance.arrayNode(array.size());
        array.forEach(element -> copy.add(copyAndInline(element, "")));
        yield copy;
      }
      case JsonNode scalar -> scalar;
    };
  }

  private JsonNode resolve(JsonNode schema) {
    JsonNode endpoint = schema.path("resource").path("endpoint");
    JsonNode document = byUri.get((endpoint.isObject() ? endpoint.path("uri") : endpoint).asText());
    if (document == null || schema.has("document") || !(schema instanceof ObjectNode object)) {
      return schema;
    }
    ObjectNode copy = object.deepCopy();
    copy.remove("resource");
    return copy.set("document", document);
  }
}
