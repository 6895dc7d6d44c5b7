package io.signalbox.agents.guard.sensitive;

import java.util.regex.Pattern;

/**
 * Searches the text around a candidate for keywords. An ambiguous format counts only next to a
 * keyword that identifies it.
 */
final class Context {
  private static final int BEFORE = 48;
  private static final int AFTER = 24;

  private Context() {}

  /** Returns whether a keyword occurs shortly before or just after the span. */
  static boolean near(String text, int start, int end, Pattern words) {
    return words.matcher(text.substring(Math.max(0, start - BEFORE), start)).find()
        || words.matcher(text.substring(end, Math.min(text.length(), end + AFTER))).find();
  }

  static boolean before(String text, int start, int reach, Pattern words) {
    return words.matcher(text.substring(Math.max(0, start - reach), start)).find();
  }

  static Pattern words(String alternatives) {
    return Pattern.compile(
        "(?<![\\p{L}\\p{N}])(?:" + alternatives + ")(?![\\p{L}])",
        Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
  }
}
