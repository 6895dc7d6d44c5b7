package io.signalbox.engine.definition;

import java.util.HashSet;
import java.util.Set;

/** The variables that an expression may use at its location. */
record VariableScope(Set<String> names) {
  static final VariableScope EVERYWHERE =
      new VariableScope(Set.of("context", "input", "task", "workflow", "runtime", "secrets"));

  /** The variables available to the workflow's own {@code input.from} and {@code output.as}. */
  static final VariableScope WORKFLOW_INPUT =
      new VariableScope(Set.of("workflow", "runtime", "input", "secrets"));

  static final VariableScope WORKFLOW_OUTPUT =
      new VariableScope(Set.of("context", "workflow", "runtime", "input", "output", "secrets"));

  /**
   * Names that a loop or an error handler may not declare, because they would shadow built-in
   * variables.
   */
  static final Set<String> RESERVED =
      Set.of(
          "context", "input", "output", "task", "workflow", "runtime", "secrets", "authorization");

  VariableScope {
    names = Set.copyOf(names);
  }

  /** Returns this scope plus the variable of a task that authenticates. */
  VariableScope withAuthorization() {
    return plus("authorization");
  }

  VariableScope plus(String... additional) {
    Set<String> all = new HashSet<>(names);
    all.addAll(Set.of(additional));
    return new VariableScope(all);
  }
}
