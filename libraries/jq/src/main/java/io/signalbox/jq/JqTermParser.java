package io.signalbox.jq;

import io.signalbox.jq.JqAst.Pattern;
import io.signalbox.jq.JqLexer.SyntaxException;
import io.signalbox.jq.JqToken.Kind;
import io.signalbox.jq.JqToken.StringPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Parses the primary terms of jq: literals, brackets, calls, conditionals and loops. */
final class JqTermParser {
  private final JqParser parser;
  private final JqTokenStream tokens;

  JqTermParser(JqParser parser, JqTokenStream tokens) {
    this.parser = parser;
    this.tokens = tokens;
  }

  JqAst parseTerm() {
    JqToken token = tokens.current();
    return switch (token.kind()) {
      case NUMBER -> new JqAst.Literal(JqNumbers.parse(tokens.advance().text()));
      case TEXT -> parseString(tokens.advance(), Optional.empty());
      case FIELD ->
          new JqAst.Index(new JqAst.Identity(), JqParser.stringLiteral(tokens.advance().text()));
      case VARIABLE -> parseVariable();
      case FORMAT -> parseFormat();
      case NAME -> parseNamed();
      case SIGN -> parsePunctuation();
      case END -> throw tokens.unexpected("an expression");
    };
  }

  private JqAst parseVariable() {
    int line = tokens.line();
    String name = tokens.expectVariable();
    return name.equals("__loc__") ? new JqAst.Location(line) : new JqAst.Variable(name);
  }

  private JqAst parseFormat() {
    String name = tokens.advance().text();
    return tokens.current().kind() == Kind.TEXT
        ? parseString(tokens.advance(), Optional.of(name))
        : new JqAst.Format(name);
  }

  JqAst parseString(JqToken token, Optional<String> format) {
    if (token.parts().size() == 1
        && token.parts().getFirst() instanceof StringPart.Plain(String literal)) {
      return JqParser.stringLiteral(literal);
    }
    List<JqAst> parts = new ArrayList<>();
    for (StringPart piece : token.parts()) {
      switch (piece) {
        case StringPart.Plain plain when plain.text().isEmpty() -> {}
        case StringPart.Plain plain -> parts.add(JqParser.stringLiteral(plain.text()));
        case StringPart.Interpolation inner ->
            parts.add(
                new JqAst.Pipe(
                    parser.parseInterpolation(inner), new JqAst.Format(format.orElse("text"))));
      }
    }
    return new JqAst.Text(format, parts);
  }

  private JqAst parsePunctuation() {
    if (tokens.accept("(")) {
      JqAst inner = parser.parsePipe();
      tokens.expect(")");
      return inner;
    }
    if (tokens.accept("[")) {
      if (tokens.accept("]")) {
        return new JqAst.ListOf(Optional.empty());
      }
      JqAst inner = parser.parsePipe();
      tokens.expect("]");
      return new JqAst.ListOf(Optional.of(inner));
    }
    if (tokens.accept("{")) {
      return parseObject();
    }
    if (tokens.accept("..")) {
      return new JqAst.Call("recurse", List.of());
    }
    if (tokens.accept(".")) {
      return tokens.current().kind() == Kind.TEXT
          ? new JqAst.Index(new JqAst.Identity(), parseString(tokens.advance(), Optional.empty()))
          : new JqAst.Identity();
    }
    throw tokens.unexpected("an expression");
  }

  private JqAst parseNamed() {
    String name = tokens.advance().text();
    return switch (name) {
      case "if" -> parseIf();
      case "try" -> {
        JqAst body = parser.parseTryOperand();
        yield new JqAst.Try(
            body,
            tokens.accept("catch") ? Optional.of(parser.parseTryOperand()) : Optional.empty());
      }
      case "reduce", "foreach" -> parseReduceOrForeach(name.equals("reduce"));
      case "true", "false" -> new JqAst.Literal(JqValues.bool(name.equals("true")));
      case "null" -> new JqAst.Literal(JqValues.NULL);
      case "break" -> new JqAst.Break(tokens.expectVariable());
      case "import", "include", "module" ->
          throw new SyntaxException("modules cannot be imported", tokens.current().position());
      default -> {
        if (JqParser.KEYWORDS.contains(name)) {
          throw new SyntaxException(
              "the keyword '" + name + "' is not allowed here", tokens.current().position());
        }
        yield new JqAst.Call(name, parseArguments());
      }
    };
  }

  private List<JqAst> parseArguments() {
    List<JqAst> arguments = new ArrayList<>();
    if (tokens.accept("(")) {
      do {
        arguments.add(parser.parsePipe());
      } while (tokens.accept(";"));
      tokens.expect(")");
    }
    return arguments;
  }

