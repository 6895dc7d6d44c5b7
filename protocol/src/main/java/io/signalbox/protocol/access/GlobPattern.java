package io.signalbox.protocol.access;

/**
 * Matches patterns in which {@code *} stands for any text, including the empty text. Backtracking
 * is limited to the last wildcard.
 */
public final class GlobPattern {
  private GlobPattern() {}

  /** Returns whether the pattern matches the whole text. */
  public static boolean matches(String pattern, String text) {
    int p = 0;
    int t = 0;
    int star = -1;
    int from = 0;
    while (t < text.length()) {
      if (p < pattern.length() && pattern.charAt(p) == '*') {
        star = p++;
        from = t;
      } else if (p < pattern.length() && pattern.charAt(p) == text.charAt(t)) {
        p++;
        t++;
      } else if (star >= 0) {
        p = star + 1;
        t = ++from;
      } else {
        return false;
      }
    }
    while (p < pattern.length() && pattern.charAt(p) == '*') {
      p++;
    }
    return p == pattern.length();
  }
}
