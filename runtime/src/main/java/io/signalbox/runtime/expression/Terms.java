package io.signalbox.runtime.expression;

import io.signalbox.runtime.expression.Ast.Pattern;
import io.signalbox.runtime.expression.Lexer.Unreadable;
import io.signalbox.runtime.expression.Token.Kind;
import io.signalbox.runtime.expression.Token.Piece;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Parses the primary terms of jq: literals, brackets, calls, conditionals and loops. */
final class Terms {
  private final Parser parser;
  private final Words words;

  Terms(Parser parser, Words words) {
    this.parser = parser;
    this.words = words;
  }

  Ast term() {
    Token token = words.now();
    return switch (token.kind()) {
      case NUMBER -> new Ast.Literal(Numbers.read(words.move().text()));
      case TEXT -> text(words.move(), Optional.empty());
      case FIELD -> new Ast.Index(new Ast.Here(), Parser.text(words.move().text()));
      case VARIABLE -> variable();
      case FORMAT -> format();
      case NAME -> named();
      case SIGN -> sign();
      case END -> throw words.unexpected("an expression");
    };
  }

  private Ast variable() {
    int line = words.line();
    String name = words.variable();
    return name.equals("__loc__") ? new Ast.Location(line) : new Ast.Variable(name);
  }

  private Ast format() {
    String name = words.move().text();
    return words.now().kind() == Kind.TEXT
        ? text(words.move(), Optional.of(name))
        : new Ast.Format(name);
  }

  Ast text(Token token, Optional<String> format) {
    if (token.parts().size() == 1 && token.parts().getFirst() instanceof Piece.Plain(String all)) {
      return Parser.text(all);
    }
    List<Ast> parts = new ArrayList<>();
    for (Piece piece : token.parts()) {
      switch (piece) {
        case Piece.Plain plain when plain.text().isEmpty() -> {}
        case Piece.Plain plain -> parts.add(Parser.text(plain.text()));
        case Piece.Inner inner ->
            parts.add(new Ast.Pipe(parser.inner(inner), new Ast.Format(format.orElse("text"))));
      }
    }
    return new Ast.Text(format, parts);
  }

  private Ast sign() {
    if (words.take("(")) {
      Ast inner = parser.pipe();
      words.need(")");
      return inner;
    }
    if (words.take("[")) {
      if (words.take("]")) {
        return new Ast.ListOf(Optional.empty());
      }
      Ast inner = parser.pipe();
      words.need("]");
      return new Ast.ListOf(Optional.of(inner));
    }
    if (words.take("{")) {
      return object();
    }
    if (words.take("..")) {
      return new Ast.Call("recurse", List.of());
    }
    if (words.take(".")) {
      return words.now().kind() == Kind.TEXT
          ? new Ast.Index(new Ast.Here(), text(words.move(), Optional.empty()))
          : new Ast.Here();
    }
    throw words.unexpected("an expression");
  }

  private Ast named() {
    String name = words.move().text();
    return switch (name) {
      case "if" -> conditional();
      case "try" -> {
        Ast body = parser.post();
        yield new Ast.Try(
            body, words.take("catch") ? Optional.of(parser.post()) : Optional.empty());
      }
      case "reduce", "foreach" -> loop(name.equals("reduce"));
      case "true", "false" -> new Ast.Literal(Values.bool(name.equals("true")));
      case "null" -> new Ast.Literal(Values.NULL);
      case "break" -> new Ast.Break(words.variable());
      case "import", "include", "module" ->
          throw new Unreadable("modules cannot be imported", words.now().at());
      default -> {
        if (Parser.KEYWORDS.contains(name)) {
          throw new Unreadable("the keyword '" + name + "' is not allowed here", words.now().at());
        }
        yield new Ast.Call(name, arguments());
      }
    };
  }

  private List<Ast> arguments() {
    List<Ast> arguments = new ArrayList<>();
    if (words.take("(")) {
      do {
        arguments.add(parser.pipe());
      } while (words.take(";"));
      words.need(")");
    }
    return arguments;
  }

