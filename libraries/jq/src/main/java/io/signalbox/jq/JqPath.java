package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import org.jspecify.annotations.Nullable;

/** The location of a value in the input of a path expression, as keys, indexes and slices. */
final class JqPath {
  static final JqPath ROOT = new JqPath(null, NullNode.instance, 0);

  /** The path of a computed value, which has no location in the input. */
  private static final JqPath INVALID = new JqPath(null, NullNode.instance, -1);

  private static final int MAX_LENGTH = 10_000;

  private final @Nullable JqPath parent;
  private final JsonNode key;
  private final int length;

  private JqPath(@Nullable JqPath parent, JsonNode key, int length) {
    this.parent = parent;
    this.key = key;
    this.length = length;
  }

  /**
   * Returns the path of a filter's output. It is the input's path only if the output is the same
   * value.
   */
  @SuppressWarnings("ReferenceEquality") // As in jq, a copy has no path.
  static @Nullable JqPath ofComputed(@Nullable JqPath path, JsonNode input, JsonNode value) {
    if (path == null || input == value) {
      return path;
    }
    boolean same = (value.isNull() || value.isBoolean()) && value.equals(input);
    return same ? path : INVALID;
  }

  /** Returns the path to an element of {@code input}, whose own path is {@code path}. */
  static @Nullable JqPath child(@Nullable JqPath path, JsonNode input, JsonNode key) {
    if (path == null) {
      return null;
    }
    if (path.length < 0) {
      throw new JqErrorException(
          "Invalid path expression near attempt to access element "
              + JqJsonPrinter.abbreviate(key, 30)
              + " of "
              + JqJsonPrinter.abbreviate(input, 30));
    }
    return path.append(key);
  }

  /** Checks the path before the elements of {@code input} are iterated. */
  static void checkIterable(@Nullable JqPath path, JsonNode input) {
    if (path != null && path.length < 0) {
      throw new JqErrorException(
          "Invalid path expression near attempt to iterate through "
              + JqJsonPrinter.abbreviate(input, 30));
    }
  }

  JqPath append(JsonNode next) {
    if (length >= MAX_LENGTH) {
      throw new JqErrorException("Path too deep");
    }
    return new JqPath(this, next, length + 1);
  }

  /** Returns the path as an array, after the path expression has produced {@code value}. */
  ArrayNode toArray(JsonNode value) {
    if (length < 0) {
      throw new JqErrorException(
          "Invalid path expression with result " + JqJsonPrinter.abbreviate(value, 30));
    }
    JsonNode[] keys = new JsonNode[length];
    JqPath path = this;
    for (int i = length - 1; i >= 0 && path != null; i--) {
      keys[i] = path.key;
      path = path.parent;
    }
    ArrayNode list = JsonNodeFactory.instance.arrayNode(length);
    for (JsonNode element : keys) {
      list.add(element);
    }
    return list;
  }
}
