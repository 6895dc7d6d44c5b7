package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import org.jspecify.annotations.Nullable;

/** The location of a value in the input of a path expression, as keys, indexes and slices. */
final class Path {
  static final Path ROOT = new Path(null, NullNode.instance, 0);

  /** The path of a computed value, which has no location in the input. */
  private static final Path NOWHERE = new Path(null, NullNode.instance, -1);

  private static final int LONGEST = 10_000;

  private final @Nullable Path up;
  private final JsonNode key;
  private final int length;

  private Path(@Nullable Path up, JsonNode key, int length) {
    this.up = up;
    this.key = key;
    this.length = length;
  }

  /**
   * Returns the path of a filter's output. It is the input's path only if the output is the same
   * value.
   */
  @SuppressWarnings("ReferenceEquality") // As in jq, a copy has no path.
  static @Nullable Path beside(@Nullable Path at, JsonNode in, JsonNode value) {
    if (at == null || in == value) {
      return at;
    }
    boolean same = (value.isNull() || value.isBoolean()) && value.equals(in);
    return same ? at : NOWHERE;
  }

  /** Returns the path to an element of {@code in}, whose own path is {@code at}. */
  static @Nullable Path to(@Nullable Path at, JsonNode in, JsonNode key) {
    if (at == null) {
      return null;
    }
    if (at.length < 0) {
      throw new Raised(
          "Invalid path expression near attempt to access element "
              + Print.shortened(key, 30)
              + " of "
              + Print.shortened(in, 30));
    }
    return at.plus(key);
  }

  /** Checks the path before the elements of {@code in} are iterated. */
  static void through(@Nullable Path at, JsonNode in) {
    if (at != null && at.length < 0) {
      throw new Raised(
          "Invalid path expression near attempt to iterate through " + Print.shortened(in, 30));
    }
  }

  Path plus(JsonNode next) {
    if (length >= LONGEST) {
      throw new Raised("Path too deep");
    }
    return new Path(this, next, length + 1);
  }

  /** Returns the path as an array, after the path expression has produced {@code value}. */
  ArrayNode list(JsonNode value) {
    if (length < 0) {
      throw new Raised("Invalid path expression with result " + Print.shortened(value, 30));
    }
    JsonNode[] keys = new JsonNode[length];
    Path at = this;
    for (int i = length - 1; i >= 0 && at != null; i--) {
      keys[i] = at.key;
      at = at.up;
    }
    ArrayNode list = JsonNodeFactory.instance.arrayNode(length);
    for (JsonNode each : keys) {
      list.add(each);
    }
    return list;
  }
}
