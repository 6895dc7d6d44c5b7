package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.approval.ApprovalTerms;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.run.ApprovalView.Escalation;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.definition.JsonHashes;
import io.signalbox.runtime.policy.GrantFinder;
import io.signalbox.runtime.policy.PolicyCheckResult;
import io.signalbox.runtime.policy.PolicyDecision;
import io.signalbox.runtime.run.state.TaskExecution;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Requests approvals for tool calls according to the tool's approval policy, unless a standing
 * grant covers the call.
 */
final class ToolApprovalHandler {
  private final DecisionContext context;

  ToolApprovalHandler(DecisionContext context) {
    this.context = context;
  }

  /**
   * Uses a covering grant, or else requests approval. Rules with the same approvers share one
   * request, and the others follow it. The approval is bound to the hash of the arguments and to
   * the tool.
   *
   * @param granted the rules that are already approved
   */
  void hold(
      TaskExecution execution, PolicyDecision.Held held, JsonNode arguments, Set<String> granted) {
    if (context.replays.isActive()) {
      context.replays.dispatchHeld(execution, held, arguments);
      return;
    }
    ToolDefinition tool = held.tool();
    PolicyCheckResult.RequireApproval first = held.approvals().getFirst();
    String agent = context.policy.agent(execution);
    Optional<StandingGrant> grant =
        GrantFinder.answers(first.rule(), false)
            ? StandingGrantMatcher.finder(context).find(agent, tool, arguments)
            : Optional.empty();
    if (grant.isPresent()) {
      StandingGrantMatcher.recordUse(
          context, execution, grant.get(), tool, arguments, first.rule());
      Set<String> nowGranted = new TreeSet<>(granted);
      nowGranted.add(first.rule());
      switch (context.policy.decideAgain(execution, tool.name(), arguments, nowGranted)) {
        case PolicyDecision.Allowed allowed ->
            context.calls.dispatch(execution, allowed.tool(), arguments, nowGranted);
        case PolicyDecision.Held remaining -> hold(execution, remaining, arguments, nowGranted);
        case PolicyDecision.Refused refusal -> context.approvals.refuse(execution, refusal);
      }
      return;
    }
    List<PolicyCheckResult.RequireApproval> sameApprovers =
        held.approvals().stream().filter(it -> it.approvers().equals(first.approvers())).toList();
    ObjectNode details = Json.object();
    StandingGrantMatcher.finder(context)
        .findOutdated(agent, tool, arguments)
        .forEach(it -> details.withArrayProperty("outdatedGrants").add(it));
    requestApproval(execution, tool, arguments, agent, sameApprovers, granted, details);
  }

  /** Requests one approval for these rules, and shows the further details with it. */
  void requestApproval(
      TaskExecution execution,
      ToolDefinition tool,
      JsonNode arguments,
      String agent,
      List<PolicyCheckResult.RequireApproval> approvals,
      Set<String> granted,
      ObjectNode furtherDetails) {
    ApprovalPolicy policy = tool.approval().orElse(ApprovalPolicy.PLAIN);
    context.record(
        new RunEvent.ApprovalRequested(
            execution.id(),
            execution.task(),
            context.approvals.approvalId(execution),
            "Call " + tool.name(),
            details(tool, agent, approvals).setAll(furtherDetails),
            Optional.of(tool.name()),
            Optional.of(arguments),
            Optional.of(JsonHashes.of(arguments)),
            Optional.of(tool.risk().text()),
            context.approvals.requester(),
            context.approvals.approvers(approvals.getFirst().approvers()),
            policy.quorum(),
            policy.expires().map(context.now::plus),
            policy.escalate().stream()
                .map(
                    step ->
                        new Escalation(
                            context.now.plus(step.after()),
                            step.to(),
                            Optional.of(step.channels())))
                .toList(),
            policy.channels(),
            Optional.of(
                new ApprovalTerms(
                    approvals.stream().map(PolicyCheckResult.RequireApproval::rule).toList(),
                    List.copyOf(granted),
                    policy.reasonRequired(),
                    context.approvals.excludedApprovers(
                        policy.excludeOwner() ? owners(agent) : List.of()),
                    policy.delegable(),
                    Optional.of(reasons(approvals))))));
  }

  private List<String> owners(String agent) {
    List<String> owners = new ArrayList<>();
    Optional.ofNullable(context.rules.agents().get(agent))
        .flatMap(AgentDefinition::owner)
        .ifPresent(owners::add);
    return owners;
  }

  private static JsonNode reasons(List<PolicyCheckResult.RequireApproval> approvals) {
    var reasons = Json.object();
    approvals.forEach(it -> reasons.put(it.rule(), it.reason()));
    return reasons;
  }

  private static ObjectNode details(
      ToolDefinition tool, String agent, List<PolicyCheckResult.RequireApproval> approvals) {
    var details = Json.object().put("description", tool.description());
    details.set("reasons", PolicyDecision.reasons(approvals));
    ApprovedTools.recordIn(details, tool);
    return agent.isEmpty() ? details : details.put("agent", agent);
  }
}
