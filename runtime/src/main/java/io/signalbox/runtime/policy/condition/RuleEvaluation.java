package io.signalbox.runtime.policy.condition;

import io.signalbox.protocol.policy.Policy;
import java.util.Optional;

/**
 * The result of one rule for one call.
 *
 * @param ruleName the rule's qualified name
 * @param applies whether its condition holds, or could not be evaluated and the rule is restrictive
 * @param error the reason that the condition could not be evaluated
 */
public record RuleEvaluation(
    String ruleName, Policy.Rule rule, boolean enforced, boolean applies, Optional<String> error) {
  /** Returns the reason that the rule's author gave, or else the rule's name. */
  public String reason() {
    return rule.reason().orElse("rule " + ruleName)
        + error.map(it -> " (its condition could not be evaluated: " + it + ")").orElse("");
  }
}
