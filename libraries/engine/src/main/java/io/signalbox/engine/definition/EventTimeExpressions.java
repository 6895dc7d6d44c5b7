package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.jq.Expressions;

/**
 * Works around a defect in the DSL schema for event times. The schema requires exactly one of a
 * literal and an expression, but an expression matches both, so valid definitions are rejected.
 */
final class EventTimeExpressions {
  private static final String SAMPLE_TIME = "2026-01-31T12:00:00Z";

  /** Replaces the time expressions in the tree with a literal, in place, and returns the tree. */
  static JsonNode replaceWithLiteral(JsonNode tree) {
    if (tree instanceof ObjectNode object
        && object.path("with") instanceof ObjectNode with
        && with.path("time").isTextual()
        && Expressions.isExpression(with.path("time").textValue())) {
      with.put("time", SAMPLE_TIME);
    }
    tree.forEach(EventTimeExpressions::replaceWithLiteral);
    return tree;
  }
}
