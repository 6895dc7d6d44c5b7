package io.signalbox.protocol.access;

import java.util.HashSet;
import java.util.Set;

/**
 * Computes the intersection of two wildcard patterns as a set of patterns. The search is bounded.
 * If the patterns overlap in too many ways, the result is incomplete, but it never matches too
 * much.
 */
final class Overlap {
  private int left = 200_000;

  Set<String> of(String one, String other) {
    if (Pattern.matches(one, other)) {
      return Set.of(other);
    }
    if (Pattern.matches(other, one)) {
      return Set.of(one);
    }
    Set<String> found = new HashSet<>();
    meet(one, 0, other, 0, "", found);
    return found;
  }

  private void meet(String a, int i, String b, int j, String made, Set<String> found) {
    if (left-- <= 0) {
      return;
    }
    boolean wideA = i < a.length() && a.charAt(i) == '*';
    boolean wideB = j < b.length() && b.charAt(j) == '*';
    if (i == a.length() && j == b.length()) {
      found.add(made);
    } else if (wideA && wideB) {
      String more = made.endsWith("*") ? made : made + "*";
      meet(a, i + 1, b, j, more, found);
      meet(a, i, b, j + 1, more, found);
    } else if (wideA) {
      meet(a, i + 1, b, j, made, found);
      if (j < b.length()) {
        meet(a, i, b, j + 1, made + b.charAt(j), found);
      }
    } else if (wideB) {
      meet(b, j, a, i, made, found);
    } else if (i < a.length() && j < b.length() && a.charAt(i) == b.charAt(j)) {
      meet(a, i + 1, b, j + 1, made + a.charAt(i), found);
    }
  }
}
