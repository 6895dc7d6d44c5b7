package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.runtime.expression.Lexer.Unreadable;
import io.signalbox.runtime.expression.Token.Kind;
import io.signalbox.runtime.expression.Token.Piece;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A recursive descent parser for jq's grammar. */
final class Parser {
  static final Set<String> KEYWORDS =
      Set.of(
          "def", "if", "then", "elif", "else", "end", "as", "reduce", "foreach", "try", "catch",
          "label", "import", "include", "and", "or", "__loc__", "module");

  private static final Set<String> UPDATES = Set.of("=", "|=", "+=", "-=", "*=", "/=", "%=", "//=");

  /** Operator precedence. Assignments bind between {@code //} and {@code or}. */
  private static final Map<String, Integer> LEVELS =
      Map.ofEntries(
          Map.entry("//", 1),
          Map.entry("or", 3),
          Map.entry("and", 4),
          Map.entry("==", 5),
          Map.entry("!=", 5),
          Map.entry("<", 5),
          Map.entry("<=", 5),
          Map.entry(">", 5),
          Map.entry(">=", 5),
          Map.entry("+", 6),
          Map.entry("-", 6),
          Map.entry("*", 7),
          Map.entry("/", 7),
          Map.entry("%", 7));

  private static final int DEEPEST = 300;

  private final Words words;
  private final Terms terms;
  private int depth;

  private Parser(Words words, int depth) {
    this.words = words;
    this.depth = depth;
    this.terms = new Terms(this, words);
  }

  /** Parses a complete expression. */
  static Ast parse(String text) {
    return new Parser(new Words(text, Lexer.read(text)), 0).whole();
  }

  /** Parses function definitions that no expression follows. */
  static List<Ast.Function> definitions(String text) {
    Parser parser = new Parser(new Words(text, Lexer.read(text)), 0);
    List<Ast.Function> functions = new ArrayList<>();
    while (parser.words.take("def")) {
      functions.add(parser.function());
    }
    parser.words.end();
    return functions;
  }

  private Ast whole() {
    Ast ast = pipe();
    words.end();
    return ast;
  }

  /**
   * Parses {@code a | b} and the constructs that extend as far right as possible: definitions,
   * bindings and labels.
   */
  Ast pipe() {
    deeper();
    List<Ast> parts = new ArrayList<>();
    do {
      parts.add(comma());
    } while (words.take("|"));
    depth--;
    Ast pipe = parts.getLast();
    for (Ast part : parts.reversed().subList(1, parts.size())) {
      pipe = new Ast.Pipe(part, pipe);
    }
    return pipe;
  }

  private void deeper() {
    if (++depth > DEEPEST) {
      throw new Unreadable("it is nested too deeply", words.now().at());
    }
  }

  private Ast comma() {
    Ast first = reaching();
    if (!words.now().is(",")) {
      return first;
    }
    List<Ast> parts = new ArrayList<>(List.of(first));
    while (words.take(",")) {
      parts.add(reaching());
    }
    return new Ast.Comma(parts);
  }

  private Ast reaching() {
    if (words.take("def")) {
      Ast.Function function = function();
      return new Ast.Define(function, pipe());
    }
    if (words.take("label")) {
      String name = words.variable();
      words.need("|");
      return new Ast.Label(name, pipe());
    }
    Ast source = operators(0);
    if (words.take("as")) {
      List<Ast.Pattern> patterns = patterns();
      words.need("|");
      return new Ast.Bind(source, patterns, pipe());
    }
    return source;
  }

  private Ast.Function function() {
    String name = words.name(false);
    List<String> parameters = new ArrayList<>();
    if (words.take("(")) {
      do {
        parameters.add(
            words.now().kind() == Kind.VARIABLE ? "$" + words.variable() : words.name(false));
      } while (words.take(";"));
      words.need(")");
    }
    words.need(":");
    Ast body = pipe();
    words.need(";");
    return new Ast.Function(name, parameters, body);
  }

  List<Ast.Pattern> patterns() {
    List<Ast.Pattern> patterns = new ArrayList<>();
    do {
      patterns.add(terms.pattern());
    } while (words.take("?//"));
    return patterns;
  }

  /** Parses operators of at least the given precedence. */
  Ast operators(int least) {
    Ast left = unary();
    while (true) {
      Token sign = words.now();
      boolean update = sign.kind() == Kind.SIGN && UPDATES.contains(sign.text());
      Integer known =
          sign.kind() == Kind.SIGN || sign.kind() == Kind.NAME ? LEVELS.get(sign.text()) : null;
      int level = update ? 2 : known == null ? -1 : known;
      if (level < 0 || level < least) {
        return left;
      }
      words.move();
      if (update) {
        left = new Ast.Update(sign.text(), left, operators(3));
        alone(2, sign);
      } else {
        left = new Ast.Binary(sign.text(), left, operators(level == 1 ? 1 : level + 1));
        if (level == 5) {
          alone(5, sign);
        }
      }
    }
  }

  /**
   * Rejects {@code a < b < c} and {@code a = b = c}, because these operators are not associative.
   */
  private void alone(int level, Token before) {
    Token next = words.now();
    boolean same =
        level == 2 ? UPDATES.contains(next.text()) : LEVELS.getOrDefault(next.text(), 0) == level;
    if (same && next.kind() == Kind.SIGN) {
      throw new Unreadable(
          next.shown() + " after " + before.shown() + " needs parentheses", next.at());
    }
  }

  private Ast unary() {
    deeper();
    Ast of = words.take("-") ? new Ast.Negated(unary()) : postfix();
    depth--;
    return of;
  }

  /**
   * Parses the operand of {@code try} or {@code catch}, which may be negated but has no binary
   * operators.
   */
  Ast post() {
    return unary();
  }

  private Ast postfix() {
    Ast of = terms.term();
    while (true) {
      Token next = words.now();
      if (next.kind() == Kind.FIELD) {
        words.move();
        of = new Ast.Index(of, text(next.text()));
      } else if (next.is(".") && words.ahead().kind() == Kind.TEXT) {
        words.move();
        of = new Ast.Index(of, terms.text(words.move(), Optional.empty()));
      } else if (next.is(".") && words.ahead().is("[")) {
        words.move();
      } else if (next.is("[")) {
        of = terms.brackets(of);
      } else if (next.is("?") || next.is("?//") || next.is("?//=")) {
        words.shorten("?");
        of = new Ast.Try(of, Optional.empty());
      } else {
        return of;
      }
    }
  }

  /** Parses an expression embedded in a string. */
  Ast inner(Piece.Inner inner) {
    return new Parser(new Words(words.text(), inner.tokens()), depth + 1).whole();
  }

  static Ast text(String text) {
    return new Ast.Literal(TextNode.valueOf(text));
  }

  static Ast number(int number) {
    return new Ast.Literal(IntNode.valueOf(number));
  }
}
