package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/**
 * The bindings at a point in an expression: variables, filter arguments and labels. It is
 * immutable, so each of several outputs sees its own bindings.
 */
final class JqEnvironment {
  final JqEvaluationContext evaluation;
  private final @Nullable JqEnvironment parent;
  private final Object value;

  /** A filter argument with the bindings of its call site. */
  record Closure(JqFilter filter, JqEnvironment env) {}

  private JqEnvironment(
      JqEvaluationContext evaluation, @Nullable JqEnvironment parent, Object value) {
    this.evaluation = evaluation;
    this.parent = parent;
    this.value = value;
  }

  static JqEnvironment of(JqEvaluationContext evaluation) {
    return new JqEnvironment(evaluation, null, evaluation);
  }

  JqEnvironment with(Object next) {
    return new JqEnvironment(evaluation, this, next);
  }

  /** Returns the environment without the given number of most recent bindings. */
  JqEnvironment ancestor(int distance) {
    JqEnvironment current = this;
    for (int i = 0; i < distance; i++) {
      current = current.parent();
    }
    return current;
  }

  private JqEnvironment parent() {
    if (parent == null) {
      throw new IllegalStateException("The environment has no enclosing binding.");
    }
    return parent;
  }

  JsonNode variable(int distance) {
    return (JsonNode) ancestor(distance).value;
  }

  Closure closure(int distance) {
    return (Closure) ancestor(distance).value;
  }

  Object label(int distance) {
    return ancestor(distance).value;
  }

  void step() {
    evaluation.budget().step();
  }

  <T extends JsonNode> T charge(T created) {
    evaluation.budget().chargeValue(created);
    return created;
  }
}
