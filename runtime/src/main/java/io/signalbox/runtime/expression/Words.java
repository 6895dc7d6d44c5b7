package io.signalbox.runtime.expression;

import io.signalbox.runtime.expression.Lexer.Unreadable;
import io.signalbox.runtime.expression.Token.Kind;
import java.util.List;

/** A cursor over the tokens of a jq expression. */
final class Words {
  private final String text;
  private final List<Token> tokens;
  private int at;

  Words(String text, List<Token> tokens) {
    this.text = text;
    this.tokens = tokens;
  }

  String text() {
    return text;
  }

  Token now() {
    return tokens.get(at);
  }

  Token ahead() {
    return tokens.get(Math.min(at + 1, tokens.size() - 1));
  }

  /** Returns the current token and advances to the next. */
  Token move() {
    Token token = now();
    if (token.kind() != Kind.END) {
      at++;
    }
    return token;
  }

  boolean take(String sign) {
    boolean is = now().is(sign);
    if (is) {
      move();
    }
    return is;
  }

  /** Consumes a prefix of an operator, such as {@code ?} of {@code ?//}, and leaves the rest. */
  void shorten(String beginning) {
    Token sign = move();
    if (!sign.text().equals(beginning)) {
      String rest = sign.text().substring(beginning.length());
      tokens.set(--at, new Token(Kind.SIGN, rest, sign.at() + beginning.length()));
    }
  }

  void need(String sign) {
    if (!take(sign)) {
      throw unexpected("'" + sign + "'");
    }
  }

  void end() {
    if (now().kind() != Kind.END) {
      throw unexpected("the end");
    }
  }

  /** Consumes a variable token and returns its name. */
  String variable() {
    if (now().kind() != Kind.VARIABLE) {
      throw unexpected("a variable");
    }
    return move().text();
  }

  String name(boolean keywords) {
    if (now().kind() != Kind.NAME || (!keywords && Parser.KEYWORDS.contains(now().text()))) {
      throw unexpected("a name");
    }
    return move().text();
  }

  int line() {
    return 1 + (int) text.substring(0, now().at()).chars().filter(c -> c == '\n').count();
  }

  Unreadable unexpected(String wanted) {
    return new Unreadable("found " + now().shown() + " where " + wanted + " should be", now().at());
  }
}
