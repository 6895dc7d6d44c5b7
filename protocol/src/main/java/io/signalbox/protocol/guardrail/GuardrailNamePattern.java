package io.signalbox.protocol.guardrail;

/** Matches names against patterns in which {@code *} stands for any text. */
final class GuardrailNamePattern {
  private GuardrailNamePattern() {}

  /**
   * Scans the pattern and the name together and backtracks only to the last star, so no pattern
   * takes exponential time.
   */
  static boolean matches(String pattern, String name) {
    int p = 0;
    int n = 0;
    int star = -1;
    int from = 0;
    while (n < name.length()) {
      if (p < pattern.length() && pattern.charAt(p) == '*') {
        star = p++;
        from = n;
      } else if (p < pattern.length() && pattern.charAt(p) == name.charAt(n)) {
        p++;
        n++;
      } else if (star >= 0) {
        p = star + 1;
        n = ++from;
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