  private Ast conditional() {
    Ast condition = parser.pipe();
    words.need("then");
    Ast yes = parser.pipe();
    if (words.take("elif")) {
      return new Ast.If(condition, yes, conditional());
    }
    Ast no = words.take("else") ? parser.pipe() : new Ast.Here();
    words.need("end");
    return new Ast.If(condition, yes, no);
  }

  private Ast loop(boolean reduce) {
    Ast source = parser.operators(0);
    words.need("as");
    List<Pattern> patterns = parser.patterns();
    words.need("(");
    Ast init = parser.pipe();
    words.need(";");
    Ast update = parser.pipe();
    Ast extract = !reduce && words.take(";") ? parser.pipe() : new Ast.Here();
    words.need(")");
    return reduce
        ? new Ast.Reduce(source, patterns, init, update)
        : new Ast.Foreach(source, patterns, init, update, extract);
  }

  /** Parses a {@code [...]} suffix. */
  Ast brackets(Ast of) {
    words.need("[");
    if (words.take("]")) {
      return new Ast.Elements(of);
    }
    if (words.take(":")) {
      Ast to = parser.pipe();
      words.need("]");
      return new Ast.Slice(of, Optional.empty(), Optional.of(to));
    }
    Ast key = parser.pipe();
    if (!words.take(":")) {
      words.need("]");
      return new Ast.Index(of, key);
    }
    Optional<Ast> to = words.now().is("]") ? Optional.empty() : Optional.of(parser.pipe());
    words.need("]");
    return new Ast.Slice(of, Optional.of(key), to);
  }

  private Ast object() {
    List<Ast.Entry> entries = new ArrayList<>();
    while (!words.take("}")) {
      if (!entries.isEmpty()) {
        words.need(",");
      }
      entries.add(entry());
    }
    return new Ast.ObjectOf(entries);
  }

  private Ast.Entry entry() {
    Token first = words.now();
    if (first.kind() == Kind.VARIABLE) {
      Ast value = variable();
      return words.now().is(":")
          ? new Ast.Entry(value, value())
          : new Ast.Entry(Parser.text(first.text()), value);
    }
    Ast key = key();
    if (words.now().is(":")) {
      return new Ast.Entry(key, value());
    }
    if (first.is("(")) {
      throw words.unexpected("':'");
    }
    return new Ast.Entry(key, new Ast.Index(new Ast.Here(), key));
  }

  private Ast value() {
    words.need(":");
    Ast value = parser.operators(0);
    while (words.take("|")) {
      value = new Ast.Pipe(value, parser.operators(0));
    }
    return value;
  }

  /** Parses a field name in an object or a pattern. */
  private Ast key() {
    return switch (words.now().kind()) {
      case NAME -> Parser.text(words.name(true));
      case TEXT -> text(words.move(), Optional.empty());
      case FORMAT -> format();
      default -> {
        words.need("(");
        Ast key = parser.pipe();
        words.need(")");
        if (key instanceof Ast.Literal(var constant) && !constant.isTextual()) {
          throw new Unreadable(
              "Cannot use " + Values.described(constant) + " as object key", words.now().at());
        }
        yield key;
      }
    };
  }

  Pattern pattern() {
    if (words.take("[")) {
      List<Pattern> items = new ArrayList<>();
      do {
        items.add(pattern());
      } while (words.take(","));
      words.need("]");
      return new Pattern.Items(items);
    }
    if (words.take("{")) {
      List<Pattern.Field> fields = new ArrayList<>();
      do {
        fields.add(field());
      } while (words.take(","));
      words.need("}");
      return new Pattern.Fields(fields);
    }
    return new Pattern.Name(words.variable());
  }

  private Pattern.Field field() {
    Optional<String> bound = Optional.empty();
    Ast key;
    if (words.now().kind() == Kind.VARIABLE) {
      String name = words.variable();
      bound = Optional.of(name);
      key = Parser.text(name);
    } else {
      key = key();
    }
    if (bound.isPresent() && !words.now().is(":")) {
      return new Pattern.Field(key, bound, Optional.empty());
    }
    words.need(":");
    return new Pattern.Field(key, bound, Optional.of(pattern()));
  }
}
