package io.signalbox.analysis.script;

import static io.signalbox.analysis.script.ScriptCursor.unknown;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.analysis.shell.syntax.ShellSyntaxException;
import io.signalbox.protocol.Json;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Finds every tool call that a script can make. It accepts only a small part of JavaScript, in
 * which {@code tools.NAME(...)} is the one way to have an effect: there is no assignment, no
 * computed property, no way to a constructor, and no global that reaches outside the script.
 */
public final class ToolScriptParser {
  /** Stands for a value that is only known at run time. */
  private static final JsonNode UNKNOWN = MissingNode.getInstance();

  private static final int MAX_DEPTH = 48;
  private static final int MAX_CHARS = 1_000_000;
  private static final Set<String> GLOBALS =
      words(
          "text image notify store load exit yield_control ALL_TOOLS undefined Promise JSON Math String Number");
  private static final Set<String> UNARY = words("await ! - typeof ...");
  private static final Set<String> BINARY = words("+ - * == === != !== < <= > >= && || ??");
  private static final Pattern LEADS_TO_CODE =
      Pattern.compile("constructor|prototype|caller|arguments|__.*");
  private static final Pattern ARROW =
      Pattern.compile("(?:[\\w$]{1,80}+|\\([\\w$\\s,:{}\\[\\]]{0,200}+\\))\\s{0,20}+=>");
  private static final Pattern RAW = Pattern.compile("String\\.raw`");

  /**
   * A call in a script.
   *
   * @param argument its literal parts; a missing node stands for each other part
   */
  public record ScriptCall(String tool, JsonNode argument) {}

  private final ScriptCursor in;
  private final List<ScriptCall> calls = new ArrayList<>();
  private final Deque<Map<String, JsonNode>> scopes = new ArrayDeque<>();
  private long chars;

  private ToolScriptParser(String script) {
    in = new ScriptCursor(script);
  }

  /** Returns the calls, or throws a {@link ShellSyntaxException} if there may be others. */
  public static List<ScriptCall> parse(String script) {
    ToolScriptParser parser = new ToolScriptParser(script);
    parser.block("");
    return List.copyOf(parser.calls);
  }

  private JsonNode block(String end) {
    return scoped(
        () -> {
          while (!in.accept(end)) {
            statement();
          }
          return UNKNOWN;
        });
  }

  private JsonNode statement() {
    if (in.accept("{")) {
      return block("}");
    } else if (in.accept("for")) {
      return scoped(this::loop);
    } else if (in.accept("if")) {
      in.expect("(");
      expressionUntil(")");
      scoped(this::statement);
      return in.accept("else") ? scoped(this::statement) : UNKNOWN;
    } else if (in.accept("const") || in.accept("let")) {
      do {
        declaration();
      } while (in.accept(","));
    } else if (!in.peek().equals(";")) {
      in.accept("return");
      expression();
    }
    in.accept(";");
    return UNKNOWN;
  }

  private JsonNode loop() {
    in.expect("(");
    if (!in.accept("const")) {
      in.expect("let");
    }
    List<String> names = pattern();
    in.expect("of");
    expressionUntil(")");
    names.forEach(it -> declare(it, UNKNOWN));
    return statement();
  }

  private void declaration() {
    boolean isPlain = ScriptCursor.isName(in.peek());
    List<String> names = pattern();
    in.expect("=");
    JsonNode value = expression();
    // A method could change an array or an object later.
    names.forEach(it -> declare(it, isPlain && value.isValueNode() ? value : UNKNOWN));
  }

  /** Reads a name, or a flat destructuring, and returns the names that it declares. */
  private List<String> pattern() {
    List<String> names = new ArrayList<>();
    if (in.accept("[")) {
      list("]", () -> names.add(in.name()));
    } else if (in.accept("{")) {
      list(
          "}",
          () -> {
            String key = property(in.name());
            names.add(in.accept(":") ? in.name() : key);
          });
    } else {
      names.add(in.name());
    }
    return names;
  }

  /** A function may have read an outer name before an inner one hides it, so none may be hidden. */
  private void declare(String name, JsonNode value) {
    boolean hidesLiteral =
        scopes.stream().anyMatch(it -> !it.getOrDefault(name, UNKNOWN).isMissingNode());
    boolean isKeyword = ScriptCursor.LINE_SENSITIVE.contains(name);
    if (hidesLiteral || isKeyword || name.equals("tools") || name.equals("String")) {
      throw unknown(name);
    }
    scopes.element().put(name, value);
  }

  private JsonNode expression() {
    return scoped(
        () -> {
          JsonNode value = operand();
          while (BINARY.contains(in.peek())) {
            boolean adds = in.next().equals("+");
            JsonNode other = operand();
            value = adds && value.isTextual() && other.isTextual() ? join(value, other) : UNKNOWN;
          }
          if (in.accept("?")) {
            expressionUntil(":");
            expression();
            return UNKNOWN;
          }
          return value;
        });
  }

