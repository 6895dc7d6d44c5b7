package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The total order and the equality of jq values. */
final class JqOrdering implements Comparator<JsonNode> {
  static final int MAX_DEPTH = 10_000;

  private final JqBudget budget;

  JqOrdering(JqBudget budget) {
    this.budget = budget;
  }

  private static int rank(JsonNode value) {
    return switch (value.getNodeType()) {
      case NULL, MISSING -> 0;
      case BOOLEAN -> value.booleanValue() ? 2 : 1;
      case NUMBER -> 3;
      case STRING, BINARY, POJO -> 4;
      case ARRAY -> 5;
      case OBJECT -> 6;
    };
  }

  @Override
  public int compare(JsonNode a, JsonNode b) {
    return compare(a, b, 0);
  }

  private int compare(JsonNode a, JsonNode b, int depth) {
    if (depth > MAX_DEPTH) {
      throw new JqErrorException("Comparison too deep");
    }
    int rank = rank(a);
    int other = rank(b);
    if (rank != other) {
      return Integer.compare(rank, other);
    }
    return switch (rank) {
      case 3 -> JqNumbers.compare(a, b);
      case 4 -> compareStrings(a.textValue(), b.textValue());
      case 5 -> compareArrays(a, b, depth + 1);
      case 6 -> compareObjects(a, b, depth + 1);
      default -> 0;
    };
  }

  /** Compares by code points, which is also the order of the UTF-8 bytes. */
  static int compareStrings(String a, String b) {
    int end = Math.min(a.length(), b.length());
    for (int i = 0; i < end; i++) {
      char x = a.charAt(i);
      char y = b.charAt(i);
      if (x != y) {
        boolean high = Character.isSurrogate(x);
        return high == Character.isSurrogate(y) ? x - y : high ? 1 : -1;
      }
    }
    return a.length() - b.length();
  }

  private int compareArrays(JsonNode a, JsonNode b, int depth) {
    int end = Math.min(a.size(), b.size());
    for (int i = 0; i < end; i++) {
      budget.chargeWork(1);
      int order = compare(a.get(i), b.get(i), depth);
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(a.size(), b.size());
  }

  private int compareObjects(JsonNode a, JsonNode b, int depth) {
    List<String> keys = sortedKeys(a);
    List<String> otherKeys = sortedKeys(b);
    budget.chargeWork(keys.size());
    int end = Math.min(keys.size(), otherKeys.size());
    for (int i = 0; i < end; i++) {
      int order = compareStrings(keys.get(i), otherKeys.get(i));
      if (order != 0) {
        return order;
      }
    }
    if (keys.size() != otherKeys.size()) {
      return Integer.compare(keys.size(), otherKeys.size());
    }
    for (String key : keys) {
      int order = compare(a.get(key), b.get(key), depth);
      if (order != 0) {
        return order;
      }
    }
    return 0;
  }

  static List<String> sortedKeys(JsonNode object) {
    List<String> keys = new ArrayList<>(object.size());
    for (Map.Entry<String, JsonNode> entry : object.properties()) {
      keys.add(entry.getKey());
    }
    Collections.sort(keys, JqOrdering::compareStrings);
    return keys;
  }

  boolean isEqual(JsonNode a, JsonNode b) {
    return isEqual(a, b, 0);
  }

  @SuppressWarnings("ReferenceEquality") // Identical values are equal unless they contain NaN.
  private boolean isEqual(JsonNode a, JsonNode b, int depth) {
    if (depth > MAX_DEPTH) {
      throw new JqErrorException("Equality check too deep");
    }
    if (a == b && !a.isContainerNode()) {
      return !JqNumbers.isNan(a);
    }
    if (rank(a) != rank(b) || a.size() != b.size()) {
      return false;
    }
    budget.chargeWork(1);
    if (a.isArray()) {
      for (int i = 0; i < a.size(); i++) {
        if (!isEqual(a.get(i), b.get(i), depth + 1)) {
          return false;
        }
      }
      return true;
    }
    if (a.isObject()) {
      for (Map.Entry<String, JsonNode> entry : a.properties()) {
        JsonNode other = b.get(entry.getKey());
        if (other == null || !isEqual(entry.getValue(), other, depth + 1)) {
          return false;
        }
      }
      return true;
    }
    return a.isTextual()
        ? a.textValue().equals(b.textValue())
        : compare(a, b) == 0 && !JqNumbers.isNan(a);
  }
}
