package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * Applies a sequence of path updates to a value. A node is copied once and then modified in place,
 * so a large array is not copied for each of its elements.
 */
final class Rewriting {
  private static final int MOST_ITEMS = 1 << 29;

  private final Env env;
  private final Set<JsonNode> own = Collections.newSetFromMap(new IdentityHashMap<>());
  private JsonNode root;

  Rewriting(Env env, JsonNode root) {
    this.env = env;
    this.root = root;
  }

  static JsonNode set(Env env, JsonNode root, JsonNode path, JsonNode value) {
    Rewriting rewriting = new Rewriting(env, root);
    rewriting.set(path, value);
    return rewriting.done();
  }

  /** Returns the current value, which is no longer modified in place. */
  JsonNode done() {
    own.clear();
    return env.made(root);
  }

  /** Returns the current value at the path. The returned node is no longer modified in place. */
  JsonNode get(JsonNode path) {
    JsonNode value = get(env, root, path);
    if (own.contains(value)) {
      own.clear();
    }
    return value;
  }

  static JsonNode get(Env env, JsonNode root, JsonNode path) {
    requireList(path);
    JsonNode at = root;
    for (int i = 0; i < path.size() && !at.isNull(); i++) {
      at = Places.get(env, at, path.get(i));
    }
    return at;
  }

  private static void requireList(JsonNode path) {
    if (!path.isArray()) {
      throw new Raised("Path must be specified as an array");
    }
    if (path.size() > Order.DEEPEST) {
      throw new Raised("Path too deep");
    }
  }

  void set(JsonNode path, JsonNode value) {
    requireList(path);
    root = set(root, path, 0, value);
  }

  private JsonNode set(JsonNode of, JsonNode path, int i, JsonNode value) {
    if (i == path.size()) {
      return value;
    }
    JsonNode key = path.get(i);
    if (of.isArray() && key.isArray()) {
      throw new Raised("Cannot update field at array index of array");
    }
    if (of.isTextual() && key.isObject()) {
      throw new Raised("Cannot update string slices");
    }
    JsonNode next = i + 1 == path.size() && simple(of, key) ? value : inner(of, path, i, value);
    return put(of, key, next);
  }

  /** Returns whether the key can be assigned without reading its current value. */
  private static boolean simple(JsonNode of, JsonNode key) {
    return (of.isObject() && key.isTextual()) || (of.isArray() && key.isNumber());
  }

  private JsonNode inner(JsonNode of, JsonNode path, int i, JsonNode value) {
    return set(Places.get(env, of, path.get(i)), path, i + 1, value);
  }

  private JsonNode put(JsonNode of, JsonNode key, JsonNode value) {
    if (key.isTextual()) {
      ObjectNode object = of.isNull() ? mine(Values.object()) : object(of);
      object.set(key.textValue(), value);
      return object;
    }
    if (key.isNumber()) {
      return item(of, key.doubleValue(), value);
    }
    if (key.isObject()) {
      return slice(of, key, value);
    }
    throw new Raised("Invalid path component: " + Values.described(key));
  }

  private ObjectNode object(JsonNode of) {
    if (own.contains(of)) {
      return (ObjectNode) of;
    }
    env.all.budget().look(of.size() >> 2);
    ObjectNode copy = Values.object();
    copy.setAll((ObjectNode) of);
    return mine(copy);
  }

  private ArrayNode array(JsonNode of) {
    if (own.contains(of)) {
      return (ArrayNode) of;
    }
    env.all.budget().look(of.size() >> 4);
    return mine(Values.list().addAll((ArrayNode) of));
  }

  private <T extends JsonNode> T mine(T copy) {
    own.add(copy);
    return copy;
  }

  private JsonNode item(JsonNode of, double index, JsonNode value) {
    if (Double.isNaN(index)) {
      throw new Raised("Cannot set array element at NaN index");
    }
    double at = Math.floor(index) + (index < 0 ? of.size() : 0);
    if (at < 0) {
      throw new Raised("Out of bounds negative array index");
    }
    if (at >= MOST_ITEMS) {
      throw new Raised("Array index too large");
    }
    env.all.budget().requireList((long) at + 1);
    ArrayNode array = of.isNull() ? mine(Values.list()) : array(of);
    while (array.size() <= at) {
      array.addNull();
    }
    array.set((int) at, value);
    return array;
  }

  private JsonNode slice(JsonNode of, JsonNode slice, JsonNode value) {
    if (!value.isArray()) {
      throw new Raised("A slice of an array can only be assigned another array");
    }
    Places.Range range = Places.Range.of(slice, of.size());
    env.all.budget().requireList((long) of.size() + value.size());
    ArrayNode all = Values.list();
    for (int i = 0; i < range.from(); i++) {
      all.add(of.get(i));
    }
    all.addAll((ArrayNode) value);
    for (int i = range.to(); i < of.size(); i++) {
      all.add(of.get(i));
    }
    return mine(all);
  }
}
