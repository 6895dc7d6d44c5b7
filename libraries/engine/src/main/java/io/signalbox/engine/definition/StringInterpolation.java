package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.jq.Expressions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Handles strings with embedded expressions, such as <code>Hello ${ .name }!</code>. Each is
 * rewritten to a single expression that builds the string, so the interpreter sees only whole
 * expressions.
 */
public final class StringInterpolation {
  /**
   * The characters that can start an expression. {@code ${NAME}} and <code>${{</code> belong to
   * other languages.
   */
  private static final String EXPRESSION_STARTS = ".$\"([";

  private StringInterpolation() {}

  /** A segment of a string: an expression without its delimiters, or literal text. */
  record Segment(String text, boolean isExpression) {
    String toSource() {
      return isExpression ? "${" + text + "}" : text;
    }
  }

  static List<Segment> split(String text) {
    List<Segment> segments = new ArrayList<>();
    int from = 0;
    for (int at = text.indexOf("${"); at >= 0; at = text.indexOf("${", at + 2)) {
      int end = startsExpression(text, at + 2) ? findClosingBrace(text, at + 2) : -1;
      if (at < from || end < 0) {
        continue;
      }
      if (at > from) {
        segments.add(new Segment(text.substring(from, at), false));
      }
      segments.add(new Segment(text.substring(at + 2, end), true));
      from = end + 1;
    }
    if (from < text.length()) {
      segments.add(new Segment(text.substring(from), false));
    }
    return segments;
  }

  /** Returns the expressions in a string, without their delimiters and the text around them. */
  public static List<String> expressionsIn(String text) {
    return Expressions.isExpression(text) && !isInterpolated(text)
        ? List.of(Expressions.unwrap(text))
        : split(text).stream().filter(Segment::isExpression).map(Segment::text).toList();
  }

  /** Returns whether the text contains an expression next to other content. */
  static boolean isInterpolated(String text) {
    if (!text.contains("${")) {
      return false;
    }
    List<Segment> segments = split(text.strip());
    return segments.size() > 1 && segments.stream().anyMatch(Segment::isExpression);
  }

  /**
   * Rewrites the text as one expression.
   *
   * @param usable selects the expressions that can be evaluated; the others stay literal
   * @param filter a jq filter applied to each value that is inside a URI path, or empty for none
   */
  static String toExpression(String text, Predicate<String> usable, String filter) {
    StringBuilder expression = new StringBuilder("${ \"");
    StringBuilder before = new StringBuilder();
    for (Segment segment : split(text)) {
      if (segment.isExpression() && usable.test(segment.text())) {
        boolean filtered = !filter.isEmpty() && before.toString().matches("(?s).*[^/:]/.*");
        String value = filtered ? "(" + segment.text() + "\n) | " + filter : segment.text();
        expression.append("\\(").append(value).append("\n)");
        before.append('x');
      } else {
        String quoted = TextNode.valueOf(segment.toSource()).toString();
        expression.append(quoted, 1, quoted.length() - 1);
        before.append(segment.text());
      }
    }
    return expression.append("\" }").toString();
  }

  private static boolean startsExpression(String text, int at) {
    return at < text.length()
        && (Character.isWhitespace(text.charAt(at))
            || EXPRESSION_STARTS.indexOf(text.charAt(at)) >= 0);
  }

  /**
   * Returns the position of the expression's closing brace. Braces in string literals are skipped.
   */
  private static int findClosingBrace(String text, int from) {
    Deque<Character> open = new ArrayDeque<>();
    for (int i = from; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean quoted = !open.isEmpty() && open.peek() == '"';
      if (quoted && c == '\\') {
        i++;
        if (i < text.length() && text.charAt(i) == '(') {
          open.push('(');
        }
      } else if (quoted) {
        if (c == '"') {
          open.pop();
        }
      } else if ("\"({[".indexOf(c) >= 0) {
        open.push(c);
      } else if (")}]".indexOf(c) >= 0) {
        if (open.isEmpty()) {
          return c == '}' ? i : -1;
        }
        open.pop();
      }
    }
    return -1;
  }
}
