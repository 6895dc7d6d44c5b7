package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.node.TextNode;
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
final class Embedded {
  /**
   * The characters that can start an expression. {@code ${NAME}} and <code>${{</code> belong to
   * other languages.
   */
  private static final String BEGINNINGS = ".$\"([";

  private Embedded() {}

  /** A segment of a string: an expression without its delimiters, or literal text. */
  record Piece(String text, boolean isExpression) {
    String marked() {
      return isExpression ? "${" + text + "}" : text;
    }
  }

  static List<Piece> pieces(String text) {
    List<Piece> pieces = new ArrayList<>();
    int from = 0;
    for (int at = text.indexOf("${"); at >= 0; at = text.indexOf("${", at + 2)) {
      int end = begins(text, at + 2) ? end(text, at + 2) : -1;
      if (at < from || end < 0) {
        continue;
      }
      if (at > from) {
        pieces.add(new Piece(text.substring(from, at), false));
      }
      pieces.add(new Piece(text.substring(at + 2, end), true));
      from = end + 1;
    }
    if (from < text.length()) {
      pieces.add(new Piece(text.substring(from), false));
    }
    return pieces;
  }

  /** Returns whether the text contains an expression next to other content. */
  static boolean isIn(String text) {
    if (!text.contains("${")) {
      return false;
    }
    List<Piece> pieces = pieces(text.strip());
    return pieces.size() > 1 && pieces.stream().anyMatch(Piece::isExpression);
  }

  /**
   * Rewrites the text as one expression.
   *
   * @param usable selects the expressions that can be evaluated; the others stay literal
   * @param filter a jq filter applied to each value that is inside a URI path, or empty for none
   */
  static String whole(String text, Predicate<String> usable, String filter) {
    StringBuilder whole = new StringBuilder("${ \"");
    StringBuilder before = new StringBuilder();
    for (Piece piece : pieces(text)) {
      if (piece.isExpression() && usable.test(piece.text())) {
        boolean filtered = !filter.isEmpty() && before.toString().matches("(?s).*[^/:]/.*");
        String value = filtered ? "(" + piece.text() + "\n) | " + filter : piece.text();
        whole.append("\\(").append(value).append("\n)");
        before.append('x');
      } else {
        String quoted = TextNode.valueOf(piece.marked()).toString();
        whole.append(quoted, 1, quoted.length() - 1);
        before.append(piece.text());
      }
    }
    return whole.append("\" }").toString();
  }

  private static boolean begins(String text, int at) {
    return at < text.length()
        && (Character.isWhitespace(text.charAt(at)) || BEGINNINGS.indexOf(text.charAt(at)) >= 0);
  }

  /**
   * Returns the position of the expression's closing brace. Braces in string literals are skipped.
   */
  private static int end(String text, int from) {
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
