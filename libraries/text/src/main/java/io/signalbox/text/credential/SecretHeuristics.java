package io.signalbox.text.credential;

import java.util.Locale;
import java.util.regex.Pattern;

/** Estimates how random a text is, and whether it is only a placeholder for a secret. */
public final class SecretHeuristics {
  private static final Pattern PLACEHOLDER =
      Pattern.compile(
          "(?i).*(?:x{5,}|\\*{3,}|\\.{3,}|•{2,}|placeholder|changeme|change_me|example|your[_-]?\\w*(?:key|token|secret|password|here)|redacted|<[^>]*>|\\$\\{?[a-z_]|\\{\\{|%\\w+%|insert|dummy|sample|foobar|todo).*",
          Pattern.DOTALL);

  /** Returns the Shannon entropy in bits per character. */
  public static double entropy(String text) {
    int[] counts = new int[128];
    int nonAscii = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < 128) {
        counts[c]++;
      } else {
        nonAscii++;
      }
    }
    double bits = entropyTerm(nonAscii, text.length());
    for (int count : counts) {
      bits += entropyTerm(count, text.length());
    }
    return bits;
  }

  private static double entropyTerm(int count, int total) {
    double probability = (double) count / total;
    return count == 0 ? 0 : -probability * Math.log(probability) / Math.log(2);
  }

  static boolean isPlaceholder(String value) {
    // Measure only the tail, because a prefix such as sk_test_ is not random.
    String tail = value.length() > 16 ? value.substring(value.length() - 16) : value;
    return PLACEHOLDER.matcher(value).matches()
        || (tail.length() > 8 && entropy(tail) < 2.0)
        || containsSequence(value.toLowerCase(Locale.ROOT));
  }

  private static boolean containsSequence(String value) {
    return value.contains("1234567890123") || value.contains("abcdefghijklm");
  }
}
