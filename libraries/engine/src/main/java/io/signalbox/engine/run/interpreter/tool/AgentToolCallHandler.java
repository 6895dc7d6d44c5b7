package io.signalbox.engine.run.interpreter.tool;

import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.run.interpreter.agent.AgentLoopDetector;
import io.signalbox.engine.run.interpreter.agent.AgentRetryHandler;
import io.signalbox.engine.run.interpreter.agent.GuardrailSelector;
import io.signalbox.engine.run.interpreter.authorization.ToolCallAuthorizer;
import io.signalbox.engine.run.interpreter.call.CallFinder;
import io.signalbox.engine.run.interpreter.call.PlanningCallHandler;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunWaits;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.tool.InternalTools;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides and journals the tool calls that the gateway's own agents request. */
public record AgentToolCallHandler(
    DecisionContext context,
    AgentRetryHandler agentRetries,
    ToolCallAuthorizer policies,
    PlanningCallHandler planning,
    AgentMessageHandler messages,
    ToolCallHandler toolCalls) {
  public Optional<Refusal> onToolRequest(RunInput.ToolRequested request) {
    Optional<TaskExecution> requester = CallFinder.find(context.state(), request.agentKey());
    if (requester.isEmpty()
        || !(requester.get().work() instanceof TaskState.Calling call)
        || call.kind() != CallKind.AGENT) {
      return Optional.of(
          new Refusal.NotFound("No agent call " + request.agentKey() + " is in progress."));
    }
    TaskExecution agent = requester.get();
    // The session repeats a request that has overtaken the write before it.
    if (hasRequested(agent, request.callId())
        || request.after().filter(it -> !hasRequested(agent, it)).isPresent()
        || planning.awaitsPlan(agent, call, request)
        || planning.awaitsDirectory(agent, call, request)) {
      return Optional.empty();
    }
    PolicyDecision decision =
        checkLoopGuardrail(agent, call, request)
            .or(() -> AgentLoopDetector.refusal(context, agent, call, request))
            .or(
                () ->
                    context
                        .rules()
                        .tool(request.tool())
                        .filter(InternalTools::sendsMessage)
                        .flatMap(it -> messages.checkMessage(agent, call, it, request.arguments())))
            .orElseGet(() -> decide(agent, call, request));
    var origin =
        new TaskExecution.ToolCallOrigin(
            request.session(), request.callId(), request.tool(), request.arguments());
    if (decision instanceof PolicyDecision.Refused refusal) {
      if (!refusal.notes().isEmpty()) {
        policies.recordDecision(agent, call.target(), request.tool(), request.arguments(), refusal);
      }
      context.recordRequest(agent, origin, refusal.rule(), Optional.of(refusal.reason()));
    } else {
      long id = context.recordRequest(agent, origin, decision.rule(), Optional.empty());
      if (!decision.notes().isEmpty()) {
        policies.recordDecision(
            context.state().get(id), call.target(), request.tool(), request.arguments(), decision);
      }
      if (!agentRetries.tryAnswer(context.state().get(id))) {
        toolCalls.begin(context.state().get(id), decision, request.arguments());
      }
    }
    return Optional.empty();
  }

  private boolean hasRequested(TaskExecution agent, String callId) {
    return agent.children().stream()
        .map(context.state()::get)
        .flatMap(child -> child.asked().stream())
        .anyMatch(asked -> asked.callId().equals(callId));
  }

  /** A guardrail may limit how often an agent repeats the same call for one message. */
  private Optional<PolicyDecision> checkLoopGuardrail(
      TaskExecution agent, TaskState.Calling call, RunInput.ToolRequested request) {

    return GuardrailSelector.findLoopViolation(
            context.rules(), context.state(), agent, call.target(), request)
        .map(
            guardrail ->
                new PolicyDecision.Refused(
                    "guardrail:" + guardrail, "the same call was made too often for one message"));
  }

  private PolicyDecision decide(
      TaskExecution agent, TaskState.Calling call, RunInput.ToolRequested request) {
    AgentDefinition own = context.rules().agents().get(call.target());
    var limits = own == null ? AgentDefinition.Limits.STANDARD : own.limits();
    int max = context.bounds().toolCallsPerMessage().orElse(limits.maxToolCalls());
    Stream<TaskExecution> children = agent.children().stream().map(context.state()::get);
    if (children.filter(it -> !RunWaits.isOneWay(it)).count() >= max) {
      String reason = "more than " + max + " tool calls for one message";
      return new PolicyDecision.Refused("tool-calls-per-message", reason);
    }
    return policies.decideAgentCall(agent, call, request);
  }
}
