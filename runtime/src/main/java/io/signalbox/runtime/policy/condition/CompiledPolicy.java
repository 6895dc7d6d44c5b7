package io.signalbox.runtime.policy.condition;

import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.policy.Policy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One version of a policy with its conditions compiled. */
public final class CompiledPolicy {
  private final Policy policy;
  private final List<CompiledRule> rules;
  private final List<CompiledRule> historyRules;

  private record CompiledRule(Policy.Rule rule, Optional<CelCondition> when) {}

  private CompiledPolicy(Policy policy, List<CompiledRule> rules) {
    this.policy = policy;
    this.rules = List.copyOf(rules);
    this.historyRules =
        rules.stream()
            .filter(it -> it.when().filter(when -> !when.windows().isEmpty()).isPresent())
            .toList();
  }

  /** The compiled policy, or all of its validation errors. */
  public record CompileResult(Optional<CompiledPolicy> policy, List<ValidationError> errors) {
    public CompileResult {
      errors = List.copyOf(errors);
    }
  }

  /** Compiles all conditions. */
  public static CompileResult compile(Policy policy) {
    List<CompiledRule> rules = new ArrayList<>();
    List<ValidationError> errors = new ArrayList<>();
    for (int i = 0; i < policy.rules().size(); i++) {
      Policy.Rule rule = policy.rules().get(i);
      try {
        Optional<CelCondition> when =
            rule.when().isPresent()
                ? Optional.of(CelCondition.compile(rule.when().get()))
                : Optional.empty();
        rules.add(new CompiledRule(rule, when));
      } catch (CelCondition.ConditionException e) {
        errors.add(new ValidationError("/rules/" + i + "/when", e.reason()));
      }
    }
    return errors.isEmpty()
        ? new CompileResult(Optional.of(new CompiledPolicy(policy, rules)), List.of())
        : new CompileResult(Optional.empty(), errors);
  }

  /** Returns whether a condition reads {@code shell} or {@code edit}. */
  public static boolean readsCallViews(String condition) {
    return CelCondition.reads(condition, Set.of("shell", "edit"));
  }

  public Policy policy() {
    return policy;
  }

  /**
   * Returns whether any rule allows this tool under some condition. Other calls of the tool are
   * then denied.
   */
  boolean allows(Predicate<Policy.Rule> namesTool) {
    return rules.stream()
        .anyMatch(it -> it.rule().effect() == Policy.Effect.ALLOW && namesTool.test(it.rule()));
  }

  /** Evaluates each rule that matches the tool. */
  List<RuleEvaluation> evaluate(
      Predicate<Policy.Rule> namesTool, Supplier<Map<String, Object>> variables) {
    var applicable = rules.stream().filter(compiled -> namesTool.test(compiled.rule()));
    return applicable.map(compiled -> evaluate(compiled, variables)).toList();
  }

  /** Returns the windows of the history that the rules for a tool read. */
  Stream<ActionHistory.Window> windows(Predicate<Policy.Rule> namesTool) {
    return historyRules.stream()
        .filter(it -> namesTool.test(it.rule()))
        .flatMap(it -> it.when().orElseThrow().windows().stream());
  }

  /** An action whose outcome is open counts, or does not, whichever restricts the call. */
  private static boolean holds(CelCondition when, Policy.Rule rule, Map<String, Object> variables)
      throws CelCondition.ConditionException {
    if (when.windows().isEmpty() || !(variables.get(CelHistory.NAME) instanceof ActionHistory it)) {
      return when.evaluate(variables);
    }
    boolean allows = rule.effect() == Policy.Effect.ALLOW;
    if (it.recorded()) {
      return allows;
    }
    for (var totals : List.of(it.possible(), it.certain())) {
      Map<String, Object> bound = new HashMap<>(variables);
      bound.put(CelHistory.NAME, new CelHistory(totals));
      if (when.evaluate(bound) != allows) {
        return !allows;
      }
    }
    return allows;
  }

  private RuleEvaluation evaluate(CompiledRule compiled, Supplier<Map<String, Object>> variables) {
    Policy.Rule rule = compiled.rule();
    String ruleName = policy.qualifiedName(rule);
    if (compiled.when().isEmpty()) {
      return new RuleEvaluation(ruleName, rule, policy.enforced(), true, Optional.empty());
    }
    try {
      CallAmount.Condition condition = it -> holds(compiled.when().orElseThrow(), rule, it);
      boolean holds =
          variables.get().get(CallAmount.NAME) instanceof CallAmount amount
              ? amount.evaluate(condition, variables.get(), rule.effect() == Policy.Effect.ALLOW)
              : condition.holds(variables.get());
      return new RuleEvaluation(ruleName, rule, policy.enforced(), holds, Optional.empty());
    } catch (CelCondition.ConditionException e) {
      // Fail closed: a restricting rule applies, and an allowing rule does not.
      boolean applies = rule.effect() != Policy.Effect.ALLOW;
      return new RuleEvaluation(
          ruleName, rule, policy.enforced(), applies, Optional.of(e.reason()));
    }
  }
}
