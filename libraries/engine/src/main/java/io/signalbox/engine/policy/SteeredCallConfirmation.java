package io.signalbox.engine.policy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.CallProvenance;
import io.signalbox.analysis.taint.ProposedCall;
import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.engine.policy.PolicyCheckResult.RequireApproval;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.agent.SteeredValue;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.text.credential.CredentialMasker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns the approvals that taint rules with {@code confirm} require into questions for the sender
 * of the message. Every other approval stays with staff. All methods are pure.
 *
 * @param sender the key of the person who answers, to whom every answer is bound
 * @param answers the {@linkplain SteeredValue#answer answers} that the session remembers
 * @param showsPassages whether the sender may read the results of the agent's tools
 */
public record SteeredCallConfirmation(
    PolicyRequest request, String sender, List<String> answers, boolean showsPassages) {
  private static final int MAX_VALUES = 8;
  private static final int MAX_SOURCES = 3;
  private static final int MAX_LENGTH = 300;

  /** Returns the taint rule behind an approval, if the sender is asked in place of staff. */
  public static Optional<String> ruleOf(RequireApproval approval) {
    return Optional.of(approval.rule())
        .filter(it -> it.startsWith(SteeredValue.RULE_PREFIX))
        .map(it -> it.substring(SteeredValue.RULE_PREFIX.length()));
  }

  /** Returns whether the current rules let the sender answer this rule for an agent's call. */
  public static boolean mayConfirm(PolicyRequest request, String rule) {
    Optional<ToolDefinition> tool = request.definition().filter(it -> it.approvers().isEmpty());
    if (tool.isEmpty()
        || !(request.requester() instanceof PolicyRequest.Requester.Agent(String agent))) {
      return false;
    }
    var run = request.run();
    TaintPolicy.EffectivePolicy terms =
        request
            .rules()
            .taint()
            .resolve(tool.get(), run.workflow().namespace(), run.ancestors(), agent);
    TaintPolicy.Action action =
        switch (rule) {
          case TaintCheck.RULE -> terms.onSteered();
          case TaintCheck.RULE_OF_TWO -> terms.ruleOfTwo();
          default -> TaintPolicy.Action.ASK;
        };
    return action.compareTo(TaintPolicy.Action.CONFIRM) >= 0;
  }

  /** Returns the decision with the sender's questions, less those that have an answer. */
  public PolicyDecision applyTo(PolicyDecision.Held held) {
    List<RequireApproval> due = new ArrayList<>();
    for (RequireApproval approval : held.approvals()) {
      if (!mayConfirm(request, approval.rule())) {
        due.add(approval);
        continue;
      }
      List<SteeredValue> open = findUnconfirmed(approval);
      if (open.isEmpty()) {
        continue;
      }
      if (open.stream().allMatch(it -> isLastAnswer(it, false))) {
        return new PolicyDecision.Refused(
            approval.rule(),
            "the user has already declined this, and would have to state its values in a new message",
            held.notes());
      }
      String rule = SteeredValue.RULE_PREFIX + approval.rule();
      Optional<JsonNode> detail = Optional.of(Json.tree(shorten(open)));
      due.add(new RequireApproval(rule, approval.approvers(), open.getFirst().why(), detail));
    }
    return due.isEmpty()
        ? new PolicyDecision.Allowed("taint-confirmed", held.tool(), held.notes())
        : new PolicyDecision.Held(due.getFirst().rule(), held.tool(), due, held.notes());
  }

  private boolean isLastAnswer(SteeredValue value, boolean confirmed) {
    return answers.lastIndexOf(SteeredValue.answer(value.id(), confirmed))
        > answers.lastIndexOf(SteeredValue.answer(value.id(), !confirmed));
  }

  /**
   * A confirmation releases the whole call, so the sender must know that the list is incomplete.
   */
  private List<SteeredValue> shorten(List<SteeredValue> open) {
    if (open.size() <= MAX_VALUES) {
      return open;
    }
    List<SteeredValue> shown = new ArrayList<>(open.subList(0, MAX_VALUES - 1));
    shown.add(describeCall("more values are in doubt than are listed, so check every argument"));
    return shown;
  }

  private SteeredValue describeCall(String why) {
    return describe(new TaintEvidence.Finding("", List.of(), why, Optional.empty()));
  }

  /** An earlier answer confirms a value, but neither a further call nor a departure from a plan. */
  private List<SteeredValue> findUnconfirmed(RequireApproval approval) {
    if (approval.detail().filter(it -> it.has("steered")).isEmpty()) {
      return List.of(describeCall(approval.reason()));
    }
    boolean followsPlans =
        request.evidence().stream()
            .flatMap(it -> it.plans().stream())
            .allMatch(it -> it.differences().isEmpty());
    return approval
        .detail()
        .get()
        .path("steered")
        .valueStream()
        .map(it -> describe(Json.fromTree(it, TaintEvidence.Finding.class)))
        .filter(it -> it.argument().isEmpty() || !followsPlans || !isLastAnswer(it, true))
        .toList();
  }

  private SteeredValue describe(TaintEvidence.Finding finding) {
    return new SteeredValue(
        Sha256.hexOfLines(sender, Json.tree(scopeOf(finding.argument())).toString()),
        finding.argument(),
        CredentialMasker.excerpt(request.arguments().at(finding.argument()).asText(), MAX_LENGTH),
        finding.sources().reversed().stream().limit(MAX_SOURCES).toList(),
        CredentialMasker.excerpt(finding.why(), MAX_LENGTH),
        finding.passage().filter(_ -> showsPassages).map(CredentialMasker::mask));
  }

  /**
   * Returns what an answer is about. A recipient is the same for all tools of one risk, whereas an
   * amount or a text is confirmed only together with the call's recipients and objects.
   */
  private List<Object> scopeOf(String pointer) {
    ToolDefinition tool = request.definition().orElseThrow();
    JsonNode value = request.arguments().at(pointer);
    if (!value.isValueNode()) {
      return List.of(request.run().id(), tool.name(), request.arguments());
    }
    List<CallProvenance.Argument> all =
        CallProvenance.argumentsOf(new ProposedCall(tool, request.arguments()));
    if (all.stream()
        .anyMatch(
            it ->
                it.pointer().equals(pointer) && it.control() == CallProvenance.Control.RECIPIENT)) {
      return List.of(tool.risk(), value);
    }
    List<String> targets =
        all.stream()
            .filter(it -> it.control() != CallProvenance.Control.OTHER)
            .map(it -> it.pointer() + "=" + it.value())
            .sorted()
            .toList();
    return List.of(tool.name(), pointer, value, targets);
  }
}
