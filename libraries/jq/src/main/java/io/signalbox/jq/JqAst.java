package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** The syntax tree of a jq expression. */
sealed interface JqAst {
  record Identity() implements JqAst {}

  record Literal(JsonNode value) implements JqAst {}

  /** An interpolated string. The embedded values pass through the format, if one is named. */
  record Text(Optional<String> format, List<JqAst> parts) implements JqAst {}

  record Format(String name) implements JqAst {}

  record Variable(String name) implements JqAst {}

  record Location(int line) implements JqAst {}

  record Index(JqAst target, JqAst key) implements JqAst {}

  record Slice(JqAst target, Optional<JqAst> from, Optional<JqAst> to) implements JqAst {}

  record Elements(JqAst target) implements JqAst {}

  record Pipe(JqAst left, JqAst right) implements JqAst {}

  record Comma(List<JqAst> parts) implements JqAst {}

  record Negated(JqAst target) implements JqAst {}

  record Binary(String operator, JqAst left, JqAst right) implements JqAst {}

  /** {@code =}, {@code |=} and the other assignment operators. */
  record Update(String operator, JqAst left, JqAst right) implements JqAst {}

  record ListOf(Optional<JqAst> elements) implements JqAst {}

  record Entry(JqAst key, JqAst value) {}

  record ObjectOf(List<Entry> entries) implements JqAst {}

  record If(JqAst condition, JqAst thenBranch, JqAst elseBranch) implements JqAst {}

  record Try(JqAst body, Optional<JqAst> handler) implements JqAst {}

  record Bind(JqAst source, List<Pattern> patterns, JqAst body) implements JqAst {}

  record Reduce(JqAst source, List<Pattern> patterns, JqAst init, JqAst update) implements JqAst {}

  record Foreach(JqAst source, List<Pattern> patterns, JqAst init, JqAst update, JqAst extract)
      implements JqAst {}

  record Function(String name, List<String> parameters, JqAst body) {}

  record Define(Function function, JqAst rest) implements JqAst {}

  record Call(String name, List<JqAst> arguments) implements JqAst {}

  record Label(String name, JqAst body) implements JqAst {}

  record Break(String name) implements JqAst {}

  /** A destructuring pattern. */
  sealed interface Pattern {
    record Name(String name) implements Pattern {}

    record Items(List<Pattern> items) implements Pattern {}

    /**
     * A field of an object pattern. {@code bound} is the variable that receives the field's value.
     */
    record Field(JqAst key, Optional<String> bound, Optional<Pattern> value) {}

    record Fields(List<Field> fields) implements Pattern {}
  }
}
