package io.signalbox.runtime.policy;

import io.signalbox.protocol.policy.Policy.Effect;
import io.signalbox.runtime.policy.condition.PolicySet;
import io.signalbox.runtime.policy.condition.RuleEvaluation;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies the tenant's policies. Deny overrides ask, and ask overrides allow. If any rule allows a
 * tool, calls of that tool that no rule allows are denied. Shadow policies only leave notes of what
 * they would have decided.
 */
final class PolicyRulesCheck implements PolicyCheck {
  static final String DEFAULT_DENY = "policy:default-deny";

  @Override
  public PolicyCheckResult evaluate(PolicyRequest request) {
    PolicySet policies = request.rules().accessRules().policies();
    List<RuleEvaluation> findings = PolicyEngine.findings(request);
    List<PolicyCheckResult> results = new ArrayList<>();
    results.addAll(evaluateRules(request, policies, findings, true));
    for (PolicyCheckResult shadow : evaluateRules(request, policies, findings, false)) {
      addShadowNote(shadow, results);
    }
    return results.isEmpty() ? PolicyCheckResult.NONE : new PolicyCheckResult.Multiple(results);
  }

  private static List<PolicyCheckResult> evaluateRules(
      PolicyRequest request, PolicySet policies, List<RuleEvaluation> all, boolean enforced) {
    List<RuleEvaluation> findings =
        all.stream().filter(it -> it.applies() && it.enforced() == enforced).toList();
    List<PolicyCheckResult> results = new ArrayList<>();
    findings.stream()
        .filter(it -> it.rule().effect() == Effect.DENY)
        .findFirst()
        .ifPresent(it -> results.add(new PolicyCheckResult.Refuse(it.ruleName(), it.reason())));
    boolean allowed = findings.stream().anyMatch(it -> it.rule().effect() == Effect.ALLOW);
    if (results.isEmpty() && !allowed && policies.deniesByDefault(request::isNamedBy, enforced)) {
      results.add(
          new PolicyCheckResult.Refuse(
              DEFAULT_DENY, "no policy rule allows this call of " + request.tool()));
    }
    for (RuleEvaluation it : findings) {
      if (it.rule().effect() == Effect.ASK) {
        results.add(
            new PolicyCheckResult.RequireApproval(
                it.ruleName(), it.rule().approvers(), it.reason()));
      } else if (it.rule().effect() == Effect.ALLOW) {
        results.add(new PolicyCheckResult.Allow(it.ruleName()));
      }
    }
    return results;
  }

  private static void addShadowNote(PolicyCheckResult shadow, List<PolicyCheckResult> notes) {
    switch (shadow) {
      case PolicyCheckResult.Refuse it ->
          notes.add(new PolicyCheckResult.Note(it.rule(), "would refuse: " + it.reason()));
      case PolicyCheckResult.RequireApproval it ->
          notes.add(new PolicyCheckResult.Note(it.rule(), "would ask: " + it.reason()));
      case PolicyCheckResult.Allow _, PolicyCheckResult.Abstain _, PolicyCheckResult.Note _ -> {}
      case PolicyCheckResult.Multiple it -> it.all().forEach(one -> addShadowNote(one, notes));
    }
  }
}
