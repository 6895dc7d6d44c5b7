package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/**
 * The bindings at a point in an expression: variables, filter arguments and labels. It is
 * immutable, so each of several outputs sees its own bindings.
 */
final class Env {
  final Evaluation all;
  private final @Nullable Env up;
  private final Object value;

  /** A filter argument with the bindings of its call site. */
  record Closure(Filter filter, Env env) {}

  private Env(Evaluation all, @Nullable Env up, Object value) {
    this.all = all;
    this.up = up;
    this.value = value;
  }

  static Env of(Evaluation all) {
    return new Env(all, null, all);
  }

  Env with(Object next) {
    return new Env(all, this, next);
  }

  /** Returns the environment without the given number of most recent bindings. */
  Env up(int steps) {
    Env at = this;
    for (int i = 0; i < steps; i++) {
      at = at.parent();
    }
    return at;
  }

  private Env parent() {
    if (up == null) {
      throw new IllegalStateException("The environment has no enclosing binding.");
    }
    return up;
  }

  JsonNode node(int steps) {
    return (JsonNode) up(steps).value;
  }

  Closure closure(int steps) {
    return (Closure) up(steps).value;
  }

  Object label(int steps) {
    return up(steps).value;
  }

  void step() {
    all.budget().step();
  }

  <T extends JsonNode> T made(T made) {
    all.budget().made(made);
    return made;
  }
}
