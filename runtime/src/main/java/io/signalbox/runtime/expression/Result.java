package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.util.Map;

/**
 * Makes a result representable in JSON: NaN becomes null, and an infinity becomes the largest
 * finite double of its sign.
 */
final class Result {
  private Result() {}

  static JsonNode plain(JsonNode value) {
    if (value.isArray()) {
      ArrayNode list = Values.list();
      value.forEach(it -> list.add(plain(it)));
      return list;
    }
    if (value.isObject()) {
      ObjectNode object = Values.object();
      for (Map.Entry<String, JsonNode> entry : value.properties()) {
        object.set(entry.getKey(), plain(entry.getValue()));
      }
      return object;
    }
    if (!Numbers.isStrange(value)) {
      return value;
    }
    return Numbers.isNan(value)
        ? Values.NULL
        : DecimalNode.valueOf(BigDecimal.valueOf(Numbers.largest(value.doubleValue())));
  }
}
