package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.JsonSizeEstimator;
import io.signalbox.protocol.support.schema.ExpansionBudget;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a tool's parameter schema into the form that providers accept. The root is an object
 * with properties and no alternatives, and every reference points to a definition that is included
 * in the schema.
 */
final class ProviderToolSchema {
  /** Keywords whose keys are user-defined names, each with a schema. */
  private static final Set<String> SCHEMA_MAP_KEYWORDS =
      Set.of("properties", "patternProperties", "dependentSchemas");

  /** Keywords that contain values and not schemas. */
  private static final Set<String> VALUE_KEYWORDS = Set.of("enum", "const", "default", "examples");

  /**
   * Keywords that serve only as reference targets or identifiers. Their targets are copied instead.
   */
  private static final Set<String> OMITTED_KEYWORDS =
      Set.of("$schema", "$id", "id", "$anchor", "$defs", "definitions");

  private static final int MAX_DEPTH = 16;

  /** The approximate memory of a copied node. */
  private static final int NODE_BYTES = 64;

  /** This counts the schemas as text. */
  private static final int MAX_CACHED_BYTES = 2 << 20;

  /** Schemas are found by their identity, so each version of a tool is rewritten once. */
  private static final Cache<JsonNode, ObjectNode> REWRITTEN =
      CacheBuilder.newBuilder()
          .weakKeys()
          .maximumWeight(MAX_CACHED_BYTES)
          .<JsonNode, ObjectNode>weigher(
              (_, it) -> (int) JsonSizeEstimator.estimate(it, MAX_CACHED_BYTES))
          .build();

  private final ExpansionBudget budget = new ExpansionBudget("The schema of a tool", 32);
  private final Queue<Map.Entry<String, JsonNode>> uncopied = new ArrayDeque<>();
  private final JsonNode root;
  private @Nullable Map<String, JsonNode> anchors;
  private final Map<String, String> names = new HashMap<>();
  private final ObjectNode definitions = Json.object();

  private ProviderToolSchema(JsonNode root) {
    this.root = root;
  }

  /**
   * Returns the rewritten schema, or refuses a schema whose references expand too far. The result
   * shares its parts with the argument and with other results, so only its root may be modified.
   */
  static ObjectNode of(JsonNode schema) {
    ObjectNode rewritten = REWRITTEN.getIfPresent(schema);
    if (rewritten == null) {
      rewritten = new ProviderToolSchema(schema).build();
      REWRITTEN.put(schema, rewritten);
    }
    return Json.object().setAll(rewritten);
  }

  private ObjectNode build() {
    ObjectNode result = Json.object().put("type", "object");
    ObjectNode properties = Json.object();
    Set<String> required = new LinkedHashSet<>();
    collectProperties(root, result, properties, required, 0);
    for (var next = uncopied.poll(); next != null; next = uncopied.poll()) {
      definitions.set(next.getKey(), copy(next));
    }
    result.set("properties", properties);
    if (!required.isEmpty()) {
      required.forEach(result.putArray("required")::add);
    }
    if (!definitions.isEmpty()) {
      result.set("$defs", definitions);
    }
    return result;
  }

  /** Collects the properties of the object and of all schemas that it is composed of. */
  private void collectProperties(
      JsonNode schema, ObjectNode result, ObjectNode properties, Set<String> required, int depth) {
    budget.charge(NODE_BYTES);
    if (depth > MAX_DEPTH) {
      return;
    }
    if (schema.path("$ref").isTextual()) {
      collectProperties(
          target(schema.get("$ref").textValue()), result, properties, required, depth + 1);
    }
    schema.path("properties").properties().forEach(e -> properties.set(e.getKey(), copy(e)));
    schema.path("required").forEach(name -> required.add(budget.charged(name.asText())));
    for (String name : new String[] {"description", "additionalProperties"}) {
      if (schema.has(name)) {
        result.set(name, copy(schema.get(name)));
      }
    }
    schema
        .path("allOf")
        .forEach(it -> collectProperties(it, result, properties, required, depth + 1));
    for (String choice : new String[] {"anyOf", "oneOf"}) {
      // Which properties are required depends on the alternative, so none is.
      schema
          .path(choice)
          .forEach(
              it -> collectProperties(it, result, properties, new LinkedHashSet<>(), depth + 1));
    }
  }

