package io.signalbox.analysis.script;

import io.signalbox.analysis.shell.syntax.ShellSyntaxException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the tokens of a JavaScript text. A token that it does not know matches nothing. */
final class ScriptCursor {
  /** JavaScript can end a statement at a line break after these, and with it a name's scope. */
  static final Set<String> LINE_SENSITIVE = Set.of("return", "await", "async", "let");

  private static final Pattern NAME = Pattern.compile("[A-Za-z_$][\\w$]*+");
  private static final Pattern NUMBER = Pattern.compile("\\d[\\d_]{0,15}+(?:\\.\\d{1,15}+)?+");
  private static final Pattern NUMBER_TAIL = Pattern.compile("[\\w$.]");

  /** The longest operator counts, so that {@code +=} and {@code --} are not taken for others. */
  private static final Pattern PUNCTUATOR =
      Pattern.compile(
          "=>|\\.\\.\\.|\\?\\.(?!\\d)|[=!]==?|\\+\\+|--|(?:&&|\\|\\||\\?\\?|[-+*<>])=?|[^\\w$]");

  private static final Pattern ESCAPE =
      Pattern.compile("x(\\p{XDigit}{2})|u(\\p{XDigit}{4})|u\\{(\\p{XDigit}{1,5})}");

  private final String text;
  private int position;

  ScriptCursor(String text) {
    this.text = text;
  }

  /** Returns the next name, number or punctuator, which is empty at the end. */
  String peek() {
    skipSpace();
    return match(NAME).or(() -> match(NUMBER)).or(() -> match(PUNCTUATOR)).orElse("");
  }

  String next() {
    String token = peek();
    position += token.length();
    // In JavaScript, the dot of "1." is part of the number, so the next name is no property.
    if (isNumber(token) && match(NUMBER_TAIL).isPresent()) {
      throw unknown("an unusual number");
    }
    if (LINE_SENSITIVE.contains(token)) {
      int end = position;
      skipSpace();
      if (text.substring(end, position).chars().anyMatch(it -> endsLine((char) it))) {
        throw unknown("a line break after " + token);
      }
    }
    return token;
  }

  boolean accept(String token) {
    return peek().equals(token) && next().equals(token);
  }

  void expect(String token) {
    if (!accept(token)) {
      throw unknown(peek());
    }
  }

  String name() {
    if (!isName(peek())) {
      throw unknown(peek());
    }
    return next();
  }

  static boolean isName(String token) {
    return NAME.matcher(token).matches();
  }

  static boolean isNumber(String token) {
    return NUMBER.matcher(token).matches();
  }

  /** Returns whether the text after the white space matches. */
  boolean isAt(Pattern pattern) {
    skipSpace();
    return match(pattern).isPresent();
  }

  /** A part of a string, and whether a substitution follows it. */
  record Piece(String value, boolean opensSubstitution) {}

  /** Reads up to the closing quote, or in a template up to the next substitution. */
  Piece piece(char quote, boolean isRaw) {
    StringBuilder value = new StringBuilder();
    while (position < text.length()) {
      char c = text.charAt(position++);
      if (c == quote) {
        return new Piece(value.toString(), false);
      } else if (quote == '`' && c == '$' && text.startsWith("{", position)) {
        position++;
        return new Piece(value.toString(), true);
      } else if (c == '\r'
          || text.startsWith("\\\r", position - 1)
          || (c == '\n' && quote != '`')) {
        // A template would turn a carriage return into a line feed.
        throw unknown("a line break in a string");
      } else if (c == '\\' && position < text.length()) {
        value.append(isRaw ? "\\" + text.charAt(position++) : escape());
      } else {
        value.append(c);
      }
    }
    throw unknown("");
  }

  private String escape() {
    Matcher code = ESCAPE.matcher(text).region(position, text.length());
    if (code.lookingAt()) {
      position = code.end();
      return Character.toString(Integer.parseInt(code.group().replaceAll("[xu{}]", ""), 16));
    }
    char c = text.charAt(position++);
    if (Character.isDigit(c) || c == 'x' || c == 'u') {
      throw unknown("\\" + c);
    }
    int known = "nrtbfv".indexOf(c);
    return endsLine(c) ? "" : String.valueOf(known < 0 ? c : "\n\r\t\b\f\u000b".charAt(known));
  }

  private void skipSpace() {
    while (position < text.length()) {
      if (" \t".indexOf(text.charAt(position)) >= 0 || endsLine(text.charAt(position))) {
        position++;
      } else if (text.startsWith("//", position)) {
        while (position < text.length() && !endsLine(text.charAt(position))) {
          position++;
        }
      } else if (text.startsWith("/*", position) && text.indexOf("*/", position + 2) >= 0) {
        position = text.indexOf("*/", position + 2) + 2;
      } else {
        return;
      }
    }
  }

  private static boolean endsLine(char c) {
    return c == '\n' || c == '\r' || c == 0x2028 || c == 0x2029;
  }

  private Optional<String> match(Pattern pattern) {
    Matcher found = pattern.matcher(text).region(position, text.length());
    return found.lookingAt() ? Optional.of(found.group()) : Optional.empty();
  }

  static ShellSyntaxException unknown(String token) {
    return new ShellSyntaxException(
        token.isEmpty()
            ? "The script ends too early."
            : "The script uses \"%.40s\", whose effect is not analyzed.".formatted(token));
  }
}
