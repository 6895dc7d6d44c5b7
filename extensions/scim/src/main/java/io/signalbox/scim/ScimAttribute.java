package io.signalbox.scim;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.scim.ScimResponses;
import io.signalbox.protocol.Json;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The definition of an attribute. A whole resource is a complex attribute that is named by its
 * schema, and so is an extension inside it.
 */
record ScimAttribute(String name, ValueType type, Set<Trait> traits, List<ScimAttribute> children) {
  enum ValueType {
    STRING,
    BOOLEAN,
    REFERENCE,
    BINARY,
    COMPLEX,
    /** The type of an attribute that no schema defines. Its value is stored as it is sent. */
    UNKNOWN
  }

  enum Trait {
    MULTI_VALUED,
    /** The attribute is required, and no two resources have the same value. */
    IDENTIFYING,
    CASE_EXACT,
    READ_ONLY,
    /** The attribute is accepted, but neither stored nor returned. */
    WRITE_ONLY
  }

  static ScimAttribute of(String name, ValueType type, Trait... traits) {
    return new ScimAttribute(name, type, Set.of(traits), List.of());
  }

  /** Returns a copy with further sub-attributes. */
  ScimAttribute with(ScimAttribute... more) {
    return new ScimAttribute(
        name, type, traits, Stream.concat(children.stream(), Stream.of(more)).toList());
  }

  /** Returns a copy with further sub-attributes that are strings. */
  ScimAttribute withStrings(String... names) {
    return with(
        Arrays.stream(names).map(it -> of(it, ValueType.STRING)).toArray(ScimAttribute[]::new));
  }

  boolean is(Trait trait) {
    return traits.contains(trait);
  }

  boolean isSchema() {
    return name.regionMatches(true, 0, "urn:", 0, 4);
  }

  /** Returns the sub-attribute. Names are not case-sensitive. */
  ScimAttribute child(String childName) {
    var known = children.stream().filter(it -> it.name.equalsIgnoreCase(childName)).findFirst();
    return known.orElseGet(() -> of(childName, ValueType.UNKNOWN));
  }

  /**
   * Returns the value as it is stored: with the names of the schema, and without empty values,
   * repeated values and attributes that a client cannot set.
   */
  Optional<JsonNode> normalize(JsonNode value) {
    if (!is(Trait.MULTI_VALUED)) {
      return normalizeOne(value);
    }
    Set<JsonNode> distinct = new LinkedHashSet<>();
    elements(value).forEach(it -> normalizeOne(it).ifPresent(distinct::add));
    return distinct.isEmpty()
        ? Optional.empty()
        : Optional.of(Json.MAPPER.createArrayNode().addAll(distinct));
  }

  /** Normalizes a single value, or one element of a list. */
  Optional<JsonNode> normalizeOne(JsonNode value) {
    if (value.isNull() || value.isMissingNode()) {
      return Optional.empty();
    }
    return switch (type) {
      case UNKNOWN -> Optional.of(value);
      case COMPLEX -> Optional.<JsonNode>of(normalizeObject(value)).filter(it -> !it.isEmpty());
      case STRING, REFERENCE, BINARY -> {
        require(value.isTextual(), "a string", value);
        yield Optional.of(value);
      }
      case BOOLEAN -> {
        // Entra ID sends "True" and "False".
        String text = value.asText().toLowerCase(Locale.ROOT);
        require(text.equals("true") || text.equals("false"), "true or false", value);
        yield Optional.of(BooleanNode.valueOf(text.equals("true")));
      }
    };
  }

  ObjectNode normalizeObject(JsonNode value) {
    if (value.isTextual() && child("value").type != ValueType.UNKNOWN) {
      // Entra ID sends a manager's ID in place of the object.
      return Json.object().set("value", value);
    }
    require(value.isObject(), "an object", value);
    ObjectNode result = Json.object();
    for (Map.Entry<String, JsonNode> field : value.properties()) {
      ScimAttribute child = child(field.getKey());
      if (!child.is(Trait.READ_ONLY) && !child.is(Trait.WRITE_ONLY)) {
        child.normalize(field.getValue()).ifPresent(it -> result.set(child.name, it));
      }
    }
    return result;
  }

  private void require(boolean condition, String expected, JsonNode value) {
    if (!condition) {
      throw ScimResponses.badRequest(
          "invalidValue", "The value of %s must be %s, not %s.".formatted(name, expected, value));
    }
  }

  /** Returns the elements of a list, or the value itself if there is one. */
  static Stream<JsonNode> elements(JsonNode value) {
    return (value.isArray() ? value.valueStream() : Stream.of(value))
        .filter(it -> !it.isMissingNode() && !it.isNull());
  }

  /** Describes the attribute as RFC 7643, section 7, prescribes. */
  ObjectNode describe() {
    ObjectNode json =
        Json.object()
            .put("name", name)
            .put("type", type.name().toLowerCase(Locale.ROOT))
            .put("multiValued", is(Trait.MULTI_VALUED))
            .put("required", is(Trait.IDENTIFYING))
            .put("caseExact", is(Trait.CASE_EXACT))
            .put(
                "mutability",
                is(Trait.READ_ONLY) ? "readOnly" : is(Trait.WRITE_ONLY) ? "writeOnly" : "readWrite")
            .put("returned", is(Trait.WRITE_ONLY) ? "never" : "default")
            .put("uniqueness", is(Trait.IDENTIFYING) ? "server" : "none");
    if (type == ValueType.REFERENCE) {
      json.putArray("referenceTypes").add(name.equals("$ref") ? "User" : "external");
    } else if (type == ValueType.COMPLEX) {
      ArrayNode subAttributes = json.putArray("subAttributes");
      children.forEach(it -> subAttributes.add(it.describe()));
    }
    return json;
  }
}
