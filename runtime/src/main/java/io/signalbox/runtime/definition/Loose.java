package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.runtime.expression.Expressions;
import java.util.Map;
import java.util.function.Function;

/**
 * Implements {@code evaluate.mode: loose}, in which every string of a template is tried as an
 * expression and used literally if that fails. A loose template is rewritten to an equivalent
 * strict one when it is read, so the interpreter has only one mode.
 */
final class Loose {
  private Loose() {}

  static JsonNode text(TextNode text, Names names) {
    return fails(text, names) ? text : TextNode.valueOf("${ " + trying(text) + " }");
  }

  /** Returns the template with the function applied to each string. */
  static JsonNode texts(JsonNode template, Function<TextNode, JsonNode> change) {
    return switch (template) {
      case ObjectNode object -> {
        ObjectNode rewritten = JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
          rewritten.set(entry.getKey(), texts(entry.getValue(), change));
        }
        yield rewritten;
      }
      case ArrayNode array -> {
        ArrayNode rewritten = JsonNodeFactory.instance.arrayNode(array.size());
        array.forEach(element -> rewritten.add(texts(element, change)));
        yield rewritten;
      }
      case TextNode text -> change.apply(text);
      case JsonNode other -> other;
    };
  }

  /**
   * Rewrites a {@code from} or {@code as} filter, where a string is an expression even without
   * <code>${ }</code>.
   */
  static JsonNode filter(TextNode text, Names names) {
    return TextNode.valueOf(fails(text, names) ? text.toString() : trying(text));
  }

  private static boolean fails(TextNode text, Names names) {
    return Expressions.fault(text.textValue(), names.known()).isPresent();
  }

  private static String trying(TextNode text) {
    return "try (" + Expressions.bare(text.textValue()) + "\n) catch " + text;
  }
}
