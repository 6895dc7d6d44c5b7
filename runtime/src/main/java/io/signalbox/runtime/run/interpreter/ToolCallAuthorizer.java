package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.TaintContext;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.policy.PolicyDecision;
import io.signalbox.runtime.policy.PolicyEngine;
import io.signalbox.runtime.policy.PolicyRequest;
import io.signalbox.runtime.run.state.JobEventApplier;
import io.signalbox.runtime.run.state.RunStartInfo;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Submits a run's tool calls to the policy engine, together with the run's context. */
final class ToolCallAuthorizer {
  private final DecisionContext context;

  ToolCallAuthorizer(DecisionContext context) {
    this.context = context;
  }

  /**
   * Returns the decision on a call.
   *
   * @param agent the requesting agent; empty for a workflow's own task
   */
  PolicyDecision decide(String agent, String tool, JsonNode arguments) {
    return PolicyEngine.decide(policyRequest(agent, tool, arguments, Optional.empty(), Set.of()));
  }

  /** Returns the decision on an agent's call, taking into account the content that it has read. */
  PolicyDecision decideAgentCall(
      TaskExecution caller, TaskState.Calling call, RunInput.ToolRequested request) {
    return PolicyEngine.decide(
        new AgentTaskPlans(context.rules, context.state(), caller)
            .applyTo(agentRequest(caller, call, request)));
  }

  /** Builds the policy engine's request for an agent's call, with the content that it has read. */
  PolicyRequest agentRequest(
      TaskExecution caller, TaskState.Calling call, RunInput.ToolRequested request) {
    return policyRequest(
        call.target(),
        request.tool(),
        request.arguments(),
        Optional.of(TaintSources.taintContext(context, caller, call, request.shownContents())),
        Set.of());
  }

  /** Records what the policies decided, and what shadow policies would have decided. */
  void recordDecision(
      TaskExecution execution,
      String agent,
      String tool,
      JsonNode arguments,
      PolicyDecision decision) {
    boolean workflowRefused = decision instanceof PolicyDecision.Refused && agent.isEmpty();
    if (workflowRefused || decision.rule().startsWith("policy:") || !decision.notes().isEmpty()) {
      String decisionName =
          switch (decision) {
            case PolicyDecision.Allowed _ -> "allowed";
            case PolicyDecision.Held _ -> "held";
            case PolicyDecision.Refused _ -> "refused";
          };
      context.record(
          new RunEvent.CallJudged(
              execution.id(),
              execution.task(),
              tool,
              decisionName,
              decision.rule(),
              decision.notes().stream().map(it -> it.rule() + " " + it.text()).toList(),
              workflowRefused ? Optional.of(arguments) : Optional.empty()));
    }
  }

  /**
   * Returns the decision on a held call after it was approved.
   *
   * @param granted the rules whose approval was given for exactly these arguments
   */
  PolicyDecision decideAgain(
      TaskExecution execution, String tool, JsonNode arguments, Set<String> granted) {
    return JobEventApplier.delivery(execution)
        .map(_ -> context.jobs.toolCalls().decideAgain(execution, tool, arguments, granted))
        .orElseGet(
            () ->
                PolicyEngine.decide(
                    policyRequest(agent(execution), tool, arguments, Optional.empty(), granted)));
  }

  /** Returns the requesting agent; empty for a workflow's own call. */
  String agent(TaskExecution execution) {
    TaskExecution parent =
        execution.asked().isPresent() ? context.state().live().get(execution.parent()) : null;
    return parent != null
            && parent.work() instanceof TaskState.Calling call
            && call.kind() != CallKind.JOB
        ? call.target()
        : "";
  }

  /** Builds the policy engine's request for a call. */
  PolicyRequest policyRequest(
      String agent,
      String tool,
      JsonNode arguments,
      Optional<TaintContext> taintContext,
      Set<String> granted) {
    RunStartInfo startInfo = context.state().begun().orElseThrow();
    return new PolicyRequest(
        context.rules,
        agent.isEmpty()
            ? new PolicyRequest.Requester.Workflow()
            : new PolicyRequest.Requester.Agent(agent),
        new PolicyRequest.Run(
                context.run.id(),
                startInfo.workflow(),
                RunCallers.starter(context),
                startInfo.labels(),
                context.state().usage())
            .below(startInfo.ancestorNamespaces()),
        tool,
        arguments,
        taintContext,
        granted,
        context.now,
        List.of());
  }
}
