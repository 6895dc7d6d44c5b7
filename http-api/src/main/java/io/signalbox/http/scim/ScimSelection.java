package io.signalbox.http.scim;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The attributes that a client asks for, or asks to leave out. Each is a path of names.
 *
 * @param included empty if the client wants all attributes
 */
record ScimSelection(List<List<String>> included, List<List<String>> excluded) {
  private static final List<String> ALWAYS_RETURNED = List.of("id", "schemas");

  static ScimSelection parse(JsonNode parameters, ScimAttribute schema) {
    return new ScimSelection(
        paths(ScimPatch.field(parameters, "attributes"), schema),
        paths(ScimPatch.field(parameters, "excludedAttributes"), schema));
  }

  /** An attribute that the schema lacks is valid here, and no resource has it. */
  private static List<List<String>> paths(JsonNode names, ScimAttribute schema) {
    return ScimAttribute.elements(names)
        .flatMap(it -> Stream.of(it.asText().split(",")))
        .map(String::strip)
        .filter(it -> !it.isEmpty())
        .map(it -> ScimFilterParser.splitName(it, schema))
        .toList();
  }

  /** Removes the unwanted attributes from the resource and returns it. */
  ObjectNode apply(ObjectNode resource) {
    ObjectNode always = resource.objectNode();
    ALWAYS_RETURNED.forEach(it -> always.set(it, resource.get(it)));
    if (!included.isEmpty()) {
      prune(resource, included, true);
    }
    prune(resource, excluded, false);
    return always.setAll(resource);
  }

  private static void prune(ObjectNode node, List<List<String>> paths, boolean keepsNamed) {
    List<String> unwanted = new ArrayList<>();
    node.forEachEntry(
        (name, value) -> {
          List<List<String>> below =
              paths.stream()
                  .filter(it -> it.getFirst().equalsIgnoreCase(name))
                  .map(it -> it.subList(1, it.size()))
                  .toList();
          boolean isNamed = below.contains(List.<String>of());
          if (!isNamed && !below.isEmpty()) {
            ScimAttribute.elements(value)
                .filter(JsonNode::isObject)
                .forEach(it -> prune((ObjectNode) it, below, keepsNamed));
          } else if (isNamed != keepsNamed) {
            unwanted.add(name);
          }
        });
    node.remove(unwanted);
  }
}
