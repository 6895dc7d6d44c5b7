package io.signalbox.runtime.activity;

import java.text.Normalizer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Finds a passage in a text, whatever their JSON escapes at any depth, their case, white space,
 * invisible characters and Unicode normalization.
 */
final class PassageMatcher {
  /** A shorter passage would match nearly everything. */
  static final int MIN_LENGTH = 8;

  private static final int CONTEXT_LENGTH = 80;
  private static final int MAX_EXCERPT_LENGTH = 500;
  private static final int TAG_OFFSET = 0xe0000;

  private final List<String> needles;

  /** Creates a matcher for texts that contain all of these passages. */
  PassageMatcher(List<String> passages) {
    this.needles = passages.stream().map(PassageMatcher::normalize).toList();
  }

  /** Returns the form in which texts are compared. */
  static String normalize(String text) {
    StringBuilder folded = new StringBuilder(text.length());
    fold(unescape(text), folded, Integer.MAX_VALUE);
    return folded.toString();
  }

  /** Returns the first passage with some text around it, if the text matches. */
  Optional<String> find(String text) {
    String folded = normalize(text);
    if (!needles.stream().allMatch(folded::contains)) {
      return Optional.empty();
    }
    String plain = unescape(text);
    int index = folded.indexOf(needles.getFirst());
    int start = Math.max(0, fold(plain, new StringBuilder(), index) - CONTEXT_LENGTH);
    int end = fold(plain, new StringBuilder(), index + needles.getFirst().length());
    return Optional.of(
        Excerpts.of(plain, start, Math.min(end + CONTEXT_LENGTH, start + MAX_EXCERPT_LENGTH)));
  }

  /** Any number of backslashes counts as one, because JSON inside JSON doubles them. */
  private static String unescape(String text) {
    if (text.indexOf('\\') < 0) {
      return text;
    }
    StringBuilder plain = new StringBuilder(text.length());
    boolean escaped = false;
    int next = 0;
    while (next < text.length()) {
      char character = text.charAt(next++);
      if (character == '\\') {
        escaped = true;
        continue;
      }
      if (escaped && character == 'u' && hasFourHexDigits(text, next)) {
        plain.append((char) HexFormat.fromHexDigits(text, next, next + 4));
        next += 4;
      } else {
        plain.append(escaped && "nrtbfNRTBF".indexOf(character) >= 0 ? ' ' : character);
      }
      escaped = false;
    }
    return plain.toString();
  }

  private static boolean hasFourHexDigits(String text, int from) {
    return from + 4 <= text.length()
        && IntStream.range(from, from + 4).allMatch(i -> HexFormat.isHexDigit(text.charAt(i)));
  }

  /** Folds the text until the result has this length, and returns how much of it was read. */
  private static int fold(String text, StringBuilder into, int length) {
    int next = 0;
    while (next < text.length() && into.length() < length) {
      int character = text.codePointAt(next);
      next += Character.charCount(character);
      if (character < 0x80) {
        appendAscii(character, into);
      } else if (character >= TAG_OFFSET && character < TAG_OFFSET + 0x80) {
        // Tag characters are invisible copies of ASCII, which models read like ASCII.
        appendAscii(character - TAG_OFFSET, into);
      } else {
        Normalizer.normalize(Character.toString(character), Normalizer.Form.NFKD)
            .codePoints()
            .filter(PassageMatcher::isVisible)
            .forEach(it -> into.appendCodePoint(Character.toLowerCase(Character.toUpperCase(it))));
      }
    }
    return next;
  }

  private static void appendAscii(int character, StringBuilder into) {
    if (character > ' ' && character < 0x7f && character != '\\') {
      into.append(Character.toLowerCase((char) character));
    }
  }

  private static boolean isVisible(int character) {
    int type = Character.getType(character);
    return !Character.isSpaceChar(character)
        && type != Character.FORMAT
        && type != Character.CONTROL;
  }
}
