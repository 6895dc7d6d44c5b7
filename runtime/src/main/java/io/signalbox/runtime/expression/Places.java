package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Looks up a key, an index or a slice in a value. */
final class Places {
  /** The bounds of a slice, both clamped to the value's length. */
  record Range(int from, int to) {
    static Range of(JsonNode slice, int length) {
      JsonNode from = slice.path("start");
      JsonNode to = slice.path("end");
      if (!isEnd(from) || !isEnd(to)) {
        throw new Raised("Start and end indices of an array slice must be numbers");
      }
      int begin = end(from, length, 0, false);
      return new Range(begin, Math.max(begin, end(to, length, length, true)));
    }

    private static boolean isEnd(JsonNode value) {
      return value.isNumber() || value.isNull() || value.isMissingNode();
    }

    private static int end(JsonNode value, int length, int other, boolean up) {
      double at = value.isNumber() ? value.doubleValue() : Double.NaN;
      if (Double.isNaN(at)) {
        return other;
      }
      at = at < 0 ? at + length : at;
      return (int) Math.clamp(up ? Math.ceil(at) : Math.floor(at), 0, length);
    }
  }

  private Places() {}

  static JsonNode slice(JsonNode from, JsonNode to) {
    ObjectNode slice = Values.object();
    slice.set("start", from);
    slice.set("end", to);
    return slice;
  }

  static JsonNode get(Env env, JsonNode of, JsonNode key) {
    if (of.isObject() && key.isTextual()) {
      JsonNode value = of.get(key.textValue());
      return value == null ? Values.NULL : value;
    }
    if (of.isArray() && key.isNumber()) {
      return item(of, key);
    }
    if (of.isNull() && (key.isTextual() || key.isNumber() || key.isNull() || key.isObject())) {
      return Values.NULL;
    }
    if (key.isObject() && of.isArray()) {
      return items(env, of, Range.of(key, of.size()));
    }
    if (key.isObject() && of.isTextual()) {
      Opaque.guard("a range", of);
      String text = of.textValue();
      env.all.budget().look(text.length() >> 4);
      Range range = Range.of(key, Codes.length(text));
      return env.made(Values.text(Codes.slice(text, range.from(), range.to())));
    }
    if (key.isArray() && of.isArray()) {
      return Searching.indices(env, of, key);
    }
    throw new Raised("Cannot index " + Values.type(of) + " with " + Values.described(key));
  }

  private static JsonNode item(JsonNode of, JsonNode key) {
    if (key.isInt()) {
      int at = key.intValue();
      JsonNode item = of.get(at < 0 ? at + of.size() : at);
      return item == null ? Values.NULL : item;
    }
    double at = Math.floor(key.doubleValue());
    at = at < 0 ? at + of.size() : at;
    return at >= 0 && at < of.size() ? of.get((int) at) : Values.NULL;
  }

  private static JsonNode items(Env env, JsonNode of, Range range) {
    ArrayNode items = Values.list();
    for (int i = range.from(); i < range.to(); i++) {
      items.add(of.get(i));
    }
    return env.made(items);
  }
}
