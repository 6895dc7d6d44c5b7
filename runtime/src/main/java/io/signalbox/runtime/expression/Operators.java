package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;

/** A binary operator on two values. */
interface Operators {
  JsonNode apply(Env env, JsonNode left, JsonNode right);

  static Operators of(String sign) {
    return switch (sign) {
      case "+" -> Operators::plus;
      case "-" -> Operators::minus;
      case "*" -> Operators::times;
      case "/" -> Operators::over;
      case "%" -> Operators::rest;
      case "==" -> (env, a, b) -> Values.bool(order(env).same(a, b));
      case "!=" -> (env, a, b) -> Values.bool(!order(env).same(a, b));
      case "<" -> (env, a, b) -> Values.bool(before(env, a, b));
      case "<=" -> (env, a, b) -> Values.bool(before(env, a, b) || compare(env, a, b) == 0);
      case ">" -> (env, a, b) -> Values.bool(compare(env, a, b) > 0);
      case ">=" -> (env, a, b) -> Values.bool(compare(env, a, b) >= 0 && !before(env, a, b));
      default -> throw new IllegalArgumentException(sign);
    };
  }

  private static Order order(Env env) {
    return env.all.budget().order();
  }

  private static int compare(Env env, JsonNode a, JsonNode b) {
    return order(env).compare(a, b);
  }

  /** NaN is less than every number, including itself. */
  private static boolean before(Env env, JsonNode a, JsonNode b) {
    return compare(env, a, b) < 0 || (Numbers.isNan(a) && b.isNumber());
  }

  static JsonNode plus(Env env, JsonNode a, JsonNode b) {
    if (a.isNumber() && b.isNumber()) {
      return number(env, Numbers.plus(a, b));
    }
    if (a.isNull()) {
      return b;
    }
    if (b.isNull()) {
      return a;
    }
    if (a.isTextual() && b.isTextual()) {
      env.all.budget().requireText((double) a.textValue().length() + b.textValue().length());
      return env.made(Values.text(a.textValue().concat(b.textValue())));
    }
    if (a.isArray() && b.isArray()) {
      env.all.budget().requireList((long) a.size() + b.size());
      ArrayNode all = JsonNodeFactory.instance.arrayNode(a.size() + b.size());
      return env.made(all.addAll((ArrayNode) a).addAll((ArrayNode) b));
    }
    if (a.isObject() && b.isObject()) {
      ObjectNode all = Values.object();
      all.setAll((ObjectNode) a);
      all.setAll((ObjectNode) b);
      return env.made(all);
    }
    throw Values.bad(a, b, "cannot be added");
  }

  private static JsonNode minus(Env env, JsonNode a, JsonNode b) {
    if (a.isNumber() && b.isNumber()) {
      return number(env, Numbers.minus(a, b));
    }
    if (a.isArray() && b.isArray()) {
      ArrayNode left = Values.list();
      for (JsonNode each : a) {
        boolean gone = false;
        for (int i = 0; i < b.size() && !gone; i++) {
          env.all.budget().look(1);
          gone = order(env).same(each, b.get(i));
        }
        if (!gone) {
          left.add(each);
        }
      }
      return env.made(left);
    }
    throw Values.bad(a, b, "cannot be subtracted");
  }

  private static JsonNode times(Env env, JsonNode a, JsonNode b) {
    if (a.isNumber() && b.isNumber()) {
      return number(env, Numbers.times(a, b));
    }
    if (a.isTextual() && b.isNumber()) {
      return repeated(env, a.textValue(), b.doubleValue());
    }
    if (a.isNumber() && b.isTextual()) {
      return repeated(env, b.textValue(), a.doubleValue());
    }
    if (a.isObject() && b.isObject()) {
      return env.made(merged(env, a, b, 0));
    }
    throw Values.bad(a, b, "cannot be multiplied");
  }

  private static JsonNode repeated(Env env, String text, double times) {
    if (Double.isNaN(times) || times < 0) {
      return Values.NULL;
    }
    double whole = Math.floor(times);
    if (text.length() * whole > Integer.MAX_VALUE) {
      throw new Raised("Repeat string result too long");
    }
    env.all.budget().requireText(text.length() * whole);
    return env.made(Values.text(text.isEmpty() ? "" : text.repeat((int) whole)));
  }

  private static JsonNode merged(Env env, JsonNode a, JsonNode b, int depth) {
    if (depth > Order.DEEPEST) {
      throw new Raised("Object merge too deep");
    }
    ObjectNode all = Values.object();
    all.setAll((ObjectNode) a);
    for (Map.Entry<String, JsonNode> entry : b.properties()) {
      env.all.budget().look(1);
      JsonNode before = all.get(entry.getKey());
      JsonNode value = entry.getValue();
      boolean both = before != null && before.isObject() && value.isObject();
      all.set(entry.getKey(), both ? merged(env, before, value, depth + 1) : value);
    }
    return all;
  }

  private static JsonNode over(Env env, JsonNode a, JsonNode b) {
    if (a.isNumber() && b.isNumber()) {
      if (b.doubleValue() == 0) {
        throw Values.bad(a, b, "cannot be divided because the divisor is zero");
      }
      return number(env, Numbers.over(a, b));
    }
    if (a.isTextual() && b.isTextual()) {
      return Searching.split(env, a, b);
    }
    throw Values.bad(a, b, "cannot be divided");
  }

  private static JsonNode rest(Env env, JsonNode a, JsonNode b) {
    if (a.isNumber() && b.isNumber()) {
      return number(
          env,
          Numbers.rest(a, b)
              .orElseThrow(
                  () ->
                      Values.bad(
                          a, b, "cannot be divided (remainder) because the divisor is zero")));
    }
    throw Values.bad(a, b, "cannot be divided");
  }

  /** Records that a number is not representable in JSON. */
  static JsonNode number(Env env, JsonNode value) {
    if (Numbers.isStrange(value)) {
      env.all.budget().strange();
    }
    return value;
  }
}
