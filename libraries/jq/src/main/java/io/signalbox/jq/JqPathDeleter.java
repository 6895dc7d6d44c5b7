package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** Deletes several paths from a value at once. Every path refers to the original value. */
final class JqPathDeleter {
  private final JqEnvironment env;

  private JqPathDeleter(JqEnvironment env) {
    this.env = env;
  }

  static JsonNode delete(JqEnvironment env, JsonNode from, JsonNode paths) {
    if (!paths.isArray()) {
      throw new JqErrorException("Paths must be specified as an array");
    }
    List<JsonNode> sorted = new ArrayList<>();
    for (JsonNode path : paths) {
      if (!path.isArray()) {
        throw new JqErrorException("Path must be specified as an array");
      }
      if (path.size() > JqOrdering.MAX_DEPTH) {
        throw new JqErrorException("Path too deep");
      }
      if (path.isEmpty()) {
        return JqValues.NULL;
      }
      sorted.add(path);
    }
    if (sorted.isEmpty()) {
      return from;
    }
    sorted.sort(env.evaluation.budget().ordering());
    return env.charge(new JqPathDeleter(env).delete(from, sorted, 0));
  }

  /** Deletes paths that are all equal before position {@code index}. */
  private JsonNode delete(JsonNode from, List<JsonNode> paths, int index) {
    if (from.isNull()) {
      return from;
    }
    JsonNode value = from;
    List<JsonNode> removedKeys = new ArrayList<>();
    for (int i = 0; i < paths.size(); ) {
      JsonNode key = paths.get(i).get(index);
      int end = i + 1;
      while (end < paths.size()
          && env.evaluation.budget().ordering().isEqual(paths.get(end).get(index), key)) {
        end++;
      }
      // The shortest path sorts first.
      if (paths.get(i).size() == index + 1) {
        removedKeys.add(key);
      } else {
        JsonNode inner = JqIndexing.get(env, from, key);
        if (!inner.isNull()) {
          JsonNode remaining = delete(inner, paths.subList(i, end), index + 1);
          value = JqPathUpdater.set(env, value, JqValues.newArray().add(key), remaining);
        }
      }
      i = end;
    }
    return removedKeys.isEmpty() ? value : removeKeys(value, removedKeys);
  }

  private JsonNode removeKeys(JsonNode value, List<JsonNode> keys) {
    if (value.isArray()) {
      return removeElements(value, keys);
    }
    if (!value.isObject()) {
      throw new JqErrorException("Cannot delete fields from " + JqValues.typeName(value));
    }
    ObjectNode remaining = JqValues.newObject();
    remaining.setAll((ObjectNode) value);
    for (JsonNode key : keys) {
      if (!key.isTextual()) {
        throw new JqErrorException("Cannot delete field at " + indexKind(key) + " index of object");
      }
      remaining.remove(key.textValue());
    }
    return remaining;
  }

  private static String indexKind(JsonNode key) {
    return key.isNumber() ? "array" : "object";
  }

  private static JsonNode removeElements(JsonNode value, List<JsonNode> keys) {
    BitSet removed = new BitSet(value.size());
    for (JsonNode key : keys) {
      if (key.isObject()) {
        JqIndexing.Range range = JqIndexing.Range.of(key, value.size());
        removed.set(range.from(), range.to());
      } else if (key.isNumber()) {
        double index = Math.floor(key.doubleValue());
        index = index < 0 ? index + value.size() : index;
        if (index >= 0 && index < value.size()) {
          removed.set((int) index);
        }
      } else {
        throw new JqErrorException("Cannot delete field at object index of array");
      }
    }
    ArrayNode remaining = JqValues.newArray();
    for (int i = 0; i < value.size(); i++) {
      if (!removed.get(i)) {
        remaining.add(value.get(i));
      }
    }
    return remaining;
  }
}
