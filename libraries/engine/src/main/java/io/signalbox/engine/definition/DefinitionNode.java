package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.jq.Expressions;
import java.util.List;
import java.util.Map;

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

  List<String> fieldNames() {
    return node.propertyStream().map(Map.Entry::getKey).toList();
  }

  boolean isExpression() {
    return node.isTextual() && Expressions.isExpression(text());
  }
}
