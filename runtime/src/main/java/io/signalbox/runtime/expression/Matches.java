package io.signalbox.runtime.expression;

import java.nio.charset.StandardCharsets;
import org.joni.Matcher;
import org.joni.Option;
import org.joni.Region;

/**
 * Iterates over the matches of a regular expression in a string. It searches in small chunks, so
 * that the time and step limits are checked often enough.
 */
final class Matches {
  private static final int LONGEST = 1 << 20;
  private static final int HERE = 512;
  private static final int APART = 8;

  private final Regexes pattern;
  private final Budget budget;
  private final byte[] text;
  private int at;
  private int counted;
  private int codes;

  Matches(Regexes pattern, String text, Budget budget) {
    this.pattern = pattern;
    this.budget = budget;
    this.text = text.getBytes(StandardCharsets.UTF_8);
    if (this.text.length > LONGEST && pattern.repeats()) {
      throw new Budget.Exceeded(
          "tries a regular expression on a text of more than " + Budget.size(LONGEST));
    }
    budget.look(text.length() >> 3);
  }

  /**
   * Returns the groups of the next match, where group 0 is the whole match, or null if there is
   * none.
   */
  @org.jspecify.annotations.Nullable
  Region next() {
    if (at > text.length) {
      return null;
    }
    budget.step();
    Region found = search();
    if (found == null) {
      at = text.length + 1;
    } else {
      int end = found.getEnd(0);
      at = end > found.getBeg(0) ? end : after(end);
    }
    return found;
  }

  /** Returns the byte offset of the next character. */
  private int after(int place) {
    int next = place + 1;
    while (next < text.length && (text[next] & 0xC0) == 0x80) {
      next++;
    }
    return next;
  }

  private @org.jspecify.annotations.Nullable Region search() {
    boolean apart = budget.room().last();
    int piece = pattern.longest() ? text.length : apart ? APART : HERE;
    int from = at;
    while (true) {
      int to = after(Math.min(from + piece, text.length) - 1);
      Apart.matching();
      Matcher matcher =
          apart
              ? pattern.regex().matcher(text)
              : pattern.regex().matcher(text, 0, text.length, budget.patience());
      int found;
      try {
        found = matcher.searchInterruptible(at, from, to, Option.NONE);
      } catch (InterruptedException e) {
        throw budget.room().tooSmall("has a regular expression that takes too many steps");
      }
      if (found >= 0) {
        Region region = matcher.getEagerRegion();
        return region;
      }
      if (to >= text.length) {
        return null;
      }
      from = to;
    }
  }

  /**
   * Returns the number of code points before a byte offset. Counting restarts if the offsets are
   * not ascending.
   */
  int codes(int place) {
    if (place < counted) {
      counted = 0;
      codes = 0;
    }
    for (; counted < place; counted++) {
      codes += (text[counted] & 0xC0) == 0x80 ? 0 : 1;
    }
    return codes;
  }

  String text(int from, int to) {
    return new String(text, from, to - from, StandardCharsets.UTF_8);
  }

  int length() {
    return text.length;
  }
}
