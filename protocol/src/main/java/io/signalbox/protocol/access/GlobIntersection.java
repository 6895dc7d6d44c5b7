package io.signalbox.protocol.access;

import java.util.HashSet;
import java.util.Set;

/**
 * Computes the intersection of two wildcard patterns as a set of patterns. The search is bounded.
 * If the patterns overlap in too many ways, the result is incomplete, but it never matches too
 * much.
 */
final class GlobIntersection {
  private int remainingSteps = 200_000;

  Set<String> of(String one, String other) {
    if (GlobPattern.matches(one, other)) {
      return Set.of(other);
    }
    if (GlobPattern.matches(other, one)) {
      return Set.of(one);
    }
    Set<String> found = new HashSet<>();
    intersect(one, 0, other, 0, "", found);
    return found;
  }

  private void intersect(String a, int i, String b, int j, String prefix, Set<String> found) {
    if (remainingSteps-- <= 0) {
      return;
    }
    boolean wildcardA = i < a.length() && a.charAt(i) == '*';
    boolean wildcardB = j < b.length() && b.charAt(j) == '*';
    if (i == a.length() && j == b.length()) {
      found.add(prefix);
    } else if (wildcardA && wildcardB) {
      String extended = prefix.endsWith("*") ? prefix : prefix + "*";
      intersect(a, i + 1, b, j, extended, found);
      intersect(a, i, b, j + 1, extended, found);
    } else if (wildcardA) {
      intersect(a, i + 1, b, j, prefix, found);
      if (j < b.length()) {
        intersect(a, i, b, j + 1, prefix + b.charAt(j), found);
      }
    } else if (wildcardB) {
      intersect(b, j, a, i, prefix, found);
    } else if (i < a.length() && j < b.length() && a.charAt(i) == b.charAt(j)) {
      intersect(a, i + 1, b, j + 1, prefix + a.charAt(i), found);
    }
  }
}
