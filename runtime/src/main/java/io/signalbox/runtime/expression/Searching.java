package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.Map;

/** Built-in functions that search strings, arrays and objects. */
final class Searching {
  static final Map<String, Native.Function> FUNCTIONS =
      Map.ofEntries(
          Map.entry("indices/1", (e, in, a) -> indices(e, in, a[0])),
          Map.entry("_indices/1", (e, in, a) -> indices(e, in, a[0])),
          Map.entry("index/1", (e, in, a) -> end(e, in, a[0], true)),
          Map.entry("rindex/1", (e, in, a) -> end(e, in, a[0], false)),
          Map.entry("_strindices/1", (e, in, a) -> texts(e, in, a[0])),
          Map.entry("split/1", (e, in, a) -> split(e, in, a[0])),
          Map.entry("has/1", (_, in, a) -> has(in, a[0])),
          Map.entry("contains/1", (e, in, a) -> Values.bool(contains(e, in, a[0], 0))),
          Map.entry("bsearch/1", (e, in, a) -> found(e, in, a[0])));

  private Searching() {}

  static JsonNode indices(Env env, JsonNode in, JsonNode wanted) {
    if (in.isNull()) {
      return Values.NULL;
    }
    if (in.isTextual() && wanted.isTextual()) {
      return texts(env, in, wanted);
    }
    if (!in.isArray()) {
      return Places.get(env, in, wanted);
    }
    ArrayNode found = Values.list();
    JsonNode list = wanted.isArray() ? wanted : Values.list().add(wanted);
    for (int i = 0; !list.isEmpty() && i + list.size() <= in.size(); i++) {
      int at = 0;
      while (at < list.size() && env.all.budget().order().same(in.get(i + at), list.get(at))) {
        at++;
      }
      env.all.budget().look(at + 1L);
      if (at == list.size()) {
        found.add(i);
      }
    }
    return wanted.isArray() && wanted.isEmpty() ? Values.NULL : found;
  }

  private static JsonNode texts(Env env, JsonNode in, JsonNode wanted) {
    if (!in.isTextual()) {
      throw Values.bad(in, "cannot be searched, as it is not a string");
    }
    if (!wanted.isTextual()) {
      throw Values.bad(wanted, "is not a string");
    }
    String text = in.textValue();
    String part = wanted.textValue();
    env.all.budget().look(text.length() >> 2);
    ArrayNode found = Values.list();
    int code = 0;
    int before = 0;
    int at = part.isEmpty() ? -1 : text.indexOf(part);
    while (at >= 0) {
      code += text.codePointCount(before, at);
      before = at;
      found.add(code);
      at = text.indexOf(part, at + 1);
    }
    return found;
  }

  private static JsonNode end(Env env, JsonNode in, JsonNode wanted, boolean first) {
    JsonNode found = indices(env, in, wanted);
    if (!found.isArray() || found.isEmpty()) {
      return Values.NULL;
    }
    return found.get(first ? 0 : found.size() - 1);
  }

  static JsonNode split(Env env, JsonNode in, JsonNode separator) {
    if (!in.isTextual() || !separator.isTextual()) {
      throw new Raised("split input and separator must be strings");
    }
    Opaque.guard("split", in);
    String text = in.textValue();
    String by = separator.textValue();
    env.all.budget().look(text.length() >> 2);
    ArrayNode parts = Values.list();
    if (text.isEmpty()) {
      return parts;
    }
    int from = 0;
    if (by.isEmpty()) {
      while (from < text.length()) {
        int next = text.offsetByCodePoints(from, 1);
        env.all.budget().requireList(parts.size());
        parts.add(text.substring(from, next));
        from = next;
      }
      return env.made(parts);
    }
    for (int at = text.indexOf(by); at >= 0; at = text.indexOf(by, from)) {
      env.all.budget().requireList(parts.size());
      parts.add(text.substring(from, at));
      from = at + by.length();
    }
    return env.made(parts.add(text.substring(from)));
  }

  private static JsonNode has(JsonNode in, JsonNode key) {
    if (in.isObject() && key.isTextual()) {
      return Values.bool(in.has(key.textValue()));
    }
    if (in.isArray() && key.isNumber()) {
      double at = Math.floor(key.doubleValue());
      return Values.bool(at >= 0 && at < in.size());
    }
    throw new Raised(
        "Cannot check whether " + Values.type(in) + " has a " + Values.type(key) + " key");
  }

  private static boolean contains(Env env, JsonNode in, JsonNode part, int depth) {
    if (depth > Order.DEEPEST) {
      throw new Raised("Containment check too deep");
    }
    env.all.budget().look(1);
    if (in.isObject() && part.isObject()) {
      for (Map.Entry<String, JsonNode> entry : part.properties()) {
        JsonNode value = in.get(entry.getKey());
        if (value == null || !contains(env, value, entry.getValue(), depth + 1)) {
          return false;
        }
      }
      return true;
    }
    if (in.isArray() && part.isArray()) {
      for (JsonNode wanted : part) {
        if (!any(env, in, wanted, depth + 1)) {
          return false;
        }
      }
      return true;
    }
    if (in.isTextual() && part.isTextual()) {
      env.all.budget().look(in.textValue().length() >> 4);
      return in.textValue().contains(part.textValue());
    }
    if (Values.type(in).equals(Values.type(part))) {
      return env.all.budget().order().same(in, part);
    }
    if (depth > 0) {
      return false;
    }
    throw Values.bad(in, part, "cannot have their containment checked");
  }

  private static boolean any(Env env, JsonNode in, JsonNode wanted, int depth) {
    for (JsonNode value : in) {
      if (Values.type(value).equals(Values.type(wanted)) && contains(env, value, wanted, depth)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the index of the value in a sorted array or, if it is absent, -1 minus its insertion
   * point.
   */
  private static JsonNode found(Env env, JsonNode in, JsonNode wanted) {
    if (!in.isArray()) {
      throw Values.bad(in, "cannot be searched from");
    }
    int low = 0;
    int high = in.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = env.all.budget().order().compare(in.get(middle), wanted);
      if (order == 0) {
        return Numbers.of((long) middle);
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return Numbers.of(-1L - low);
  }
}
