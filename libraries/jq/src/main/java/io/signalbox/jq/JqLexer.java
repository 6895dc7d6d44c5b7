package io.signalbox.jq;

import io.signalbox.jq.JqToken.Kind;
import io.signalbox.jq.JqToken.StringPart;
import java.util.ArrayList;
import java.util.List;

/** Splits the text of a jq expression into tokens. */
final class JqLexer {
  private static final int MAX_DEPTH = 100;

  private static final List<String> OPERATORS =
      List.of(
          "?//=", "?//", "//=", "|=", "+=", "-=", "*=", "/=", "%=", "==", "!=", "<=", ">=", "//",
          "..", "::");

  private final String text;
  private int position;

  private JqLexer(String text) {
    this.text = text;
  }

  /** Returns all tokens of the text. The last one is {@code END}. */
  static List<JqToken> tokenize(String text) {
    JqLexer lexer = new JqLexer(text);
    List<JqToken> tokens = lexer.readTokens(false, 0);
    tokens.add(new JqToken(Kind.END, "", text.length()));
    return tokens;
  }

  /**
   * Reads tokens up to the end of the text, or to the parenthesis that closes a string
   * interpolation.
   */
  private List<JqToken> readTokens(boolean inInterpolation, int depth) {
    if (depth > MAX_DEPTH) {
      throw new SyntaxException("it is nested deeper than " + MAX_DEPTH + " brackets", position);
    }
    List<JqToken> tokens = new ArrayList<>();
    int openParentheses = 0;
    while (true) {
      skipWhitespace();
      if (position >= text.length()) {
        if (inInterpolation) {
          throw new SyntaxException("a string interpolation is not closed", position);
        }
        return tokens;
      }
      char c = text.charAt(position);
      if (c == '(') {
        openParentheses++;
      } else if (c == ')' && --openParentheses < 0 && inInterpolation) {
        position++;
        return tokens;
      }
      tokens.add(nextToken(c, depth));
    }
  }

  private void skipWhitespace() {
    while (position < text.length()) {
      char c = text.charAt(position);
      if (c == '#') {
        skipComment();
      } else if (Character.isWhitespace(c) || c == '\uFEFF') {
        position++;
      } else {
        return;
      }
    }
  }

  /** As in Tcl, a backslash at the end of the line continues the comment on the next line. */
  private void skipComment() {
    int backslashes = 0;
    while (position < text.length()) {
      char c = text.charAt(position++);
      if (c == '\n' && backslashes % 2 == 0) {
        return;
      }
      if (c != '\r') {
        backslashes = c == '\\' ? backslashes + 1 : 0;
      }
    }
  }

  private JqToken nextToken(char c, int depth) {
    int start = position;
    if (c == '"') {
      return readString(depth);
    }
    if (isDigit(c) || (c == '.' && isDigit(peek(1)))) {
      return readNumber();
    }
    if (isLetter(c)) {
      return new JqToken(Kind.NAME, readQualifiedName(), start);
    }
    if ((c == '.' || c == '$' || c == '@') && isLetter(peek(1))) {
      position++;
      Kind kind = c == '.' ? Kind.FIELD : c == '$' ? Kind.VARIABLE : Kind.FORMAT;
      return new JqToken(kind, kind == Kind.FIELD ? readIdentifier() : readQualifiedName(), start);
    }
    for (String sign : OPERATORS) {
      if (text.startsWith(sign, position)) {
        position += sign.length();
        return new JqToken(Kind.SIGN, sign, start);
      }
    }
    if (".[]{}()|,:;=<>+-*/%?".indexOf(c) < 0) {
      throw new SyntaxException(
          "'" + text.substring(position, text.offsetByCodePoints(position, 1)) + "'", position);
    }
    position++;
    return new JqToken(Kind.SIGN, String.valueOf(c), start);
  }

  private char peek(int ahead) {
    return position + ahead < text.length() ? text.charAt(position + ahead) : '\0';
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isLetter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
  }

