package io.signalbox.runtime.policy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.runtime.taint.ObservedContent;
import io.signalbox.runtime.taint.ProposedCall;
import io.signalbox.runtime.taint.TaintAnalyzer;
import io.signalbox.runtime.taint.TaintContext;
import io.signalbox.runtime.taint.TaintFinding;
import io.signalbox.runtime.taint.TaintFinding.Steered;
import io.signalbox.runtime.taint.TaintPolicy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Applies the tenant's taint rules to calls that untrusted content has steered. */
final class TaintCheck implements PolicyCheck {
  static final String RULE = "taint-steered";
  static final String RULE_OF_TWO = "rule-of-two";

  @Override
  public PolicyCheckResult evaluate(PolicyRequest request) {
    Optional<ToolDefinition> tool = request.definition();
    Optional<TaintContext> setting = request.taintContext();
    // Data that stays inside the gateway keeps its taint label and is checked when it would leave.
    if (tool.isEmpty() || setting.isEmpty() || InternalTools.isInternal(tool.get())) {
      return PolicyCheckResult.NONE;
    }
    TaintPolicy.EffectivePolicy terms =
        request
            .rules()
            .taint()
            .resolve(
                tool.get(),
                request.run().workflow().namespace(),
                request.run().ancestors(),
                request.requester() instanceof PolicyRequest.Requester.Agent(String name)
                    ? name
                    : "");
    TaintPolicy.Action action = terms.onSteered();
    if (action == TaintPolicy.Action.IGNORE) {
      return PolicyCheckResult.NONE;
    }
    TaintFinding finding =
        TaintAnalyzer.analyze(setting.get(), new ProposedCall(tool.get(), request.arguments()));
    if (finding.isClean()) {
      return checkRuleOfTwo(terms, tool.get(), setting.get());
    }
    return switch (action) {
      case ASK ->
          new PolicyCheckResult.RequireApproval(
              RULE, terms.approvers(), describe(finding), Optional.of(detail(finding, terms)));
      case BLOCK -> new PolicyCheckResult.Refuse(RULE, describe(finding));
      case ALLOW -> new PolicyCheckResult.Note(RULE, describe(finding));
      case IGNORE -> PolicyCheckResult.NONE;
    };
  }

  /**
   * Without approval, a call may combine at most two of untrusted input, sensitive data and an
   * external effect.
   */
  private static PolicyCheckResult checkRuleOfTwo(
      TaintPolicy.EffectivePolicy terms, ToolDefinition tool, TaintContext setting) {
    boolean external = tool.risk() != ToolRisk.READ || tool.trust().outside();
    List<String> sensitive =
        setting.contents().stream()
            .filter(ObservedContent::sensitive)
            .map(ObservedContent::source)
            .toList();
    boolean untrusted =
        setting.contents().stream().anyMatch(it -> it.trust() == ObservedContent.Trust.UNTRUSTED);
    if (!external || !untrusted || sensitive.isEmpty()) {
      return PolicyCheckResult.NONE;
    }
    String reason =
        "untrusted content and sensitive data (%s) were read, and the call reaches outside"
            .formatted(String.join(", ", sensitive));
    return switch (terms.ruleOfTwo()) {
      case ASK -> new PolicyCheckResult.RequireApproval(RULE_OF_TWO, terms.approvers(), reason);
      case BLOCK -> new PolicyCheckResult.Refuse(RULE_OF_TWO, reason);
      case ALLOW, IGNORE -> new PolicyCheckResult.Note(RULE_OF_TWO, reason);
    };
  }

  private static String describe(TaintFinding finding) {
    return finding.steered().stream().map(TaintCheck::describe).collect(Collectors.joining("; "));
  }

  private static String describe(Steered it) {
    String subject = it.argument().isEmpty() ? "the call itself" : it.argument();
    return "%s: %s (%s)".formatted(subject, it.why(), String.join(", ", it.sources()));
  }

  private static JsonNode detail(TaintFinding finding, TaintPolicy.EffectivePolicy terms) {
    ObjectNode detail = Json.object();
    detail.set("steered", Json.tree(finding.steered()));
    if (!terms.rules().isEmpty()) {
      detail.set("rules", Json.tree(terms.rules()));
    }
    return detail;
  }
}
