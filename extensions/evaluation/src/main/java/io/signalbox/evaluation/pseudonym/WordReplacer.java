package io.signalbox.evaluation.pseudonym;

import java.nio.CharBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Replaces many values in one pass over a text. The longest value that starts at a place wins. */
final class WordReplacer {
  /** A sorted map needs far less memory than a trie for the values of a whole suite. */
  private final NavigableMap<CharSequence, Spellings> values = new TreeMap<>(CharSequence::compare);

  /** The values that are equal in lower case. */
  private static final class Spellings {
    final Map<String, String> exact = new HashMap<>(2);
    Optional<String> inAnyCase = Optional.empty();
  }

  /** Keeps the length, which {@link String#toLowerCase} does not. */
  private static String lower(String text) {
    char[] characters = text.toCharArray();
    for (int i = 0; i < characters.length; i++) {
      characters[i] = Character.toLowerCase(characters[i]);
    }
    return new String(characters);
  }

  void add(String value, String replacement, boolean ignoresCase) {
    Spellings node = values.computeIfAbsent(lower(value), _ -> new Spellings());
    node.exact.putIfAbsent(value, replacement);
    if (ignoresCase && node.inAnyCase.isEmpty()) {
      node.inAnyCase = Optional.of(replacement);
    }
  }

  /** Replaces the values that are not part of a longer word or number. */
  String replaceIn(String text) {
    StringBuilder out = new StringBuilder();
    String lower = lower(text);
    int copied = 0;
    int start = 0;
    while (start < text.length()) {
      int end = start;
      String replacement = "";
      int limit = isBoundary(text, start) || followsEscape(text, start) ? text.length() : start;
      while (limit > start && end == start) {
        CharSequence rest = CharBuffer.wrap(lower, start, limit);
        Map.Entry<CharSequence, Spellings> nearest = values.floorEntry(rest);
        if (nearest == null) {
          break;
        }
        // No value that begins here is longer than what the nearest one has in common with the
        // text.
        limit = start + commonLength(nearest.getKey(), rest);
        if (limit - start == nearest.getKey().length()) {
          Spellings found = nearest.getValue();
          replacement =
              found.exact.getOrDefault(text.substring(start, limit), found.inAnyCase.orElse(""));
          if (!replacement.isEmpty() && isBoundary(text, limit)) {
            end = limit;
          }
          limit--;
        }
      }
      if (end > start) {
        out.append(text, copied, start).append(replacement);
        copied = end;
      }
      start = Math.max(end, start + 1);
    }
    return copied == 0 ? text : out.append(text, copied, text.length()).toString();
  }

  private static int commonLength(CharSequence one, CharSequence other) {
    int length = 0;
    while (length < Math.min(one.length(), other.length())
        && one.charAt(length) == other.charAt(length)) {
      length++;
    }
    return length;
  }

  private static boolean isBoundary(String text, int at) {
    return at == 0
        || at == text.length()
        || !isWord(text.charAt(at - 1))
        || !isWord(text.charAt(at));
  }

  /** Scripts without spaces have no boundaries between words. */
  private static boolean isWord(char character) {
    return character < 0x0e00 && Character.isLetterOrDigit(character);
  }

  /** Finds a value after a line break in quoted text, or after an encoded character in a URL. */
  private static boolean followsEscape(String text, int at) {
    return (at >= 2 && text.charAt(at - 2) == '\\') || (at >= 3 && text.charAt(at - 3) == '%');
  }
}
