package io.signalbox.agents.tool.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

/**
 * Removes nulls and empty containers from arrays and objects, because no parameter style can
 * serialize them.
 */
final class EmptyValuePruner {
  private EmptyValuePruner() {}

  /** Returns the value without its nested nulls and empty containers. */
  static JsonNode prune(JsonNode value) {
    if (value.isArray()) {
      var list = JsonNodeFactory.instance.arrayNode();
      value
          .valueStream()
          .map(EmptyValuePruner::prune)
          .filter(it -> !isEmptyValue(it))
          .forEach(list::add);
      return list;
    }
    if (value.isObject()) {
      var object = JsonNodeFactory.instance.objectNode();
      value
          .properties()
          .forEach(
              it -> {
                var member = prune(it.getValue());
                if (!isEmptyValue(member)) {
                  object.set(it.getKey(), member);
                }
              });
      return object;
    }
    return value;
  }

  private static boolean isEmptyValue(JsonNode value) {
    return value.isNull() || (value.isContainerNode() && value.isEmpty());
  }
}
