package io.signalbox.protocol.guard;

import java.util.List;

/**
 * The guardrails that accompany a call or message to its executor.
 *
 * @param cleared whether a person has approved this exact content, in which case it is not held or
 *     blocked again
 */
public record Guards(Guardrail.Where where, List<Guardrail> rules, boolean cleared) {
  public Guards {
    rules = List.copyOf(rules);
  }

  /** Returns whether any check inspects the stage. */
  public boolean watch(Stage stage) {
    return rules.stream()
        .anyMatch(rule -> rule.checks().stream().anyMatch(c -> c.on().contains(stage)));
  }
}
