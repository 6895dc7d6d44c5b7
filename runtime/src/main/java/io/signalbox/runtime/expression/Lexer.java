package io.signalbox.runtime.expression;

import io.signalbox.runtime.expression.Token.Kind;
import io.signalbox.runtime.expression.Token.Piece;
import java.util.ArrayList;
import java.util.List;

/** Splits the text of a jq expression into tokens. */
final class Lexer {
  private static final int DEEPEST = 100;

  private static final List<String> SIGNS =
      List.of(
          "?//=", "?//", "//=", "|=", "+=", "-=", "*=", "/=", "%=", "==", "!=", "<=", ">=", "//",
          "..", "::");

  private final String text;
  private int at;

  private Lexer(String text) {
    this.text = text;
  }

  /** Returns all tokens of the text. The last one is {@code END}. */
  static List<Token> read(String text) {
    Lexer lexer = new Lexer(text);
    List<Token> tokens = lexer.until(false, 0);
    tokens.add(new Token(Kind.END, "", text.length()));
    return tokens;
  }

  /**
   * Reads tokens up to the end of the text, or to the parenthesis that closes a string
   * interpolation.
   */
  private List<Token> until(boolean bracket, int depth) {
    if (depth > DEEPEST) {
      throw new Unreadable("is nested deeper than " + DEEPEST + " brackets", at);
    }
    List<Token> tokens = new ArrayList<>();
    int open = 0;
    while (true) {
      skip();
      if (at >= text.length()) {
        if (bracket) {
          throw new Unreadable("a string interpolation is not closed", at);
        }
        return tokens;
      }
      char c = text.charAt(at);
      if (c == '(') {
        open++;
      } else if (c == ')' && --open < 0 && bracket) {
        at++;
        return tokens;
      }
      tokens.add(next(c, depth));
    }
  }

  private void skip() {
    while (at < text.length()) {
      char c = text.charAt(at);
      if (c == '#') {
        comment();
      } else if (Character.isWhitespace(c) || c == '\uFEFF') {
        at++;
      } else {
        return;
      }
    }
  }

  /** As in Tcl, a backslash at the end of the line continues the comment on the next line. */
  private void comment() {
    int backslashes = 0;
    while (at < text.length()) {
      char c = text.charAt(at++);
      if (c == '\n' && backslashes % 2 == 0) {
        return;
      }
      if (c != '\r') {
        backslashes = c == '\\' ? backslashes + 1 : 0;
      }
    }
  }

  private Token next(char c, int depth) {
    int start = at;
    if (c == '"') {
      return text(depth);
    }
    if (isDigit(c) || (c == '.' && isDigit(peek(1)))) {
      return number();
    }
    if (isLetter(c)) {
      return new Token(Kind.NAME, name(), start);
    }
    if ((c == '.' || c == '$' || c == '@') && isLetter(peek(1))) {
      at++;
      Kind kind = c == '.' ? Kind.FIELD : c == '$' ? Kind.VARIABLE : Kind.FORMAT;
      return new Token(kind, kind == Kind.FIELD ? word() : name(), start);
    }
    for (String sign : SIGNS) {
      if (text.startsWith(sign, at)) {
        at += sign.length();
        return new Token(Kind.SIGN, sign, start);
      }
    }
    if (".[]{}()|,:;=<>+-*/%?".indexOf(c) < 0) {
      throw new Unreadable("'" + text.substring(at, text.offsetByCodePoints(at, 1)) + "'", at);
    }
    at++;
    return new Token(Kind.SIGN, String.valueOf(c), start);
  }

  private char peek(int ahead) {
    return at + ahead < text.length() ? text.charAt(at + ahead) : '\0';
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isLetter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
  }

  private String word() {
    int start = at;
    while (isLetter(peek(0)) || isDigit(peek(0))) {
      at++;
    }
    return text.substring(start, at);
  }

  private String name() {
    int start = at;
    word();
    while (peek(0) == ':' && peek(1) == ':' && isLetter(peek(2))) {
      at += 2;
      word();
    }
    return text.substring(start, at);
  }

  private Token number() {
    int start = at;
    digits();
    if (peek(0) == '.') {
      at++;
      digits();
    }
    if (peek(0) == 'e' || peek(0) == 'E') {
      int sign = peek(1) == '+' || peek(1) == '-' ? 1 : 0;
      if (isDigit(peek(1 + sign))) {
        at += 1 + sign;
        digits();
      }
    }
    return new Token(Kind.NUMBER, text.substring(start, at), start);
  }

  private void digits() {
    while (isDigit(peek(0))) {
      at++;
    }
  }

  private Token text(int depth) {
    int start = at++;
    List<Piece> parts = new ArrayList<>();
    StringBuilder plain = new StringBuilder();
    while (true) {
      if (at >= text.length()) {
        throw new Unreadable("a string is not closed", start);
      }
      char c = text.charAt(at++);
      if (c == '"') {
        break;
      }
      if (c != '\\') {
        plain.append(c);
      } else if (peek(0) == '(') {
        at++;
        parts.add(new Piece.Plain(plain.toString()));
        plain.setLength(0);
        int from = at;
        List<Token> inner = until(true, depth + 1);
        inner.add(new Token(Kind.END, "", inner.isEmpty() ? from : at - 1));
        parts.add(new Piece.Inner(inner));
      } else {
        escape(plain);
      }
    }
    parts.add(new Piece.Plain(plain.toString()));
    return new Token(Kind.TEXT, "", parts, start);
  }

  private void escape(StringBuilder plain) {
    char c = peek(0);
    at++;
    switch (c) {
      case '"', '\\', '/' -> plain.append(c);
      case 'b' -> plain.append('\b');
      case 'f' -> plain.append('\f');
      case 'n' -> plain.append('\n');
      case 'r' -> plain.append('\r');
      case 't' -> plain.append('\t');
      case 'u' -> plain.append(unicode());
      default -> throw new Unreadable("an invalid escape in a string", at - 2);
    }
  }

  /** An unpaired surrogate becomes the replacement character. */
  private String unicode() {
    char first = four();
    if (Character.isHighSurrogate(first) && peek(0) == '\\' && peek(1) == 'u') {
      int before = at;
      at += 2;
      char second = four();
      if (Character.isLowSurrogate(second)) {
        return String.valueOf(new char[] {first, second});
      }
      at = before;
    }
    return Character.isSurrogate(first) ? "\uFFFD" : String.valueOf(first);
  }

  private char four() {
    int value = 0;
    for (int i = 0; i < 4; i++) {
      int digit = Character.digit(peek(0), 16);
      if (digit < 0) {
        throw new Unreadable("an invalid escape in a string", at);
      }
      value = value * 16 + digit;
      at++;
    }
    return (char) value;
  }

  /** Thrown for a syntax error, with its position. */
  static final class Unreadable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int at;

    Unreadable(String what, int at) {
      super(what, null, false, false);
      this.at = at;
    }

    /** Returns the position as a line and column. */
    String place(String text) {
      int end = Math.min(at, text.length());
      int line = 1 + (int) text.substring(0, end).chars().filter(c -> c == '\n').count();
      int column = end - text.lastIndexOf('\n', end - 1);
      return "line " + line + ", column " + column;
    }
  }
}
