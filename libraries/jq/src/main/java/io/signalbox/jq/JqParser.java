package io.signalbox.jq;

import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.jq.JqLexer.SyntaxException;
import io.signalbox.jq.JqToken.Kind;
import io.signalbox.jq.JqToken.StringPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A recursive descent parser for jq's grammar. */
final class JqParser {
  static final Set<String> KEYWORDS =
      Set.of(
          "def", "if", "then", "elif", "else", "end", "as", "reduce", "foreach", "try", "catch",
          "label", "import", "include", "and", "or", "__loc__", "module");

  private static final Set<String> UPDATES = Set.of("=", "|=", "+=", "-=", "*=", "/=", "%=", "//=");

  /** Operator precedence. Assignments bind between {@code //} and {@code or}. */
  private static final Map<String, Integer> PRECEDENCE =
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

  private static final int MAX_DEPTH = 300;

  private final JqTokenStream tokens;
  private final JqTermParser terms;
  private int depth;

  private JqParser(JqTokenStream tokens, int depth) {
    this.tokens = tokens;
    this.depth = depth;
    this.terms = new JqTermParser(this, tokens);
  }

  /** Parses a complete expression. */
  static JqAst parse(String text) {
    return new JqParser(new JqTokenStream(text, JqLexer.tokenize(text)), 0).parseAll();
  }

  /** Parses function definitions that no expression follows. */
  static List<JqAst.Function> parseDefinitions(String text) {
    JqParser parser = new JqParser(new JqTokenStream(text, JqLexer.tokenize(text)), 0);
    List<JqAst.Function> functions = new ArrayList<>();
    while (parser.tokens.accept("def")) {
      functions.add(parser.parseFunction());
    }
    parser.tokens.expectEnd();
    return functions;
  }

  private JqAst parseAll() {
    JqAst ast = parsePipe();
    tokens.expectEnd();
    return ast;
  }

  /**
   * Parses {@code a | b} and the constructs that extend as far right as possible: definitions,
   * bindings and labels.
   */
  JqAst parsePipe() {
    enterNested();
    List<JqAst> parts = new ArrayList<>();
    do {
      parts.add(parseComma());
    } while (tokens.accept("|"));
    depth--;
    JqAst pipe = parts.getLast();
    for (JqAst part : parts.reversed().subList(1, parts.size())) {
      pipe = new JqAst.Pipe(part, pipe);
    }
    return pipe;
  }

  private void enterNested() {
    if (++depth > MAX_DEPTH) {
      throw new SyntaxException("it is nested too deeply", tokens.current().position());
    }
  }

  private JqAst parseComma() {
    JqAst first = parseBinding();
    if (!tokens.current().is(",")) {
      return first;
    }
    List<JqAst> parts = new ArrayList<>(List.of(first));
    while (tokens.accept(",")) {
      parts.add(parseBinding());
    }
    return new JqAst.Comma(parts);
  }

  private JqAst parseBinding() {
    if (tokens.accept("def")) {
      JqAst.Function function = parseFunction();
      return new JqAst.Define(function, parsePipe());
    }
    if (tokens.accept("label")) {
      String name = tokens.expectVariable();
      tokens.expect("|");
      return new JqAst.Label(name, parsePipe());
    }
    JqAst source = parseOperators(0);
    if (tokens.accept("as")) {
      List<JqAst.Pattern> patterns = parsePatterns();
      tokens.expect("|");
      return new JqAst.Bind(source, patterns, parsePipe());
    }
    return source;
  }

  private JqAst.Function parseFunction() {
    String name = tokens.expectName(false);
    List<String> parameters = new ArrayList<>();
    if (tokens.accept("(")) {
      do {
        parameters.add(
            tokens.current().kind() == Kind.VARIABLE
                ? "$" + tokens.expectVariable()
                : tokens.expectName(false));
      } while (tokens.accept(";"));
      tokens.expect(")");
    }
    tokens.expect(":");
    JqAst body = parsePipe();
    tokens.expect(";");
    return new JqAst.Function(name, parameters, body);
  }

  List<JqAst.Pattern> parsePatterns() {
    List<JqAst.Pattern> patterns = new ArrayList<>();
    do {
      patterns.add(terms.parsePattern());
    } while (tokens.accept("?//"));
    return patterns;
  }

  /** Parses operators of at least the given precedence. */
  JqAst parseOperators(int minPrecedence) {
    JqAst left = parseUnary();
    while (true) {
      JqToken operator = tokens.current();
      boolean update = operator.kind() == Kind.SIGN && UPDATES.contains(operator.text());
      Integer precedence =
          operator.kind() == Kind.SIGN || operator.kind() == Kind.NAME
              ? PRECEDENCE.get(operator.text())
              : null;
      int level = update ? 2 : precedence == null ? -1 : precedence;
      if (level < 0 || level < minPrecedence) {
        return left;
      }
      tokens.advance();
      if (update) {
        left = new JqAst.Update(operator.text(), left, parseOperators(3));
        rejectChaining(2, operator);
      } else {
        left = new JqAst.Binary(operator.text(), left, parseOperators(level == 1 ? 1 : level + 1));
        if (level == 5) {
          rejectChaining(5, operator);
        }
      }
    }
  }

  /**
   * Rejects {@code a < b < c} and {@code a = b = c}, because these operators are not associative.
   */
  private void rejectChaining(int level, JqToken previous) {
    JqToken next = tokens.current();
    boolean same =
        level == 2
            ? UPDATES.contains(next.text())
            : PRECEDENCE.getOrDefault(next.text(), 0) == level;
    if (same && next.kind() == Kind.SIGN) {
      throw new SyntaxException(
          next.describe() + " after " + previous.describe() + " needs parentheses",
          next.position());
    }
  }

  private JqAst parseUnary() {
    enterNested();
    JqAst operand = tokens.accept("-") ? new JqAst.Negated(parseUnary()) : parsePostfix();
    depth--;
    return operand;
  }

  /**
   * Parses the operand of {@code try} or {@code catch}, which may be negated but has no binary
   * operators.
   */
  JqAst parseTryOperand() {
    return parseUnary();
  }

  private JqAst parsePostfix() {
    JqAst operand = terms.parseTerm();
    while (true) {
      JqToken next = tokens.current();
      if (next.kind() == Kind.FIELD) {
        tokens.advance();
        operand = new JqAst.Index(operand, stringLiteral(next.text()));
      } else if (next.is(".") && tokens.peek().kind() == Kind.TEXT) {
        tokens.advance();
        operand = new JqAst.Index(operand, terms.parseString(tokens.advance(), Optional.empty()));
      } else if (next.is(".") && tokens.peek().is("[")) {
        tokens.advance();
      } else if (next.is("[")) {
        operand = terms.parseIndexSuffix(operand);
      } else if (next.is("?") || next.is("?//") || next.is("?//=")) {
        tokens.consumePrefix("?");
        operand = new JqAst.Try(operand, Optional.empty());
      } else {
        return operand;
      }
    }
  }

  /** Parses an expression embedded in a string. */
  JqAst parseInterpolation(StringPart.Interpolation inner) {
    return new JqParser(new JqTokenStream(tokens.text(), inner.tokens()), depth + 1).parseAll();
  }

  static JqAst stringLiteral(String text) {
    return new JqAst.Literal(TextNode.valueOf(text));
  }
}
