package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** Deletes several paths from a value at once. Every path refers to the original value. */
final class Deleting {
  private final Env env;

  private Deleting(Env env) {
    this.env = env;
  }

  static JsonNode delete(Env env, JsonNode from, JsonNode paths) {
    if (!paths.isArray()) {
      throw new Raised("Paths must be specified as an array");
    }
    List<JsonNode> sorted = new ArrayList<>();
    for (JsonNode path : paths) {
      if (!path.isArray()) {
        throw new Raised("Path must be specified as an array");
      }
      if (path.size() > Order.DEEPEST) {
        throw new Raised("Path too deep");
      }
      if (path.isEmpty()) {
        return Values.NULL;
      }
      sorted.add(path);
    }
    if (sorted.isEmpty()) {
      return from;
    }
    sorted.sort(env.all.budget().order());
    return env.made(new Deleting(env).delete(from, sorted, 0));
  }

  /** Deletes paths that are all equal before position {@code at}. */
  private JsonNode delete(JsonNode from, List<JsonNode> paths, int at) {
    if (from.isNull()) {
      return from;
    }
    JsonNode value = from;
    List<JsonNode> whole = new ArrayList<>();
    for (int i = 0; i < paths.size(); ) {
      JsonNode key = paths.get(i).get(at);
      int end = i + 1;
      while (end < paths.size() && env.all.budget().order().same(paths.get(end).get(at), key)) {
        end++;
      }
      // The shortest path sorts first.
      if (paths.get(i).size() == at + 1) {
        whole.add(key);
      } else {
        JsonNode inner = Places.get(env, from, key);
        if (!inner.isNull()) {
          JsonNode left = delete(inner, paths.subList(i, end), at + 1);
          value = Rewriting.set(env, value, Values.list().add(key), left);
        }
      }
      i = end;
    }
    return whole.isEmpty() ? value : without(value, whole);
  }

  private JsonNode without(JsonNode value, List<JsonNode> keys) {
    if (value.isArray()) {
      return items(value, keys);
    }
    if (!value.isObject()) {
      throw new Raised("Cannot delete fields from " + Values.type(value));
    }
    ObjectNode left = Values.object();
    left.setAll((ObjectNode) value);
    for (JsonNode key : keys) {
      if (!key.isTextual()) {
        throw new Raised("Cannot delete field at " + kind(key) + " index of object");
      }
      left.remove(key.textValue());
    }
    return left;
  }

  private static String kind(JsonNode key) {
    return key.isNumber() ? "array" : "object";
  }

  private static JsonNode items(JsonNode value, List<JsonNode> keys) {
    BitSet gone = new BitSet(value.size());
    for (JsonNode key : keys) {
      if (key.isObject()) {
        Places.Range range = Places.Range.of(key, value.size());
        gone.set(range.from(), range.to());
      } else if (key.isNumber()) {
        double at = Math.floor(key.doubleValue());
        at = at < 0 ? at + value.size() : at;
        if (at >= 0 && at < value.size()) {
          gone.set((int) at);
        }
      } else {
        throw new Raised("Cannot delete field at object index of array");
      }
    }
    ArrayNode left = Values.list();
    for (int i = 0; i < value.size(); i++) {
      if (!gone.get(i)) {
        left.add(value.get(i));
      }
    }
    return left;
  }
}
