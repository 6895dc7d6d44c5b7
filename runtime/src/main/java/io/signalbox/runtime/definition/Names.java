package io.signalbox.runtime.definition;

import java.util.HashSet;
import java.util.Set;

/** The variables that an expression may use at its location. */
record Names(Set<String> known) {
  static final Names EVERYWHERE =
      new Names(Set.of("context", "input", "task", "workflow", "runtime", "secrets"));

  /** The variables available to the workflow's own {@code input.from} and {@code output.as}. */
  static final Names WORKFLOW_INPUT = new Names(Set.of("workflow", "runtime", "input", "secrets"));

  static final Names WORKFLOW_OUTPUT =
      new Names(Set.of("context", "workflow", "runtime", "input", "output", "secrets"));

  /**
   * Names that a loop or an error handler may not declare, because they would shadow built-in
   * variables.
   */
  static final Set<String> RESERVED =
      Set.of(
          "context", "input", "output", "task", "workflow", "runtime", "secrets", "authorization");

  Names {
    known = Set.copyOf(known);
  }

  /** Returns this scope plus the variable of a task that authenticates. */
  Names authorized() {
    return plus("authorization");
  }

  Names plus(String... more) {
    Set<String> all = new HashSet<>(known);
    all.addAll(Set.of(more));
    return new Names(all);
  }
}