  private String readIdentifier() {
    int start = position;
    while (isLetter(peek(0)) || isDigit(peek(0))) {
      position++;
    }
    return text.substring(start, position);
  }

  private String readQualifiedName() {
    int start = position;
    readIdentifier();
    while (peek(0) == ':' && peek(1) == ':' && isLetter(peek(2))) {
      position += 2;
      readIdentifier();
    }
    return text.substring(start, position);
  }

  private JqToken readNumber() {
    int start = position;
    skipDigits();
    if (peek(0) == '.') {
      position++;
      skipDigits();
    }
    if (peek(0) == 'e' || peek(0) == 'E') {
      int sign = peek(1) == '+' || peek(1) == '-' ? 1 : 0;
      if (isDigit(peek(1 + sign))) {
        position += 1 + sign;
        skipDigits();
      }
    }
    return new JqToken(Kind.NUMBER, text.substring(start, position), start);
  }

  private void skipDigits() {
    while (isDigit(peek(0))) {
      position++;
    }
  }

  private JqToken readString(int depth) {
    int start = position++;
    List<StringPart> parts = new ArrayList<>();
    StringBuilder literal = new StringBuilder();
    while (true) {
      if (position >= text.length()) {
        throw new SyntaxException("a string is not closed", start);
      }
      char c = text.charAt(position++);
      if (c == '"') {
        break;
      }
      if (c != '\\') {
        literal.append(c);
      } else if (peek(0) == '(') {
        position++;
        parts.add(new StringPart.Plain(literal.toString()));
        literal.setLength(0);
        int from = position;
        List<JqToken> inner = readTokens(true, depth + 1);
        inner.add(new JqToken(Kind.END, "", inner.isEmpty() ? from : position - 1));
        parts.add(new StringPart.Interpolation(inner));
      } else {
        readEscape(literal);
      }
    }
    parts.add(new StringPart.Plain(literal.toString()));
    return new JqToken(Kind.TEXT, "", parts, start);
  }

  private void readEscape(StringBuilder literal) {
    char c = peek(0);
    position++;
    switch (c) {
      case '"', '\\', '/' -> literal.append(c);
      case 'b' -> literal.append('\b');
      case 'f' -> literal.append('\f');
      case 'n' -> literal.append('\n');
      case 'r' -> literal.append('\r');
      case 't' -> literal.append('\t');
      case 'u' -> literal.append(readUnicodeEscape());
      default -> throw new SyntaxException("an invalid escape in a string", position - 2);
    }
  }

  /** An unpaired surrogate becomes the replacement character. */
  private String readUnicodeEscape() {
    char first = readHexUnit();
    if (Character.isHighSurrogate(first) && peek(0) == '\\' && peek(1) == 'u') {
      int before = position;
      position += 2;
      char second = readHexUnit();
      if (Character.isLowSurrogate(second)) {
        return String.valueOf(new char[] {first, second});
      }
      position = before;
    }
    return Character.isSurrogate(first) ? "\uFFFD" : String.valueOf(first);
  }

  private char readHexUnit() {
    int value = 0;
    for (int i = 0; i < 4; i++) {
      int digit = Character.digit(peek(0), 16);
      if (digit < 0) {
        throw new SyntaxException("an invalid escape in a string", position);
      }
      value = value * 16 + digit;
      position++;
    }
    return (char) value;
  }

  /** Thrown for a syntax error, with its position. */
  static final class SyntaxException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int position;

    SyntaxException(String message, int position) {
      super(message, null, false, false);
      this.position = position;
    }

    /** Returns the position as a line and column. */
    String describePosition(String text) {
      int end = Math.min(position, text.length());
      int line = 1 + (int) text.substring(0, end).chars().filter(c -> c == '\n').count();
      int column = end - text.lastIndexOf('\n', end - 1);
      return "line " + line + ", column " + column;
    }
  }
}
