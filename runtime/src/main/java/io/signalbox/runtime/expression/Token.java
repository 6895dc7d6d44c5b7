package io.signalbox.runtime.expression;

import java.util.List;

/**
 * A token of a jq expression.
 *
 * @param text the name, number or operator; empty for a string
 * @param parts the parts of a string, each literal text or the tokens of an embedded expression
 * @param at the start position
 */
record Token(Kind kind, String text, List<Piece> parts, int at) {
  enum Kind {
    /** A name or a keyword. */
    NAME,
    /** {@code .name} */
    FIELD,
    /** {@code $name} */
    VARIABLE,
    /** {@code @name} */
    FORMAT,
    NUMBER,
    TEXT,
    SIGN,
    END
  }

  /** A part of a string literal. */
  sealed interface Piece {
    record Plain(String text) implements Piece {}

    record Inner(List<Token> tokens) implements Piece {}
  }

  Token(Kind kind, String text, int at) {
    this(kind, text, List.of(), at);
  }

  boolean is(String sign) {
    return (kind == Kind.SIGN || kind == Kind.NAME) && text.equals(sign);
  }

  /** Describes the token for an error message. */
  String shown() {
    return switch (kind) {
      case END -> "the end";
      case TEXT -> "a string";
      case VARIABLE -> "$" + text;
      case FORMAT -> "@" + text;
      case FIELD -> "." + text;
      case NAME, NUMBER, SIGN -> "'" + text + "'";
    };
  }
}
