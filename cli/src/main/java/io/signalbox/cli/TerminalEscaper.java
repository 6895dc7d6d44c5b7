package io.signalbox.cli;

import java.util.HexFormat;

/**
 * Replaces characters that a terminal would obey or hide with visible escapes. The escapes are
 * those of JSON, so a line of JSON keeps its values. Escaping a text twice changes nothing more.
 */
public final class TerminalEscaper {
  private static final int KEYCAP = 0x20e3;

  private TerminalEscaper() {}

  public static String escape(String text) {
    StringBuilder escaped = new StringBuilder(text.length());
    int[] characters = text.codePoints().toArray();
    int previous = ' ';
    for (int i = 0; i < characters.length; i++) {
      int character = characters[i];
      int next = i + 1 < characters.length ? characters[i + 1] : ' ';
      if (isPrintable(previous, character, next)) {
        escaped.appendCodePoint(character);
        previous = character;
      } else {
        appendEscape(escaped, character);
        previous = ' ';
      }
    }
    return escaped.toString();
  }

  private static boolean isPrintable(int previous, int character, int next) {
    // Persian, Indic scripts and emoji need joiners and variation selectors. After ASCII or in a
    // series, these characters only make different values look equal.
    if (isJoiner(character)) {
      return previous > 0x7f && !isJoiner(previous);
    }
    if (isVariationSelector(character)) {
      return (previous > 0x7f || next == KEYCAP)
          && !isJoiner(previous)
          && !isVariationSelector(previous);
    }
    return switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE ->
          false;
      case Character.FORMAT -> isVisibleFormatSign(character);
      default -> !isInvisibleFiller(character);
    };
  }

  private static boolean isJoiner(int character) {
    return character == 0x200c || character == 0x200d;
  }

  private static boolean isVariationSelector(int character) {
    return (character >= 0xfe00 && character <= 0xfe0f)
        || (character >= 0xe0100 && character <= 0xe01ef);
  }

  /** Arabic and Syriac have signs that Unicode classifies as format characters but displays. */
  private static boolean isVisibleFormatSign(int character) {
    return (character >= 0x600 && character <= 0x605) || character == 0x6dd || character == 0x70f;
  }

  /** The grapheme joiner and the Hangul fillers are not format characters but have no glyph. */
  private static boolean isInvisibleFiller(int character) {
    return switch (character) {
      case 0x34f, 0x115f, 0x1160, 0x3164, 0xffa0 -> true;
      default -> false;
    };
  }

  private static void appendEscape(StringBuilder escaped, int character) {
    switch (character) {
      case '\n' -> escaped.append("\\n");
      case '\r' -> escaped.append("\\r");
      case '\t' -> escaped.append("\\t");
      default -> {
        for (char unit : Character.toChars(character)) {
          escaped.append("\\u").append(HexFormat.of().toHexDigits(unit));
        }
      }
    }
  }
}
