package io.signalbox.jq;

import io.signalbox.jq.JqLexer.SyntaxException;
import io.signalbox.jq.JqToken.Kind;
import java.util.List;

/** A cursor over the tokens of a jq expression. */
final class JqTokenStream {
  private final String text;
  private final List<JqToken> tokens;
  private int position;

  JqTokenStream(String text, List<JqToken> tokens) {
    this.text = text;
    this.tokens = tokens;
  }

  String text() {
    return text;
  }

  JqToken current() {
    return tokens.get(position);
  }

  JqToken peek() {
    return tokens.get(Math.min(position + 1, tokens.size() - 1));
  }

  /** Returns the current token and advances to the next. */
  JqToken advance() {
    JqToken token = current();
    if (token.kind() != Kind.END) {
      position++;
    }
    return token;
  }

  boolean accept(String symbol) {
    boolean matches = current().is(symbol);
    if (matches) {
      advance();
    }
    return matches;
  }

  /** Consumes a prefix of an operator, such as {@code ?} of {@code ?//}, and leaves the rest. */
  void consumePrefix(String prefix) {
    JqToken symbol = advance();
    if (!symbol.text().equals(prefix)) {
      String rest = symbol.text().substring(prefix.length());
      tokens.set(--position, new JqToken(Kind.SIGN, rest, symbol.position() + prefix.length()));
    }
  }

  void expect(String symbol) {
    if (!accept(symbol)) {
      throw unexpected("'" + symbol + "'");
    }
  }

  void expectEnd() {
    if (current().kind() != Kind.END) {
      throw unexpected("the end");
    }
  }

  /** Consumes a variable token and returns its name. */
  String expectVariable() {
    if (current().kind() != Kind.VARIABLE) {
      throw unexpected("a variable");
    }
    return advance().text();
  }

  String expectName(boolean allowKeywords) {
    if (current().kind() != Kind.NAME
        || (!allowKeywords && JqParser.KEYWORDS.contains(current().text()))) {
      throw unexpected("a name");
    }
    return advance().text();
  }

  int line() {
    return 1 + (int) text.substring(0, current().position()).chars().filter(c -> c == '\n').count();
  }

  SyntaxException unexpected(String expected) {
    return new SyntaxException(
        "found " + current().describe() + " where " + expected + " should be",
        current().position());
  }
}