  private JsonNode copy(Map.Entry<String, JsonNode> named) {
    budget.charge(named.getKey().length());
    return copy(named.getValue());
  }

  private JsonNode copy(JsonNode schema) {
    budget.charge(NODE_BYTES);
    if (schema instanceof ArrayNode list) {
      return copyElements(list);
    }
    return schema instanceof ObjectNode object
        ? mapFields(object, this::copyKeyword)
        : budget.charged(schema);
  }

  /** Returns a missing node if the keyword is left out. */
  private JsonNode copyKeyword(Map.Entry<String, JsonNode> field) {
    String name = budget.charged(field.getKey());
    JsonNode value = field.getValue();
    if (name.equals("$ref") && value.isTextual()) {
      String ref = reference(value.textValue());
      return ref.isEmpty() ? MissingNode.getInstance() : TextNode.valueOf(ref);
    }
    if (SCHEMA_MAP_KEYWORDS.contains(name) && value instanceof ObjectNode schemas) {
      return mapFields(schemas, this::copy);
    }
    if (OMITTED_KEYWORDS.contains(name)) {
      return MissingNode.getInstance();
    }
    return VALUE_KEYWORDS.contains(name) ? budget.charged(value) : copy(value);
  }

  /** Returns the list itself if no element changes. */
  @SuppressWarnings("ReferenceEquality") // An unchanged value is the same instance.
  private JsonNode copyElements(ArrayNode list) {
    ArrayNode result = list;
    for (int i = 0; i < list.size(); i++) {
      JsonNode value = copy(list.get(i));
      if (value != list.get(i)) {
        result = result == list ? list.arrayNode().addAll(list) : result;
        result.set(i, value);
      }
    }
    return result;
  }

  /** Returns the object itself if no field changes. A missing node removes its field. */
  @SuppressWarnings("ReferenceEquality") // An unchanged value is the same instance.
  private static JsonNode mapFields(
      ObjectNode object, Function<Map.Entry<String, JsonNode>, JsonNode> mapper) {
    ObjectNode result = object;
    for (Map.Entry<String, JsonNode> field : object.properties()) {
      JsonNode value = mapper.apply(field);
      if (value != field.getValue()) {
        result = result == object ? Json.object().setAll(object) : result;
        if (value.isMissingNode()) {
          result.remove(field.getKey());
        } else {
          result.set(field.getKey(), value);
        }
      }
    }
    return result;
  }

  /**
   * Returns the reference's target in the rewritten schema. Returns an empty string if the target
   * does not exist, which allows any value.
   */
  private String reference(String ref) {
    if (ref.equals("#")) {
      return ref;
    }
    String existing = names.get(ref);
    if (existing != null) {
      return existing;
    }
    JsonNode target = target(ref);
    if (target.isMissingNode()) {
      return "";
    }
    String plain = ref.substring(ref.lastIndexOf('/') + 1).replaceAll("[^a-zA-Z0-9_.-]", "_");
    String name = plain;
    for (int n = 2; definitions.has(name); n++) {
      name = budget.charged(plain + "_" + n);
    }
    String location = "#/$defs/" + name;
    names.put(ref, location);
    // The target is copied later, because a long chain of references would exhaust the stack.
    definitions.putObject(name);
    uncopied.add(Map.entry(name, target));
    return location;
  }

  private JsonNode target(String ref) {
    budget.charge(ref.length());
    if (!ref.startsWith("#/")) {
      return ref.equals("#") ? root : findAnchor(ref);
    }
    try {
      String pointer =
          URLDecoder.decode(ref.substring(1).replace("+", "%2B"), StandardCharsets.UTF_8);
      return root.at(JsonPointer.compile(pointer));
    } catch (IllegalArgumentException e) {
      return Json.object().path("none");
    }
  }

  private JsonNode findAnchor(String ref) {
    if (anchors == null) {
      anchors = new HashMap<>();
      indexAnchors(root, anchors);
    }
    return anchors.getOrDefault(ref, MissingNode.getInstance());
  }

  private static void indexAnchors(JsonNode node, Map<String, JsonNode> anchors) {
    if (node.path("$anchor").isTextual()) {
      anchors.putIfAbsent("#" + node.get("$anchor").textValue(), node);
    }
    if (node.path("$id").isTextual()) {
      anchors.putIfAbsent(node.get("$id").textValue(), node);
    }
    node.forEach(it -> indexAnchors(it, anchors));
  }
}
