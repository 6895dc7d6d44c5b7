package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of a tool's JSON Schema that describes one argument. It is pure.
 *
 * @param variants the argument's schemas, with those that they refer to or combine
 */
record ArgumentSchema(JsonNode root, List<JsonNode> variants) {
  /** This limit also ends the expansion of a schema that refers to itself. */
  private static final int MAX_VARIANTS = 32;

  static ArgumentSchema of(JsonNode parameters) {
    return expand(parameters, Stream.of(parameters));
  }

  private static ArgumentSchema expand(JsonNode root, Stream<JsonNode> schemas) {
    List<JsonNode> all = new ArrayList<>(schemas.filter(JsonNode::isObject).toList());
    for (int i = 0; i < all.size() && all.size() < MAX_VARIANTS; i++) {
      JsonNode schema = all.get(i);
      String reference = schema.path("$ref").asText();
      if (reference.startsWith("#/")) {
        all.add(root.at(reference.substring(1)));
      }
      Stream<String> keywords = Stream.of("anyOf", "oneOf", "allOf");
      keywords.flatMap(it -> schema.path(it).valueStream()).limit(MAX_VARIANTS).forEach(all::add);
    }
    return new ArgumentSchema(root, all);
  }

  ArgumentSchema property(String name) {
    return expand(root, variants.stream().map(it -> it.path("properties").path(name)));
  }

  ArgumentSchema items() {
    return expand(root, variants.stream().map(it -> it.path("items")));
  }

  Optional<JsonNode> defaultValue() {
    var defaults = variants.stream().filter(it -> it.has("default")).map(it -> it.get("default"));
    return defaults.findFirst();
  }

  /** Returns the default if every variant of the schema that has one agrees on it. */
  Optional<JsonNode> certainDefault() {
    return defaultValue()
        .filter(
            value ->
                variants.stream()
                    .allMatch(it -> !it.has("default") || it.get("default").equals(value)));
  }

  /** Returns whether the value is one of a fixed choice or form, and so no free text. */
  boolean isConstrained() {
    return variants.stream().anyMatch(it -> it.has("enum") || it.has("const") || it.has("pattern"));
  }

  /** Returns whether a string, a number or a boolean has a type that the schema permits. */
  boolean permitsTypeOf(JsonNode value) {
    Stream<JsonNode> declared = variants.stream().map(it -> it.path("type"));
    var names = declared.flatMap(it -> it.isTextual() ? Stream.of(it) : it.valueStream());
    List<String> types = names.map(JsonNode::asText).toList();
    return types.isEmpty()
        || (value.isNumber()
            ? types.contains("number") || types.contains("integer")
            : types.contains(value.isTextual() ? "string" : "boolean"));
  }
}
