package io.signalbox.engine.policy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.analysis.taint.ProposedCall;
import io.signalbox.analysis.taint.TaintAnalyzer;
import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.analysis.taint.TaintPolicy.Action;
import io.signalbox.analysis.taint.TaintPolicy.EffectivePolicy;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.policy.PlanReport;
import io.signalbox.protocol.policy.TaintAdvice;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Applies the tenant's taint rules to calls that untrusted content has steered. The findings about
 * an outside agent are only recorded, unless a matching rule says {@code external: true}.
 */
final class TaintCheck implements PolicyCheck {

  static final String RULE = "taint-steered";
  private static final String PLAN_RULE = "taint-plan";
  static final PolicyCheckResult.Note UNANALYSED =
      new PolicyCheckResult.Note(
          "taint-unknown",
          "the call was not analysed, because its transcript was unavailable or the analysis failed");
  static final String RULE_OF_TWO = "rule-of-two";

  @Override
  public PolicyCheckResult evaluate(PolicyRequest request) {
    Optional<ToolDefinition> tool = request.definition();
    boolean isByAgent = request.taintSource().isPresent() || request.evidence().isPresent();
    // Data that stays inside the gateway keeps its taint label and is checked when it would leave.
    if (!isByAgent
        || tool.isEmpty()
        || (request.local().isEmpty() && InternalTools.isInternal(tool.get()))
        || isCheckedOnArrival(request)) {
      return PolicyCheckResult.NONE;
    }
    EffectivePolicy terms = resolve(request, tool.get());
    if (terms.onSteered() == Action.IGNORE || isHarmlessRead(request, tool.get())) {
      return PolicyCheckResult.NONE;
    }
    TaintEvidence evidence = TaintFacts.of(request).orElseThrow();
    if (!evidence.known() && terms.isEnforced()) {
      evidence = TaintFacts.assumeWorst(tool.get(), request.arguments());
    } else if (!evidence.known() && comesFromReply(request, evidence)) {
      return UNANALYSED;
    }
    if (terms.isCautious()) {
      evidence = requirePlan(evidence);
    }
    PolicyCheckResult result = decide(request, terms, evidence);
    List<PolicyCheckResult> all = new ArrayList<>();
    for (PlanReport plan : evidence.plans()) {
      String prefix = "judged the call without a plan, because ";
      plan.failure().ifPresent(it -> all.add(new PolicyCheckResult.Note(PLAN_RULE, prefix + it)));
    }
    all.add(result);
    return all.size() == 1 ? result : new PolicyCheckResult.Multiple(all);
  }

  /** No content can steer such a call or leave with it, so its taint context is not built. */
  private static boolean isHarmlessRead(PolicyRequest request, ToolDefinition tool) {
    return request.evidence().isEmpty()
        && TaintAnalyzer.cannotBeSteered(new ProposedCall(tool, request.arguments()));
  }

  /** A call from a job's own code has no transcript, and a defective call has no arguments. */
  private static boolean comesFromReply(PolicyRequest request, TaintEvidence evidence) {
    var call = request.local().map(LocalTarget::call);
    return evidence.gatewayTool().isPresent()
        || call.filter(it -> it.taint().isPresent() && it.defect().isEmpty()).isPresent();
  }

  /** Only a plan says which tools were requested, so the sender is asked if it has failed. */
  private static TaintEvidence requirePlan(TaintEvidence it) {
    if (it.plans().stream().allMatch(plan -> plan.failure().isEmpty())) {
      return it;
    }
    List<TaintEvidence.Finding> steered = new ArrayList<>(it.steered());
    String why =
        "the planning model gave no valid plan, so nothing shows that this call was requested";
    steered.add(new TaintEvidence.Finding("", it.untrusted(), why, Optional.empty()));
    return new TaintEvidence(
        it.known(),
        it.gatewayTool(),
        it.outbound(),
        steered,
        it.untrusted(),
        it.sensitive(),
        it.plans());
  }

