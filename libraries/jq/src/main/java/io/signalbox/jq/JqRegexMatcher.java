package io.signalbox.jq;

import java.nio.charset.StandardCharsets;
import org.joni.Matcher;
import org.joni.Option;
import org.joni.Region;

/**
 * Iterates over the matches of a regular expression in a string. It searches in small chunks, so
 * that the time and step limits are checked often enough.
 */
final class JqRegexMatcher {
  private static final int MAX_TEXT_BYTES = 1 << 20;
  private static final int INLINE_CHUNK_BYTES = 512;
  private static final int DEDICATED_CHUNK_BYTES = 8;

  private final JqRegex pattern;
  private final JqBudget budget;
  private final byte[] text;
  private int position;
  private int countedBytes;
  private int countedCodePoints;

  JqRegexMatcher(JqRegex pattern, String text, JqBudget budget) {
    this.pattern = pattern;
    this.budget = budget;
    this.text = text.getBytes(StandardCharsets.UTF_8);
    if (this.text.length > MAX_TEXT_BYTES && pattern.hasRepetition()) {
      throw new JqBudget.LimitExceededException(
          "tries a regular expression on a text of more than " + JqBudget.size(MAX_TEXT_BYTES));
    }
    budget.chargeWork(text.length() >> 3);
  }

  /**
   * Returns the groups of the next match, where group 0 is the whole match, or null if there is
   * none.
   */
  @org.jspecify.annotations.Nullable
  Region next() {
    if (position > text.length) {
      return null;
    }
    budget.step();
    Region found = search();
    if (found == null) {
      position = text.length + 1;
    } else {
      int end = found.getEnd(0);
      position = end > found.getBeg(0) ? end : nextCharacter(end);
    }
    return found;
  }

  /** Returns the byte offset of the next character. */
  private int nextCharacter(int offset) {
    int next = offset + 1;
    while (next < text.length && (text[next] & 0xC0) == 0x80) {
      next++;
    }
    return next;
  }

  private @org.jspecify.annotations.Nullable Region search() {
    boolean dedicatedThread = budget.stackLimits().dedicatedThread();
    int chunkBytes =
        pattern.findLongest()
            ? text.length
            : dedicatedThread ? DEDICATED_CHUNK_BYTES : INLINE_CHUNK_BYTES;
    int from = position;
    while (true) {
      int to = nextCharacter(Math.min(from + chunkBytes, text.length) - 1);
      JqEvaluationThread.beforeMatch();
      Matcher matcher =
          dedicatedThread
              ? pattern.regex().matcher(text)
              : pattern.regex().matcher(text, 0, text.length, budget.remainingRegexNanos());
      int found;
      try {
        found = matcher.searchInterruptible(position, from, to, Option.NONE);
      } catch (InterruptedException e) {
        throw budget
            .stackLimits()
            .exceeded("it has a regular expression that takes too many steps");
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
  int codePointOffset(int offset) {
    if (offset < countedBytes) {
      countedBytes = 0;
      countedCodePoints = 0;
    }
    for (; countedBytes < offset; countedBytes++) {
      countedCodePoints += (text[countedBytes] & 0xC0) == 0x80 ? 0 : 1;
    }
    return countedCodePoints;
  }

  String text(int from, int to) {
    return new String(text, from, to - from, StandardCharsets.UTF_8);
  }

  int length() {
    return text.length;
  }
}
