package io.signalbox.jq;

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
final class JqPathUpdater {
  private static final int MAX_ARRAY_LENGTH = 1 << 29;

  private final JqEnvironment env;
  private final Set<JsonNode> owned = Collections.newSetFromMap(new IdentityHashMap<>());
  private JsonNode root;

  JqPathUpdater(JqEnvironment env, JsonNode root) {
    this.env = env;
    this.root = root;
  }

  static JsonNode set(JqEnvironment env, JsonNode root, JsonNode path, JsonNode value) {
    JqPathUpdater updater = new JqPathUpdater(env, root);
    updater.set(path, value);
    return updater.finish();
  }

  /** Returns the current value, which is no longer modified in place. */
  JsonNode finish() {
    owned.clear();
    return env.charge(root);
  }

  /** Returns the current value at the path. The returned node is no longer modified in place. */
  JsonNode get(JsonNode path) {
    JsonNode value = get(env, root, path);
    if (owned.contains(value)) {
      owned.clear();
    }
    return value;
  }

  static JsonNode get(JqEnvironment env, JsonNode root, JsonNode path) {
    checkPath(path);
    JsonNode current = root;
    for (int i = 0; i < path.size() && !current.isNull(); i++) {
      current = JqIndexing.get(env, current, path.get(i));
    }
    return current;
  }

  private static void checkPath(JsonNode path) {
    if (!path.isArray()) {
      throw new JqErrorException("Path must be specified as an array");
    }
    if (path.size() > JqOrdering.MAX_DEPTH) {
      throw new JqErrorException("Path too deep");
    }
  }

  void set(JsonNode path, JsonNode value) {
    checkPath(path);
    root = set(root, path, 0, value);
  }

  private JsonNode set(JsonNode target, JsonNode path, int i, JsonNode value) {
    if (i == path.size()) {
      return value;
    }
    JsonNode key = path.get(i);
    if (target.isArray() && key.isArray()) {
      throw new JqErrorException("Cannot update field at array index of array");
    }
    if (target.isTextual() && key.isObject()) {
      throw new JqErrorException("Cannot update string slices");
    }
    JsonNode next =
        i + 1 == path.size() && isDirectlyAssignable(target, key)
            ? value
            : setNested(target, path, i, value);
    return put(target, key, next);
  }

  /** Returns whether the key can be assigned without reading its current value. */
  private static boolean isDirectlyAssignable(JsonNode target, JsonNode key) {
    return (target.isObject() && key.isTextual()) || (target.isArray() && key.isNumber());
  }

  private JsonNode setNested(JsonNode target, JsonNode path, int i, JsonNode value) {
    return set(JqIndexing.get(env, target, path.get(i)), path, i + 1, value);
  }

  private JsonNode put(JsonNode target, JsonNode key, JsonNode value) {
    if (key.isTextual()) {
      ObjectNode object = target.isNull() ? markOwned(JqValues.newObject()) : mutableObject(target);
      object.set(key.textValue(), value);
      return object;
    }
    if (key.isNumber()) {
      return setElement(target, key.doubleValue(), value);
    }
    if (key.isObject()) {
      return setSlice(target, key, value);
    }
    throw new JqErrorException("Invalid path component: " + JqValues.describe(key));
  }

  private ObjectNode mutableObject(JsonNode target) {
    if (owned.contains(target)) {
      return (ObjectNode) target;
    }
    env.evaluation.budget().chargeWork(target.size() >> 2);
    ObjectNode copy = JqValues.newObject();
    copy.setAll((ObjectNode) target);
    return markOwned(copy);
  }

  private ArrayNode mutableArray(JsonNode target) {
    if (owned.contains(target)) {
      return (ArrayNode) target;
    }
    env.evaluation.budget().chargeWork(target.size() >> 4);
    return markOwned(JqValues.newArray().addAll((ArrayNode) target));
  }

  private <T extends JsonNode> T markOwned(T copy) {
    owned.add(copy);
    return copy;
  }

  private JsonNode setElement(JsonNode target, double index, JsonNode value) {
    if (Double.isNaN(index)) {
      throw new JqErrorException("Cannot set array element at NaN index");
    }
    double current = Math.floor(index) + (index < 0 ? target.size() : 0);
    if (current < 0) {
      throw new JqErrorException("Out of bounds negative array index");
    }
    if (current >= MAX_ARRAY_LENGTH) {
      throw new JqErrorException("Array index too large");
    }
    env.evaluation.budget().checkArrayLength((long) current + 1);
    ArrayNode array = target.isNull() ? markOwned(JqValues.newArray()) : mutableArray(target);
    while (array.size() <= current) {
      array.addNull();
    }
    array.set((int) current, value);
    return array;
  }

  private JsonNode setSlice(JsonNode target, JsonNode slice, JsonNode value) {
    if (!value.isArray()) {
      throw new JqErrorException("A slice of an array can only be assigned another array");
    }
    JqIndexing.Range range = JqIndexing.Range.of(slice, target.size());
    env.evaluation.budget().checkArrayLength((long) target.size() + value.size());
    ArrayNode result = JqValues.newArray();
    for (int i = 0; i < range.from(); i++) {
      result.add(target.get(i));
    }
    result.addAll((ArrayNode) value);
    for (int i = range.to(); i < target.size(); i++) {
      result.add(target.get(i));
    }
    return markOwned(result);
  }
}
