package io.signalbox.agents.guardrail.export;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Replaces many values in one pass over a text. The longest value that starts at a place wins. */
final class WordReplacer {
  private final Node root = new Node();

  /** The values that begin with the same characters, in lower case. */
  private static final class Node {
    final Map<Character, Node> next = new HashMap<>();
    final Map<String, String> exact = new HashMap<>();
    Optional<String> inAnyCase = Optional.empty();
  }

  void add(String value, String replacement, boolean ignoresCase) {
    Node node = root;
    for (int i = 0; i < value.length(); i++) {
      node = node.next.computeIfAbsent(Character.toLowerCase(value.charAt(i)), _ -> new Node());
    }
    node.exact.putIfAbsent(value, replacement);
    if (ignoresCase && node.inAnyCase.isEmpty()) {
      node.inAnyCase = Optional.of(replacement);
    }
  }

  /** Replaces the values that are not part of a longer word or number. */
  String replaceIn(String text) {
    StringBuilder out = new StringBuilder();
    int copied = 0;
    int start = 0;
    while (start < text.length()) {
      int end = start;
      String replacement = "";
      Node node = isBoundary(text, start) || followsEscape(text, start) ? root : null;
      for (int i = start; node != null && i < text.length(); i++) {
        node = node.next.get(Character.toLowerCase(text.charAt(i)));
        if (node != null && !node.exact.isEmpty() && isBoundary(text, i + 1)) {
          String found =
              node.exact.getOrDefault(text.substring(start, i + 1), node.inAnyCase.orElse(""));
          if (!found.isEmpty()) {
            replacement = found;
            end = i + 1;
          }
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
