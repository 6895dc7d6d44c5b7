package io.signalbox.runtime.policy;

import io.signalbox.protocol.policy.Policy;
import java.util.Optional;

/**
 * The result of one rule for one call.
 *
 * @param named the rule's qualified name
 * @param applies whether its condition holds, or could not be evaluated and the rule is restrictive
 * @param trouble the reason that the condition could not be evaluated
 */
public record Finding(
    String named, Policy.Rule rule, boolean enforced, boolean applies, Optional<String> trouble) {
  /** Returns the reason that the rule's author gave, or else the rule's name. */
  public String reason() {
    return rule.reason().orElse("rule " + named)
        + trouble.map(it -> " (its condition could not be told: " + it + ")").orElse("");
  }
}
