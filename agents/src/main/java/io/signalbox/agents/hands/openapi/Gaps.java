package io.signalbox.agents.hands.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

/**
 * Removes nulls and empty containers from arrays and objects, because no parameter style can
 * serialize them.
 */
final class Gaps {
  private Gaps() {}

  /** Returns the value without its nested nulls and empty containers. */
  static JsonNode closed(JsonNode value) {
    if (value.isArray()) {
      var list = JsonNodeFactory.instance.arrayNode();
      value.valueStream().map(Gaps::closed).filter(it -> !isGap(it)).forEach(list::add);
      return list;
    }
    if (value.isObject()) {
      var object = JsonNodeFactory.instance.objectNode();
      value
          .properties()
          .forEach(
              it -> {
                var member = closed(it.getValue());
                if (!isGap(member)) {
                  object.set(it.getKey(), member);
                }
              });
      return object;
    }
    return value;
  }

  private static boolean isGap(JsonNode value) {
    return value.isNull() || (value.isContainerNode() && value.isEmpty());
  }
}
