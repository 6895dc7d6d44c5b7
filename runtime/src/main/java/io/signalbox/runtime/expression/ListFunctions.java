package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;

/** Built-in functions for arrays and objects, and those that apply to any value. */
final class ListFunctions {
  static final Map<String, Native.Function> FUNCTIONS =
      Map.ofEntries(
          Map.entry("not/0", (_, in, _) -> Values.bool(!Values.holds(in))),
          Map.entry("type/0", (_, in, _) -> Values.text(Values.type(in))),
          Map.entry("length/0", (_, in, _) -> length(in)),
          Map.entry("keys/0", (e, in, _) -> keys(e, in, true)),
          Map.entry("keys_unsorted/0", (e, in, _) -> keys(e, in, false)),
          Map.entry("add/0", (e, in, _) -> sum(e, in)),
          Map.entry("reverse/0", (_, in, _) -> reverse(in)),
          Map.entry("flatten/0", (e, in, _) -> flatten(e, in, Double.POSITIVE_INFINITY)),
          Map.entry("flatten/1", (e, in, a) -> flatten(e, in, depth(a[0]))),
          Map.entry("_flatten/1", (e, in, a) -> flatten(e, in, a[0].doubleValue())),
          Map.entry("transpose/0", (e, in, _) -> transpose(e, in)),
          Map.entry("to_entries/0", (_, in, _) -> entries(in)),
          Map.entry("from_entries/0", (e, in, _) -> object(e, in)),
          Map.entry("toarray/0", (_, in, _) -> in.isArray() ? in : Values.list().add(in)),
          Map.entry("setpath/2", (e, in, a) -> Rewriting.set(e, in, a[0], a[1])),
          Map.entry("delpaths/1", (e, in, a) -> Deleting.delete(e, in, a[0])));

  private static final List<String> OTHER_KEYS = List.of("k", "name", "Name", "Key", "K");

  private ListFunctions() {}

  private static JsonNode length(JsonNode in) {
    if (in.isTextual()) {
      return Numbers.of((long) Codes.length(in.textValue()));
    }
    if (in.isNumber()) {
      return MathFunctions.abs(in);
    }
    if (in.isBoolean()) {
      throw Values.bad(in, "has no length");
    }
    return Numbers.of((long) in.size());
  }

  private static JsonNode keys(Env env, JsonNode in, boolean sorted) {
    ArrayNode keys = Values.list();
    if (in.isArray()) {
      for (int i = 0; i < in.size(); i++) {
        keys.add(i);
      }
      return keys;
    }
    if (!in.isObject()) {
      throw Values.bad(in, "has no keys");
    }
    env.all.budget().look(in.size());
    if (sorted) {
      Order.keys(in).forEach(keys::add);
    } else {
      in.fieldNames().forEachRemaining(keys::add);
    }
    return keys;
  }

  /** Concatenates strings and arrays once instead of copying them for each element. */
  private static JsonNode sum(Env env, JsonNode in) {
    if (!in.isContainerNode()) {
      throw new Raised("Cannot iterate over " + Values.described(in));
    }
    Adding adding = new Adding(env);
    in.forEach(adding::add);
    return adding.sum();
  }

  private static JsonNode reverse(JsonNode in) {
    if (in.isTextual()) {
      return Values.text(new StringBuilder(in.textValue()).reverse().toString());
    }
    if (in.isNull()) {
      return Values.list();
    }
    if (!in.isArray()) {
      throw Values.bad(in, "cannot be reversed, as it is not an array");
    }
    ArrayNode reversed = Values.list();
    for (int i = in.size() - 1; i >= 0; i--) {
      reversed.add(in.get(i));
    }
    return reversed;
  }

  private static double depth(JsonNode depth) {
    if (!depth.isNumber() || depth.doubleValue() < 0) {
      throw new Raised("flatten depth must not be negative");
    }
    return depth.doubleValue();
  }

  private static JsonNode flatten(Env env, JsonNode in, double depth) {
    if (!in.isContainerNode()) {
      throw new Raised("Cannot iterate over " + Values.described(in));
    }
    ArrayNode flat = Values.list();
    flatten(env, in, depth, flat);
    return flat;
  }

  private static void flatten(Env env, JsonNode in, double depth, ArrayNode flat) {
    for (JsonNode value : in) {
      env.all.budget().look(1);
      if (value.isArray() && depth != 0) {
        flatten(env, value, depth - 1, flat);
      } else {
        env.all.budget().requireList(flat.size());
        flat.add(value);
      }
    }
  }

  private static JsonNode transpose(Env env, JsonNode in) {
    int longest = 0;
    for (JsonNode row : in) {
      longest = Math.max(longest, row.size());
    }
    env.all.budget().requireList((long) longest * in.size());
    ArrayNode columns = Values.list();
    for (int i = 0; i < longest; i++) {
      ArrayNode column = columns.addArray();
      for (JsonNode row : in) {
        column.add(Places.get(env, row, IntNode.valueOf(i)));
      }
    }
    return columns;
  }

  private static JsonNode entries(JsonNode in) {
    ArrayNode entries = Values.list();
    if (in.isArray()) {
      for (int i = 0; i < in.size(); i++) {
        entries.addObject().put("key", i).set("value", in.get(i));
      }
      return entries;
    }
    if (!in.isObject()) {
      throw Values.bad(in, "has no keys");
    }
    for (Map.Entry<String, JsonNode> entry : in.properties()) {
      entries.addObject().put("key", entry.getKey()).set("value", entry.getValue());
    }
    return entries;
  }

  private static JsonNode object(Env env, JsonNode in) {
    if (!in.isContainerNode()) {
      throw new Raised("Cannot iterate over " + Values.described(in));
    }
    ObjectNode object = Values.object();
    for (JsonNode entry : in) {
      env.all.budget().look(1);
      JsonNode key = key(env, entry);
      String name =
          switch (key.getNodeType()) {
            case STRING -> key.textValue();
            case NUMBER, BOOLEAN, NULL -> Print.json(key, env.all.budget());
            default -> throw new Raised("Cannot use " + Values.described(key) + " as object key");
          };
      boolean small = entry.has("value");
      JsonNode value = entry.get(small ? "value" : entry.has("Value") ? "Value" : "v");
      object.set(name, value == null ? Values.NULL : value);
    }
    return object;
  }

  private static JsonNode key(Env env, JsonNode entry) {
    JsonNode plain = Places.get(env, entry, Values.text("key"));
    for (int i = 0; plain.isNull() && i < OTHER_KEYS.size(); i++) {
      JsonNode other = Places.get(env, entry, Values.text(OTHER_KEYS.get(i)));
      plain = Values.holds(other) ? other : plain;
    }
    return plain;
  }
}
