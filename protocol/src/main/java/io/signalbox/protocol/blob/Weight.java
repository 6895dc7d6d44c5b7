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
public final class Weight {
  /** Smaller nodes are not checked for sharing. */
  private static final long LIGHT = 1024;

  private static final long TEXT = 56;
  private static final int ARRAY = 56;
  private static final int ITEM = 6;
  private static final int OBJECT = 150;
  private static final int FIELD = 48;

  private final Set<JsonNode> counted = Collections.newSetFromMap(new IdentityHashMap<>(2));

  private final boolean claimed;
  private long sum;

  /** Creates an estimator with a total of zero. */
  public Weight() {
    this(true);
  }

  private Weight(boolean claimed) {
    this.claimed = claimed;
  }

  /** Returns the size of the values that are in memory, excluding referenced blobs. */
  public static long resident(Object value) {
    return new Weight(false).plus(value);
  }

  /** Returns the size of all JSON values in a message, event or state. */
  public static long of(Object value) {
    return new Weight().plus(value);
  }

  /** Adds a value and returns the new total. */
  public long plus(Object value) {
    Values.each(value, node -> sum += weigh(node));
    return sum;
  }

  private long weigh(JsonNode node) {
    if (node.isContainerNode()) {
      return counted.contains(node) ? 0 : noted(node, content(node));
    }
    if (node.isTextual()) {
      long bytes = TEXT + node.textValue().length();
      return bytes <= LIGHT ? bytes : counted.add(node) ? bytes : 0;
    }
    if (node.isNumber()) {
      return node.isBigDecimal() || node.isBigInteger() ? 80 : 24;
    }
    return node.isPojo()
        ? Claim.of(node).map(it -> claimed ? it.bytes() : OBJECT).orElse(LIGHT)
        : 0;
  }

  private long content(JsonNode node) {
    long sum = node.isObject() ? OBJECT : ARRAY;
    if (node.isObject()) {
      for (Map.Entry<String, JsonNode> field : node.properties()) {
        sum += FIELD + weigh(field.getValue());
      }
    } else {
      for (JsonNode item : node) {
        sum += ITEM + weigh(item);
      }
    }
    return sum;
  }

  private long noted(JsonNode node, long bytes) {
    if (bytes > LIGHT) {
      counted.add(node);
    }
    return bytes;
  }
}
