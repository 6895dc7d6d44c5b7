package io.signalbox.protocol.access;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Finds the name that a misspelled one was meant to be. */
public final class SimilarNames {
  private SimilarNames() {}

  /** Returns the nearest candidate within the given edits. Case and separators do not count. */
  public static Optional<String> closest(String name, Collection<String> candidates, int maxEdits) {
    int length = normalize(name).length();
    var byDistance = Comparator.<String>comparingInt(it -> distance(name, it));
    return candidates.stream()
        .filter(it -> Math.abs(normalize(it).length() - length) <= maxEdits)
        .filter(it -> distance(name, it) <= maxEdits)
        .min(byDistance.thenComparing(Comparator.naturalOrder()));
  }

  /** Counts insertions, deletions, replacements and swaps of adjacent characters. */
  private static int distance(String first, String second) {
    String a = normalize(first);
    String b = normalize(second);
    int[][] edits = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
          continue;
        }
        int replaced = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        edits[i][j] = Math.min(replaced, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[a.length()][b.length()];
  }

  private static String normalize(String name) {
    return name.toLowerCase(Locale.ROOT).replace(".", "").replace("_", "").replace("-", "");
  }
}