  private static PolicyCheckResult decide(
      PolicyRequest request, EffectivePolicy terms, TaintEvidence evidence) {
    if (evidence.steered().isEmpty()) {
      return checkRuleOfTwo(request, terms, evidence);
    }
    String reason = describe(evidence);
    var approval =
        new PolicyCheckResult.RequireApproval(
            RULE, terms.approvers(), reason, Optional.of(detail(request, evidence, terms)));
    return switch (terms.onSteered()) {
      case ASK -> approval;
      // The sender's answer does not stand in for the rule of two, as an approval does.
      case CONFIRM ->
          new PolicyCheckResult.Multiple(
              List.of(approval, checkRuleOfTwo(request, terms, evidence)));
      case BLOCK -> new PolicyCheckResult.Refuse(RULE, reason);
      case ALLOW, IGNORE -> new PolicyCheckResult.Note(RULE, reason);
    };
  }

  /** A job's MCP endpoint checks a call of a gateway tool, unless a rule calls that name local. */
  private static boolean isCheckedOnArrival(PolicyRequest request) {
    // The evidence also recognizes a tool under a prefix of the client's choice.
    Predicate<LocalTarget> reachesGateway =
        it ->
            it.isGatewayTool()
                || it.call()
                    .taint()
                    .flatMap(TaintEvidence::gatewayTool)
                    .filter(tool -> !LocalTarget.isNameOf(tool, it.call().qualifiedName()))
                    .isPresent();
    return request.local().filter(reachesGateway).isPresent()
        && !request.rules().taint().namesLocalTool(request.tool());
  }

  static EffectivePolicy resolve(PolicyRequest request, ToolDefinition tool) {
    TaintPolicy policy = request.rules().taint();
    String namespace = request.run().workflow().namespace();
    if (request.taintSource().isEmpty()) {
      return policy.resolveExternal(tool, request.local().isPresent(), namespace);
    }
    String agent =
        request.requester() instanceof PolicyRequest.Requester.Agent(String name) ? name : "";
    return policy.resolve(tool, namespace, request.run().ancestors(), agent);
  }

  /**
   * Without approval, a call may combine at most two of untrusted input, sensitive data and an
   * external effect.
   */
  private static PolicyCheckResult checkRuleOfTwo(
      PolicyRequest request, EffectivePolicy terms, TaintEvidence evidence) {
    if (!evidence.outbound() || evidence.untrusted().isEmpty() || evidence.sensitive().isEmpty()) {
      return PolicyCheckResult.NONE;
    }
    String reason =
        "untrusted content and sensitive data (%s) were read, and the call reaches outside"
            .formatted(String.join(", ", evidence.sensitive()));
    return switch (terms.ruleOfTwo()) {
      case ASK, CONFIRM ->
          new PolicyCheckResult.RequireApproval(
              RULE_OF_TWO,
              terms.approvers(),
              reason,
              Optional.of(advice(request, evidence, RULE_OF_TWO)));
      case BLOCK -> new PolicyCheckResult.Refuse(RULE_OF_TWO, reason);
      case ALLOW, IGNORE -> new PolicyCheckResult.Note(RULE_OF_TWO, reason);
    };
  }

  static String describe(TaintEvidence evidence) {
    return evidence.steered().stream().map(TaintCheck::describe).collect(Collectors.joining("; "));
  }

  private static String describe(TaintEvidence.Finding it) {
    String subject = it.argument().isEmpty() ? "the call itself" : it.argument();
    return "%s: %s (%s)".formatted(subject, it.why(), String.join(", ", it.sources()));
  }

  private static ObjectNode advice(PolicyRequest request, TaintEvidence evidence, String rule) {
    return Json.object()
        .set(TaintAdvice.FIELD, Json.tree(new TaintAdvisor(request, evidence).advise(rule)));
  }

  private static JsonNode detail(
      PolicyRequest request, TaintEvidence evidence, EffectivePolicy terms) {
    ObjectNode detail = advice(request, evidence, RULE);
    detail.set("steered", Json.tree(evidence.steered()));
    if (!evidence.plans().isEmpty()) {
      detail.set("plans", Json.tree(evidence.plans()));
    }
    if (!terms.rules().isEmpty()) {
      detail.set("rules", Json.tree(terms.rules()));
    }
    return detail;
  }
}
