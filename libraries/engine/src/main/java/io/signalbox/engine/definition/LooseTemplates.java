package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.jq.Expressions;

/**
 * Implements {@code evaluate.mode: loose}, in which every string of a template is tried as an
 * expression and used literally if that fails. A loose template is rewritten to an equivalent
 * strict one when it is read, so the interpreter has only one mode.
 */
final class LooseTemplates {
  static JsonNode rewriteText(TextNode text, VariableScope variables) {
    return isInvalidExpression(text, variables)
        ? text
        : TextNode.valueOf("${ " + withFallback(text) + " }");
  }

  /**
   * Rewrites a {@code from} or {@code as} filter, where a string is an expression even without
   * <code>${ }</code>.
   */
  static JsonNode rewriteFilter(TextNode text, VariableScope variables) {
    return TextNode.valueOf(
        isInvalidExpression(text, variables) ? text.toString() : withFallback(text));
  }

  private static boolean isInvalidExpression(TextNode text, VariableScope variables) {
    return Expressions.validate(text.textValue(), variables.names()).isPresent();
  }

  private static String withFallback(TextNode text) {
    return "try (" + Expressions.unwrap(text.textValue()) + "\n) catch " + text;
  }
}
