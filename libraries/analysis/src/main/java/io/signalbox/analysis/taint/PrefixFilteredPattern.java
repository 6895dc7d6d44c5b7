package io.signalbox.analysis.taint;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A pattern with many alternatives that is tried only where the next few characters can begin a
 * match. It learns those beginnings from the pattern itself, so it finds exactly what {@link
 * Matcher#find} finds. The pattern must not match an empty text. What it requires of the preceding
 * characters must hold at the start of a text, as {@code \b} before a letter does. Thread-safe,
 * because a race only repeats a step.
 */
final class PrefixFilteredPattern {
  private static final int PREFIX_LENGTH = 4;
  private static final int ASCII = 128;
  private static final Prefix IMPOSSIBLE = new Prefix();

  /** A possible beginning of a match, with the continuations that have been examined. */
  private static final class Prefix {
    final @Nullable Prefix[] next = new Prefix[ASCII];
  }

  private final Pattern pattern;
  private final Prefix root = new Prefix();

  PrefixFilteredPattern(String regex) {
    this.pattern = Pattern.compile(regex);
  }

  boolean isFoundIn(String text) {
    // The matcher of a large pattern is large too, and most short texts need none.
    for (int start = 0; start < text.length(); start++) {
      if (mayBeginAt(text, start)) {
        return find(pattern.matcher(text).useTransparentBounds(true), text, start);
      }
    }
    return false;
  }

  /** Replaces each match with a literal text. */
  String replaceAll(String text, String replacement) {
    Matcher matcher = pattern.matcher(text).useTransparentBounds(true);
    StringBuilder result = new StringBuilder();
    int copied = 0;
    while (find(matcher, text, copied)) {
      result.append(text, copied, matcher.start()).append(replacement);
      copied = matcher.end();
    }
    return copied == 0 ? text : result.append(text, copied, text.length()).toString();
  }

  private boolean find(Matcher matcher, String text, int from) {
    for (int start = from; start < text.length(); start++) {
      if (mayBeginAt(text, start) && matcher.region(start, text.length()).lookingAt()) {
        return true;
      }
    }
    return false;
  }

  @SuppressWarnings("JdkObsolete") // Only hitEnd tells whether more text could complete a match.
  private boolean mayBeginAt(String text, int start) {
    Prefix prefix = root;
    int end = Math.min(text.length(), start + PREFIX_LENGTH);
    for (int i = start; i < end && prefix != IMPOSSIBLE && text.charAt(i) < ASCII; i++) {
      Prefix next = prefix.next[text.charAt(i)];
      if (next == null) {
        Matcher attempt = pattern.matcher(text.substring(start, i + 1));
        next = attempt.lookingAt() || attempt.hitEnd() ? new Prefix() : IMPOSSIBLE;
        prefix.next[text.charAt(i)] = next;
      }
      prefix = next;
    }
    return prefix != IMPOSSIBLE;
  }
}
