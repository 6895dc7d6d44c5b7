package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** The syntax tree of a jq expression. */
sealed interface Ast {
  record Here() implements Ast {}

  record Literal(JsonNode value) implements Ast {}

  /** An interpolated string. The embedded values pass through the format, if one is named. */
  record Text(Optional<String> format, List<Ast> parts) implements Ast {}

  record Format(String name) implements Ast {}

  record Variable(String name) implements Ast {}

  record Location(int line) implements Ast {}

  record Index(Ast of, Ast key) implements Ast {}

  record Slice(Ast of, Optional<Ast> from, Optional<Ast> to) implements Ast {}

  record Elements(Ast of) implements Ast {}

  record Pipe(Ast left, Ast right) implements Ast {}

  record Comma(List<Ast> parts) implements Ast {}

  record Negated(Ast of) implements Ast {}

  record Binary(String operator, Ast left, Ast right) implements Ast {}

  /** {@code =}, {@code |=} and the other assignment operators. */
  record Update(String operator, Ast left, Ast right) implements Ast {}

  record ListOf(Optional<Ast> elements) implements Ast {}

  record Entry(Ast key, Ast value) {}

  record ObjectOf(List<Entry> entries) implements Ast {}

  record If(Ast condition, Ast yes, Ast no) implements Ast {}

  record Try(Ast body, Optional<Ast> handler) implements Ast {}

  record Bind(Ast source, List<Pattern> patterns, Ast body) implements Ast {}

  record Reduce(Ast source, List<Pattern> patterns, Ast init, Ast update) implements Ast {}

  record Foreach(Ast source, List<Pattern> patterns, Ast init, Ast update, Ast extract)
      implements Ast {}

  record Function(String name, List<String> parameters, Ast body) {}

  record Define(Function function, Ast rest) implements Ast {}

  record Call(String name, List<Ast> arguments) implements Ast {}

  record Label(String name, Ast body) implements Ast {}

  record Break(String name) implements Ast {}

  /** A destructuring pattern. */
  sealed interface Pattern {
    record Name(String name) implements Pattern {}

    record Items(List<Pattern> items) implements Pattern {}

    /**
     * A field of an object pattern. {@code bound} is the variable that receives the field's value.
     */
    record Field(Ast key, Optional<String> bound, Optional<Pattern> value) {}

    record Fields(List<Field> fields) implements Pattern {}
  }
}
