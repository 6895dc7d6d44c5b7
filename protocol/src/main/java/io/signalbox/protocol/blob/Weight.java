package io.signalbox.protocol.blob;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;

/**
 * About how many bytes of memory JSON values take: small objects take many times what their text
 * does. What is shared counts once, and a claim as much as the value that it stands for.
 */
public final class Weight {
  /** What weighs less is not worth knowing again. */
  private static final long LIGHT = 1024;

  private static final long TEXT = 56;
  private static final int ARRAY = 56;
  private static final int ITEM = 6;
  private static final int OBJECT = 150;
  private static final int FIELD = 48;

  private final Set<JsonNode> counted = Collections.newSetFromMap(new IdentityHashMap<>(2));

  private final boolean claimed;
  private long sum;

  /** Nothing has been weighed yet. */
  public Weight() {
    this(true);
  }

  private Weight(boolean claimed) {
    this.claimed = claimed;
  }

  /** Of the values that are in memory themselves: what a claim stands for is not. */
  public static long resident(Object value) {
    return new Weight(false).plus(value);
  }

  /** Of all JSON values in a message, a fact or a state. */
  public static long of(Object value) {
    return new Weight().plus(value);
  }

  /** What has been weighed so far, together with this. */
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
