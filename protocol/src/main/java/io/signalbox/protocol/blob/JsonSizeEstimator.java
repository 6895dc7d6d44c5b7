package io.signalbox.protocol.blob;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/**
 * Estimates the serialized size of a JSON tree in bytes. Counting stops once the limit is exceeded.
 */
public final class JsonSizeEstimator {
  private JsonSizeEstimator() {}

  /** Returns the size, or any larger number than the limit if the size exceeds it. */
  public static long estimate(JsonNode node, long limit) {
    long size = shallowSize(node);
    if (node.isObject()) {
      for (Map.Entry<String, JsonNode> field : node.properties()) {
        size += textSize(field.getKey()) + 4 + estimate(field.getValue(), limit - size);
        if (size > limit) {
          return size;
        }
      }
    } else if (node.isArray()) {
      for (JsonNode item : node) {
        size += 1 + estimate(item, limit - size);
        if (size > limit) {
          return size;
        }
      }
    }
    return size;
  }

  private static long shallowSize(JsonNode node) {
    if (node.isTextual()) {
      return 2 + textSize(node.textValue());
    }
    if (node.isBinary() || node.isBigInteger() || node.isBigDecimal()) {
      return node.asText().length();
    }
    return node.isContainerNode() ? 2 : node.isPojo() ? 96 : 8;
  }

  /**
   * Estimates the size in UTF-8, possibly slightly too low. A non-ASCII character counts as at most
   * three bytes.
   */
  private static long textSize(String text) {
    int length = text.length();
    long bytes = length;
    if (length > 1000) {
      for (int i = 0; i < length; i++) {
        char c = text.charAt(i);
        bytes += c < 0x80 ? 0 : c < 0x800 ? 1 : 2;
      }
    }
    return bytes;
  }
}
