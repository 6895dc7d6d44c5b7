package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;

/** A binary operator on two values. */
interface JqOperator {
  JsonNode apply(JqEnvironment env, JsonNode left, JsonNode right);

  static JqOperator of(String symbol) {
    return switch (symbol) {
      case "+" -> JqOperator::plus;
      case "-" -> JqOperator::minus;
      case "*" -> JqOperator::times;
      case "/" -> JqOperator::divide;
      case "%" -> JqOperator::remainder;
      case "==" -> (env, a, b) -> JqValues.bool(ordering(env).isEqual(a, b));
      case "!=" -> (env, a, b) -> JqValues.bool(!ordering(env).isEqual(a, b));
      case "<" -> (env, a, b) -> JqValues.bool(lessThan(env, a, b));
      case "<=" -> (env, a, b) -> JqValues.bool(lessThan(env, a, b) || compare(env, a, b) == 0);
      case ">" -> (env, a, b) -> JqValues.bool(compare(env, a, b) > 0);
      case ">=" -> (env, a, b) -> JqValues.bool(compare(env, a, b) >= 0 && !lessThan(env, a, b));
      default -> throw new IllegalArgumentException(symbol);
    };
  }

  private static JqOrdering ordering(JqEnvironment env) {
    return env.evaluation.budget().ordering();
  }

  private static int compare(JqEnvironment env, JsonNode a, JsonNode b) {
    return ordering(env).compare(a, b);
  }

  /** NaN is less than every number, including itself. */
  private static boolean lessThan(JqEnvironment env, JsonNode a, JsonNode b) {
    return compare(env, a, b) < 0 || (JqNumbers.isNan(a) && b.isNumber());
  }

  static JsonNode plus(JqEnvironment env, JsonNode a, JsonNode b) {
    if (a.isNumber() && b.isNumber()) {
      return trackNonFinite(env, JqNumbers.plus(a, b));
    }
    if (a.isNull()) {
      return b;
    }
    if (b.isNull()) {
      return a;
    }
    if (a.isTextual() && b.isTextual()) {
      env.evaluation
          .budget()
          .checkStringLength((double) a.textValue().length() + b.textValue().length());
      return env.charge(JqValues.text(a.textValue().concat(b.textValue())));
    }
    if (a.isArray() && b.isArray()) {
      env.evaluation.budget().checkArrayLength((long) a.size() + b.size());
      ArrayNode combined = JsonNodeFactory.instance.arrayNode(a.size() + b.size());
      return env.charge(combined.addAll((ArrayNode) a).addAll((ArrayNode) b));
    }
    if (a.isObject() && b.isObject()) {
      ObjectNode combined = JqValues.newObject();
      combined.setAll((ObjectNode) a);
      combined.setAll((ObjectNode) b);
      return env.charge(combined);
    }
    throw JqValues.typeError(a, b, "cannot be added");
  }

  private static JsonNode minus(JqEnvironment env, JsonNode a, JsonNode b) {
    if (a.isNumber() && b.isNumber()) {
      return trackNonFinite(env, JqNumbers.minus(a, b));
    }
    if (a.isArray() && b.isArray()) {
      ArrayNode left = JqValues.newArray();
      for (JsonNode element : a) {
        boolean removed = false;
        for (int i = 0; i < b.size() && !removed; i++) {
          env.evaluation.budget().chargeWork(1);
          removed = ordering(env).isEqual(element, b.get(i));
        }
        if (!removed) {
          left.add(element);
        }
      }
      return env.charge(left);
    }
    throw JqValues.typeError(a, b, "cannot be subtracted");
  }

  private static JsonNode times(JqEnvironment env, JsonNode a, JsonNode b) {
    if (a.isNumber() && b.isNumber()) {
      return trackNonFinite(env, JqNumbers.times(a, b));
    }
    if (a.isTextual() && b.isNumber()) {
      return repeat(env, a.textValue(), b.doubleValue());
    }
    if (a.isNumber() && b.isTextual()) {
      return repeat(env, b.textValue(), a.doubleValue());
    }
    if (a.isObject() && b.isObject()) {
      return env.charge(deepMerge(env, a, b, 0));
    }
    throw JqValues.typeError(a, b, "cannot be multiplied");
  }

  private static JsonNode repeat(JqEnvironment env, String text, double times) {
    if (Double.isNaN(times) || times < 0) {
      return JqValues.NULL;
    }
    double count = Math.floor(times);
    if (text.length() * count > Integer.MAX_VALUE) {
      throw new JqErrorException("Repeat string result too long");
    }
    env.evaluation.budget().checkStringLength(text.length() * count);
    return env.charge(JqValues.text(text.isEmpty() ? "" : text.repeat((int) count)));
  }

  private static JsonNode deepMerge(JqEnvironment env, JsonNode a, JsonNode b, int depth) {
    if (depth > JqOrdering.MAX_DEPTH) {
      throw new JqErrorException("Object merge too deep");
    }
    ObjectNode combined = JqValues.newObject();
    combined.setAll((ObjectNode) a);
    for (Map.Entry<String, JsonNode> entry : b.properties()) {
      env.evaluation.budget().chargeWork(1);
      JsonNode existing = combined.get(entry.getKey());
      JsonNode value = entry.getValue();
      boolean bothObjects = existing != null && existing.isObject() && value.isObject();
      combined.set(
          entry.getKey(), bothObjects ? deepMerge(env, existing, value, depth + 1) : value);
    }
    return combined;
  }

  private static JsonNode divide(JqEnvironment env, JsonNode a, JsonNode b) {
    if (a.isNumber() && b.isNumber()) {
      if (b.doubleValue() == 0) {
        throw JqValues.typeError(a, b, "cannot be divided because the divisor is zero");
      }
      return trackNonFinite(env, JqNumbers.divide(a, b));
    }
    if (a.isTextual() && b.isTextual()) {
      return JqSearchFunctions.split(env, a, b);
    }
    throw JqValues.typeError(a, b, "cannot be divided");
  }

  private static JsonNode remainder(JqEnvironment env, JsonNode a, JsonNode b) {
    if (a.isNumber() && b.isNumber()) {
      return trackNonFinite(
          env,
          JqNumbers.remainder(a, b)
              .orElseThrow(
                  () ->
                      JqValues.typeError(
                          a, b, "cannot be divided (remainder) because the divisor is zero")));
    }
    throw JqValues.typeError(a, b, "cannot be divided");
  }

  /** Records that a number is not representable in JSON. */
  static JsonNode trackNonFinite(JqEnvironment env, JsonNode value) {
    if (JqNumbers.isNonFinite(value)) {
      env.evaluation.budget().markNonFinite();
    }
    return value;
  }
}
