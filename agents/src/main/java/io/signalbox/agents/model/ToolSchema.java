package io.signalbox.agents.model;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Rewrites a tool's parameter schema into the form that providers accept. The root is an object
 * with properties and no alternatives, and every reference points to a definition that is included
 * in the schema.
 */
final class ToolSchema {
  /** Keywords whose keys are user-defined names, each with a schema. */
  private static final Set<String> NAMED =
      Set.of("properties", "patternProperties", "dependentSchemas");

  /** Keywords that contain values and not schemas. */
  private static final Set<String> VALUES = Set.of("enum", "const", "default", "examples");

  /**
   * Keywords that serve only as reference targets or identifiers. Their targets are copied instead.
   */
  private static final Set<String> LEFT_OUT =
      Set.of("$schema", "$id", "id", "$anchor", "$defs", "definitions");

  private static final int LONGEST_CHAIN = 16;

  private final JsonNode root;
  private final Map<String, JsonNode> anchors = new HashMap<>();
  private final Map<String, String> names = new HashMap<>();
  private final ObjectNode definitions = Json.object();

  private ToolSchema(JsonNode root) {
    this.root = root;
    anchors(root);
  }

  static ObjectNode of(JsonNode schema) {
    return new ToolSchema(schema).written();
  }

  private ObjectNode written() {
    ObjectNode top = Json.object().put("type", "object");
    ObjectNode properties = Json.object();
    Set<String> required = new LinkedHashSet<>();
    gather(root, top, properties, required, 0);
    top.set("properties", properties);
    if (!required.isEmpty()) {
      required.forEach(top.putArray("required")::add);
    }
    if (!definitions.isEmpty()) {
      top.set("$defs", definitions);
    }
    return top;
  }

  /** Collects the properties of the object and of all schemas that it is composed of. */
  private void gather(
      JsonNode schema, ObjectNode top, ObjectNode properties, Set<String> required, int depth) {
    if (depth > LONGEST_CHAIN) {
      return;
    }
    if (schema.path("$ref").isTextual()) {
      gather(target(schema.get("$ref").textValue()), top, properties, required, depth + 1);
    }
    schema.path("properties").properties().forEach(e -> properties.set(e.getKey(), copy(e)));
    schema.path("required").forEach(name -> required.add(name.asText()));
    for (String name : new String[] {"description", "additionalProperties"}) {
      if (schema.has(name)) {
        top.set(name, copy(schema.get(name)));
      }
    }
    schema.path("allOf").forEach(it -> gather(it, top, properties, required, depth + 1));
    for (String choice : new String[] {"anyOf", "oneOf"}) {
      // Which properties are required depends on the alternative, so none is.
      schema
          .path(choice)
          .forEach(it -> gather(it, top, properties, new LinkedHashSet<>(), depth + 1));
    }
  }

  private JsonNode copy(Map.Entry<String, JsonNode> named) {
    return copy(named.getValue());
  }

  private JsonNode copy(JsonNode schema) {
    if (schema instanceof ArrayNode list) {
      ArrayNode copies = Json.MAPPER.createArrayNode();
      list.forEach(it -> copies.add(copy(it)));
      return copies;
    }
    if (!schema.isObject()) {
      return schema;
    }
    ObjectNode copy = Json.object();
    for (Map.Entry<String, JsonNode> field : schema.properties()) {
      String name = field.getKey();
      JsonNode value = field.getValue();
      if (name.equals("$ref") && value.isTextual()) {
        String to = reference(value.textValue());
        if (!to.isEmpty()) {
          copy.put("$ref", to);
        }
      } else if (NAMED.contains(name) && value.isObject()) {
        ObjectNode schemas = copy.putObject(name);
        value.properties().forEach(it -> schemas.set(it.getKey(), copy(it)));
      } else if (!LEFT_OUT.contains(name)) {
        copy.set(name, VALUES.contains(name) ? value : copy(value));
      }
    }
    return copy;
  }

  /**
   * Returns the reference's target in the rewritten schema. Returns an empty string if the target
   * does not exist, which allows any value.
   */
  private String reference(String to) {
    if (to.equals("#")) {
      return to;
    }
    String known = names.get(to);
    if (known != null) {
      return known;
    }
    JsonNode target = target(to);
    if (target.isMissingNode()) {
      return "";
    }
    String plain = to.substring(to.lastIndexOf('/') + 1).replaceAll("[^a-zA-Z0-9_.-]", "_");
    String name = plain;
    for (int n = 2; definitions.has(name); n++) {
      name = plain + "_" + n;
    }
    String place = "#/$defs/" + name;
    names.put(to, place);
    definitions.putObject(
        name); // Reserves the name while the definition's own references are copied.
    definitions.set(name, copy(target));
    return place;
  }

  private JsonNode target(String to) {
    if (!to.startsWith("#/")) {
      return to.equals("#") ? root : anchors.getOrDefault(to, Json.object().path("none"));
    }
    try {
      String pointer =
          URLDecoder.decode(to.substring(1).replace("+", "%2B"), StandardCharsets.UTF_8);
      return root.at(JsonPointer.compile(pointer));
    } catch (IllegalArgumentException e) {
      return Json.object().path("none");
    }
  }

  private void anchors(JsonNode node) {
    if (node.path("$anchor").isTextual()) {
      anchors.putIfAbsent("#" + node.get("$anchor").textValue(), node);
    }
    if (node.path("$id").isTextual()) {
      anchors.putIfAbsent(node.get("$id").textValue(), node);
    }
    node.forEach(this::anchors);
  }
}