  private JsonNode expressionUntil(String end) {
    JsonNode value = expression();
    in.expect(end);
    return value;
  }

  private JsonNode operand() {
    boolean isPlain = true;
    while (UNARY.contains(in.peek())) {
      in.next();
      isPlain = false;
    }
    boolean isAsync = in.accept("async");
    if (isAsync || in.isAt(ARROW)) {
      return scoped(this::arrow);
    }
    JsonNode value = primary();
    while (suffix()) {
      isPlain = false;
    }
    return isPlain ? value : UNKNOWN;
  }

  private JsonNode arrow() {
    if (in.accept("(")) {
      list(")", () -> pattern().forEach(it -> declare(it, UNKNOWN)));
    } else {
      declare(in.name(), UNKNOWN);
    }
    in.expect("=>");
    var _ = in.accept("{") ? block("}") : expression();
    // JavaScript would begin a new statement here, outside the scope of a loop's variable.
    if (BINARY.contains(in.peek())) {
      throw unknown(in.peek());
    }
    return UNKNOWN;
  }

  private boolean suffix() {
    if (in.accept(".") || in.accept("?.")) {
      property(in.name());
    } else if (in.accept("(")) {
      list(")", this::expression);
    } else if (in.accept("[")) {
      if (!ScriptCursor.isNumber(in.next())) {
        throw unknown("a computed property");
      }
      in.expect("]");
    } else {
      return false;
    }
    return true;
  }

  private JsonNode primary() {
    if (in.isAt(RAW)) {
      List.of("String", ".", "raw", "`").forEach(in::expect);
      return string('`', true);
    }
    String token = in.next();
    return switch (token) {
      case "\"", "'", "`" -> string(token.charAt(0), false);
      case "(" -> expressionUntil(")");
      case "[" -> array();
      case "{" -> object();
      case "true", "false" -> BooleanNode.valueOf(token.equals("true"));
      case "null" -> NullNode.getInstance();
      case "tools" -> call();
      default ->
          ScriptCursor.isNumber(token)
              ? DecimalNode.valueOf(new BigDecimal(token.replace("_", "")))
              : variable(token);
    };
  }

  private JsonNode call() {
    in.expect(".");
    String tool = in.name();
    in.expect("(");
    JsonNode argument = expression();
    in.accept(",");
    in.expect(")");
    calls.add(new ScriptCall(tool, argument));
    return UNKNOWN;
  }

  private JsonNode variable(String name) {
    for (Map<String, JsonNode> scope : scopes) {
      JsonNode value = scope.get(name);
      if (value != null) {
        return spend(value);
      }
    }
    if (!GLOBALS.contains(name)) {
      throw unknown(name);
    }
    return UNKNOWN;
  }

  private JsonNode string(char quote, boolean isRaw) {
    ScriptCursor.Piece piece = in.piece(quote, isRaw);
    JsonNode value = TextNode.valueOf(piece.value());
    while (piece.opensSubstitution()) {
      JsonNode inserted = expressionUntil("}");
      piece = in.piece(quote, isRaw);
      value =
          value.isTextual() && inserted.isTextual()
              ? join(join(value, inserted), TextNode.valueOf(piece.value()))
              : UNKNOWN;
    }
    return value;
  }

  private JsonNode array() {
    ArrayNode array = Json.MAPPER.createArrayNode();
    list("]", () -> array.add(expression()));
    return array;
  }

  private JsonNode object() {
    ObjectNode object = Json.object();
    List<JsonNode> spread = new ArrayList<>();
    list(
        "}",
        () -> {
          if (in.peek().equals("...")) {
            spread.add(expression());
            return;
          }
          boolean isQuoted = in.peek().equals("\"") || in.peek().equals("'");
          String key = property(isQuoted ? primary().asText() : in.name());
          object.set(key, in.accept(":") ? expression() : variable(key));
        });
    return spread.isEmpty() ? object : UNKNOWN;
  }

  private void list(String end, Runnable item) {
    while (!in.accept(end)) {
      item.run();
      if (!in.peek().equals(end)) {
        in.expect(",");
      }
    }
  }

  private static String property(String name) {
    if (LEADS_TO_CODE.matcher(name).matches()) {
      throw unknown(name);
    }
    return name;
  }

  private JsonNode join(JsonNode first, JsonNode second) {
    return spend(TextNode.valueOf(first.asText() + second.asText()));
  }

  /** A few constants that double each other would otherwise fill the memory. */
  private JsonNode spend(JsonNode value) {
    chars += value.asText().length();
    if (chars > MAX_CHARS) {
      throw new ShellSyntaxException("The script is too large to analyze.");
    }
    return value;
  }

  private JsonNode scoped(Supplier<JsonNode> part) {
    if (scopes.size() == MAX_DEPTH) {
      throw new ShellSyntaxException("The script is nested too deeply to analyze.");
    }
    scopes.push(new HashMap<>());
    JsonNode value = part.get();
    scopes.pop();
    return value;
  }

  private static Set<String> words(String text) {
    return Set.of(text.split(" ", -1));
  }
}
