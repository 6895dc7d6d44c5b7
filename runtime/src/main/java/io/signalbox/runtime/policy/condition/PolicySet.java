package io.signalbox.runtime.policy.condition;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** All current policies of a tenant. */
public record PolicySet(List<CompiledPolicy> all) {
  public static final PolicySet NONE = new PolicySet(List.of());

  public PolicySet {
    all = all.stream().sorted(Comparator.comparing(it -> it.policy().name())).toList();
  }

  /** Returns a copy in which the policy is added, or replaces the one of the same name. */
  public PolicySet with(CompiledPolicy other) {
    String name = other.policy().name();
    return new PolicySet(
        Stream.concat(all.stream().filter(it -> !it.policy().name().equals(name)), Stream.of(other))
            .toList());
  }

  /**
   * Evaluates every rule that matches the tool.
   *
   * @param variables only called if there are policies
   */
  public List<RuleEvaluation> evaluate(String tool, Supplier<Map<String, Object>> variables) {
    if (all.isEmpty()) {
      return List.of();
    }
    Map<String, Object> values = variables.get();
    return all.stream().flatMap(policy -> policy.evaluate(tool, values).stream()).toList();
  }

  /** Whether the tool may only be called where a rule allows it. */
  public boolean deniesByDefault(String tool, boolean enforced) {
    return all.stream().anyMatch(it -> it.policy().enforced() == enforced && it.allows(tool));
  }
}
