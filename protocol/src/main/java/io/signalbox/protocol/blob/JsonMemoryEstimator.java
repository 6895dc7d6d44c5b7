package io.signalbox.protocol.blob;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Estimates the heap size of JSON values, which for small objects is many times the size of their
 * text. Shared nodes count once, and a blob reference counts as the value that it refers to.
 */
public final class JsonMemoryEstimator {
  /** Smaller nodes are not checked for sharing. */
  private static final long MIN_TRACKED_BYTES = 1024;

  private static final long TEXT_BYTES = 56;
  private static final int ARRAY_BYTES = 56;
  private static final int ITEM_BYTES = 6;
  private static final int OBJECT_BYTES = 150;
  private static final int FIELD_BYTES = 48;

  private final Set<JsonNode> counted = Collections.newSetFromMap(new IdentityHashMap<>(2));

  private final boolean includeReferenced;
  private long sum;

  /** Creates an estimator with a total of zero. */
  public JsonMemoryEstimator() {
    this(true);
  }

  private JsonMemoryEstimator(boolean includeReferenced) {
    this.includeReferenced = includeReferenced;
  }

  /** Returns the size of the values that are in memory, excluding referenced blobs. */
  public static long resident(Object value) {
    return new JsonMemoryEstimator(false).add(value);
  }

  /** Returns the size of all JSON values in a message, event or state. */
  public static long of(Object value) {
    return new JsonMemoryEstimator().add(value);
  }

  /** Adds a value and returns the new total. */
  public long add(Object value) {
    JsonValueWalker.forEach(value, node -> sum += sizeOf(node));
    return sum;
  }

  private long sizeOf(JsonNode node) {
    if (node.isContainerNode()) {
      return counted.contains(node) ? 0 : rememberIfLarge(node, containerSize(node));
    }
    if (node.isTextual()) {
      long bytes = TEXT_BYTES + node.textValue().length();
      return bytes <= MIN_TRACKED_BYTES ? bytes : counted.add(node) ? bytes : 0;
    }
    if (node.isNumber()) {
      return node.isBigDecimal() || node.isBigInteger() ? 80 : 24;
    }
    return node.isPojo()
        ? BlobReference.of(node)
            .map(it -> includeReferenced ? it.bytes() : OBJECT_BYTES)
            .orElse(MIN_TRACKED_BYTES)
        : 0;
  }

  private long containerSize(JsonNode node) {
    long sum = node.isObject() ? OBJECT_BYTES : ARRAY_BYTES;
    if (node.isObject()) {
      for (Map.Entry<String, JsonNode> field : node.properties()) {
        sum += FIELD_BYTES + sizeOf(field.getValue());
      }
    } else {
      for (JsonNode item : node) {
        sum += ITEM_BYTES + sizeOf(item);
      }
    }
    return sum;
  }

  private long rememberIfLarge(JsonNode node, long bytes) {
    if (bytes > MIN_TRACKED_BYTES) {
      counted.add(node);
    }
    return bytes;
  }
}
