package io.signalbox.runtime.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.AccessCommand.Reply;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.policy.PolicyReplayRequest;
import io.signalbox.protocol.policy.PolicySimulation;
import io.signalbox.protocol.run.Usage;
import io.signalbox.runtime.catalog.AccessRules;
import io.signalbox.runtime.catalog.TenantRules;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.policy.GrantFinder;
import io.signalbox.runtime.policy.LocalTarget;
import io.signalbox.runtime.policy.PolicyDecision;
import io.signalbox.runtime.policy.PolicyEngine;
import io.signalbox.runtime.policy.PolicyRequest;
import io.signalbox.runtime.policy.condition.CompiledPolicy;
import io.signalbox.runtime.policy.condition.PolicySet;
import io.signalbox.runtime.policy.condition.RuleEvaluation;
import io.signalbox.runtime.replay.PolicyReplayer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Evaluates policies for a hypothetical call and reports every rule that was considered. It has no
 * side effects.
 */
final class PolicySimulator {
  private PolicySimulator() {}

  static Reply simulate(TenantRules rules, PolicySimulation call, Instant now) {
    List<ValidationError> errors = new ArrayList<>();
    TenantRules candidateRules = withCandidates(rules, call.policies(), errors);
    if (!errors.isEmpty()) {
      return new Reply.Refused(new Refusal.Invalid("A policy cannot be compiled.", errors));
    }
    PolicyRequest question = question(candidateRules, call, Set.of(), now);
    PolicyDecision verdict = PolicyEngine.decide(question);
    ObjectNode result = Json.object();
    Set<String> granted = new HashSet<>();
    while (verdict instanceof PolicyDecision.Held held) {
      Optional<StandingGrant> grant = findGrant(question, call, held);
      if (grant.isEmpty() || !granted.add(held.rule())) {
        break;
      }
      result.put("grant", grant.get().id());
      verdict = PolicyEngine.decide(question(candidateRules, call, granted, now));
    }
    result.put("decision", decisionName(verdict)).put("rule", verdict.rule());
    if (verdict instanceof PolicyDecision.Refused refused) {
      result.put("reason", refused.reason());
    } else if (verdict instanceof PolicyDecision.Held held) {
      result.set("approvers", Json.tree(held.approvers()));
    }
    var considered = result.putArray("rules");
    for (RuleEvaluation it : PolicyEngine.findings(question)) {
      ObjectNode entry = considered.addObject();
      entry.put("rule", it.ruleName()).put("effect", it.rule().effect().text());
      entry.put("mode", it.enforced() ? "enforce" : "shadow").put("applies", it.applies());
      it.error().ifPresent(reason -> entry.put("error", reason));
    }
    result.set(
        "shadow",
        Json.tree(verdict.notes().stream().map(it -> it.rule() + " " + it.text()).toList()));
    return new Reply.Document(result);
  }

  private static Optional<StandingGrant> findGrant(
      PolicyRequest question, PolicySimulation call, PolicyDecision.Held held) {
    if (!GrantFinder.answers(held.rule(), question.local().isPresent())) {
      return Optional.empty();
    }
    GrantFinder grants = new GrantFinder(question.rules(), question.at(), call.principal());
    return question.local().isPresent()
        ? grants.findLocal(call.principal(), question.local().get().call())
        : grants.find(call.agent().orElse(""), held.tool(), call.arguments());
  }

  /** Evaluates past calls against candidate policies. */
  static Reply replay(
      DecryptingRowReader rows,
      Connection connection,
      String tenant,
      PolicyReplayRequest request,
      TenantRules rules)
      throws SQLException {
    List<ValidationError> errors = new ArrayList<>();
    TenantRules candidateRules =
        withCandidates(rules, request.policies(), errors)
            .with(rules.taint().with(request.taintRules()));
    return errors.isEmpty()
        ? new Reply.Document(
            PolicyReplayer.replay(rows, connection, tenant, request, candidateRules))
        : new Reply.Refused(new Refusal.Invalid("A policy cannot be compiled.", errors));
  }

  private static String decisionName(PolicyDecision verdict) {
    return switch (verdict) {
      case PolicyDecision.Allowed _ -> "allow";
      case PolicyDecision.Held _ -> "ask";
      case PolicyDecision.Refused _ -> "deny";
    };
  }

  private static PolicyRequest question(
      TenantRules rules, PolicySimulation call, Set<String> granted, Instant now) {
    Optional<Caller.Behalf> behalf =
        call.onBehalfOf()
            .map(it -> new Caller.Behalf(it, rules.accessRules().roles().rolesOf(it, Set.of())));
    Membership membership =
        rules
            .accessRules()
            .roles()
            .teams()
            .resolve(call.principal(), Membership.claimed(Set.of(), call.team()));
    PolicyRequest request =
        new PolicyRequest(
            rules,
            call.agent()
                .<PolicyRequest.Requester>map(PolicyRequest.Requester.Agent::new)
                .orElseGet(PolicyRequest.Requester.Workflow::new),
            new PolicyRequest.Run(
                "simulation",
                new WorkflowRef(call.namespace(), call.workflow(), "simulation"),
                new Caller(call.principal(), Optional.of(call.roles()), behalf)
                    .withOwner(
                        new Owner(call.principal(), membership.payingTeam(), call.endUser())),
                call.labels(),
                Usage.NONE),
            call.localTool().orElse(call.tool()),
            call.arguments(),
            granted,
            call.at().orElse(now));
    return call.localTool()
        .map(name -> LocalToolCall.parse("", name, call.arguments().toString()))
        .map(it -> new LocalTarget(it.withWorkingDirectory(call.workingDirectory()), false))
        .map(request::asLocal)
        .orElse(request);
  }

  /** Returns the rules with the candidate policies added, each in enforce mode. */
  private static TenantRules withCandidates(
      TenantRules rules, List<Policy> candidates, List<ValidationError> errors) {
    PolicySet policies = rules.accessRules().policies();
    for (int i = 0; i < candidates.size(); i++) {
      Policy it = candidates.get(i);
      CompiledPolicy.CompileResult compiled =
          CompiledPolicy.compile(new Policy(it.name(), it.description(), "enforce", it.rules()));
      String pointer = "/policies/" + i;
      compiled
          .errors()
          .forEach(f -> errors.add(new ValidationError(pointer + f.pointer(), f.message())));
      if (compiled.policy().isPresent()) {
        policies = policies.with(compiled.policy().get());
      }
    }
    return rules.with(
        new AccessRules(rules.accessRules().roles(), policies, rules.accessRules().owners()));
  }
}
