package io.signalbox.analysis.shell.syntax;

import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** A position in a script, and the depth of the constructs that are open there. */
final class ShellCursor {
  static final char END = '\0';
  private static final int MAX_DEPTH = 48;

  private final String text;
  private int position;
  private int depth;

  ShellCursor(String text, int depth) {
    this.text = text;
    this.depth = depth;
  }

  /** Returns a cursor for text that is embedded at this position. */
  ShellCursor embedded(String inner) {
    return new ShellCursor(inner, depth);
  }

  static boolean endsWord(char c) {
    return c == END || " \t\n;&|<>()".indexOf(c) >= 0;
  }

  int position() {
    return position;
  }

  String textSince(int start) {
    return text.substring(start, position);
  }

  boolean atEnd() {
    return position >= text.length();
  }

  char peek() {
    return peek(0);
  }

  char peek(int ahead) {
    return position + ahead < text.length() ? text.charAt(position + ahead) : END;
  }

  char next() {
    if (atEnd()) {
      throw error("the rest of the command");
    }
    return text.charAt(position++);
  }

  boolean sees(String token) {
    return text.startsWith(token, position);
  }

  boolean seesKeyword(String keyword) {
    return sees(keyword) && endsWord(peek(keyword.length()));
  }

  boolean take(String token) {
    boolean found = sees(token);
    position += found ? token.length() : 0;
    return found;
  }

  boolean takeKeyword(String keyword) {
    return seesKeyword(keyword) && take(keyword);
  }

  String takeWhile(IntPredicate test) {
    int start = position;
    while (!atEnd() && test.test(peek())) {
      position++;
    }
    return text.substring(start, position);
  }

  void expect(String token) {
    if (!take(token)) {
      throw error("\"" + token + "\"");
    }
  }

  /** Skips blanks, continued lines and a comment, but not the end of the line. */
  void skipBlanks() {
    do {
      takeWhile(c -> c == ' ' || c == '\t');
    } while (take("\\\n"));
    if (peek() == '#') {
      takeWhile(c -> c != '\n');
    }
  }

  <T> T nested(Supplier<T> parser) {
    if (++depth > MAX_DEPTH) {
      throw new ShellSyntaxException("The command has more than " + MAX_DEPTH + " levels.");
    }
    T result = parser.get();
    depth--;
    return result;
  }

  ShellSyntaxException error(String expected) {
    return new ShellSyntaxException(
        "The command cannot be parsed: expected " + expected + " at character " + position + ".");
  }
}
