package io.signalbox.jq;

import java.util.List;

/**
 * A token of a jq expression.
 *
 * @param text the name, number or operator; empty for a string
 * @param parts the parts of a string, each literal text or the tokens of an embedded expression
 * @param position the start position
 */
record JqToken(Kind kind, String text, List<StringPart> parts, int position) {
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
  sealed interface StringPart {
    record Plain(String text) implements StringPart {}

    record Interpolation(List<JqToken> tokens) implements StringPart {}
  }

  JqToken(Kind kind, String text, int position) {
    this(kind, text, List.of(), position);
  }

  boolean is(String symbol) {
    return (kind == Kind.SIGN || kind == Kind.NAME) && text.equals(symbol);
  }

  /** Describes the token for an error message. */
  String describe() {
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