  private JqAst parseIf() {
    JqAst condition = parser.parsePipe();
    tokens.expect("then");
    JqAst thenBranch = parser.parsePipe();
    if (tokens.accept("elif")) {
      return new JqAst.If(condition, thenBranch, parseIf());
    }
    JqAst elseBranch = tokens.accept("else") ? parser.parsePipe() : new JqAst.Identity();
    tokens.expect("end");
    return new JqAst.If(condition, thenBranch, elseBranch);
  }

  private JqAst parseReduceOrForeach(boolean reduce) {
    JqAst source = parser.parseOperators(0);
    tokens.expect("as");
    List<Pattern> patterns = parser.parsePatterns();
    tokens.expect("(");
    JqAst init = parser.parsePipe();
    tokens.expect(";");
    JqAst update = parser.parsePipe();
    JqAst extract = !reduce && tokens.accept(";") ? parser.parsePipe() : new JqAst.Identity();
    tokens.expect(")");
    return reduce
        ? new JqAst.Reduce(source, patterns, init, update)
        : new JqAst.Foreach(source, patterns, init, update, extract);
  }

  /** Parses a {@code [...]} suffix. */
  JqAst parseIndexSuffix(JqAst target) {
    tokens.expect("[");
    if (tokens.accept("]")) {
      return new JqAst.Elements(target);
    }
    if (tokens.accept(":")) {
      JqAst to = parser.parsePipe();
      tokens.expect("]");
      return new JqAst.Slice(target, Optional.empty(), Optional.of(to));
    }
    JqAst key = parser.parsePipe();
    if (!tokens.accept(":")) {
      tokens.expect("]");
      return new JqAst.Index(target, key);
    }
    Optional<JqAst> to =
        tokens.current().is("]") ? Optional.empty() : Optional.of(parser.parsePipe());
    tokens.expect("]");
    return new JqAst.Slice(target, Optional.of(key), to);
  }

  private JqAst parseObject() {
    List<JqAst.Entry> entries = new ArrayList<>();
    while (!tokens.accept("}")) {
      if (!entries.isEmpty()) {
        tokens.expect(",");
      }
      entries.add(parseEntry());
    }
    return new JqAst.ObjectOf(entries);
  }

  private JqAst.Entry parseEntry() {
    JqToken first = tokens.current();
    if (first.kind() == Kind.VARIABLE) {
      JqAst value = parseVariable();
      return tokens.current().is(":")
          ? new JqAst.Entry(value, parseEntryValue())
          : new JqAst.Entry(JqParser.stringLiteral(first.text()), value);
    }
    JqAst key = parseKey();
    if (tokens.current().is(":")) {
      return new JqAst.Entry(key, parseEntryValue());
    }
    if (first.is("(")) {
      throw tokens.unexpected("':'");
    }
    return new JqAst.Entry(key, new JqAst.Index(new JqAst.Identity(), key));
  }

  private JqAst parseEntryValue() {
    tokens.expect(":");
    JqAst value = parser.parseOperators(0);
    while (tokens.accept("|")) {
      value = new JqAst.Pipe(value, parser.parseOperators(0));
    }
    return value;
  }

  /** Parses a field name in an object or a pattern. */
  private JqAst parseKey() {
    return switch (tokens.current().kind()) {
      case NAME -> JqParser.stringLiteral(tokens.expectName(true));
      case TEXT -> parseString(tokens.advance(), Optional.empty());
      case FORMAT -> parseFormat();
      default -> {
        tokens.expect("(");
        JqAst key = parser.parsePipe();
        tokens.expect(")");
        if (key instanceof JqAst.Literal(var constant) && !constant.isTextual()) {
          throw new SyntaxException(
              "Cannot use " + JqValues.describe(constant) + " as object key",
              tokens.current().position());
        }
        yield key;
      }
    };
  }

  Pattern parsePattern() {
    if (tokens.accept("[")) {
      List<Pattern> items = new ArrayList<>();
      do {
        items.add(parsePattern());
      } while (tokens.accept(","));
      tokens.expect("]");
      return new Pattern.Items(items);
    }
    if (tokens.accept("{")) {
      List<Pattern.Field> fields = new ArrayList<>();
      do {
        fields.add(parsePatternField());
      } while (tokens.accept(","));
      tokens.expect("}");
      return new Pattern.Fields(fields);
    }
    return new Pattern.Name(tokens.expectVariable());
  }

  private Pattern.Field parsePatternField() {
    Optional<String> bound = Optional.empty();
    JqAst key;
    if (tokens.current().kind() == Kind.VARIABLE) {
      String name = tokens.expectVariable();
      bound = Optional.of(name);
      key = JqParser.stringLiteral(name);
    } else {
      key = parseKey();
    }
    if (bound.isPresent() && !tokens.current().is(":")) {
      return new Pattern.Field(key, bound, Optional.empty());
    }
    tokens.expect(":");
    return new Pattern.Field(key, bound, Optional.of(parsePattern()));
  }
}
