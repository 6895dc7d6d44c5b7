package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;

/** A node of the definition and its JSON pointer (RFC 6901). */
record DefinitionNode(String pointer, JsonNode node) {
  DefinitionNode at(String name) {
    return new DefinitionNode(
        pointer + "/" + name.replace("~", "~0").replace("/", "~1"), node.path(name));
  }

  DefinitionNode at(int index) {
    return new DefinitionNode(pointer + "/" + index, node.path(index));
  }

  boolean isPresent() {
    return !node.isMissingNode();
  }

  String text() {
    return node.asText();
  }
}
