package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.plan.PlannerInput;
import io.signalbox.analysis.plan.PlannerPrompt;
import io.signalbox.analysis.taint.ProposedCall;
import io.signalbox.analysis.taint.TaintContext;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.policy.PolicyRequest;
import io.signalbox.engine.policy.TaintFacts;
import io.signalbox.engine.policy.condition.CallFacts;
import io.signalbox.engine.run.interpreter.agent.AgentTaskPlans;
import io.signalbox.engine.run.interpreter.agent.RecipientDirectories;
import io.signalbox.engine.run.interpreter.authorization.ToolCallAuthorizer;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.transcript.PlannerModel;
import java.util.Optional;

/**
 * Has a model state the plan of an agent's task before its first effect is decided, and looks
 * recipients up in directories. The agent's request is not journalled meanwhile: its session sends
 * it again when the plan has arrived. A node of an earlier version can therefore never release a
 * call that has not been judged.
 */
public record PlanningCallHandler(
    DecisionContext context, ToolCallAuthorizer policies, CallGate gate) {
  /** Starts the planning call if it is needed, and returns whether the request must wait for it. */
  public boolean awaitsPlan(
      TaskExecution caller, TaskState.Calling call, RunInput.ToolRequested wanted) {
    if (!context.rules().taint().hasPlans()) {
      return false;
    }
    AgentTaskPlans plans = new AgentTaskPlans(context.rules(), context.state(), caller);
    PolicyRequest request = policies.agentRequest(caller, call, wanted);
    Optional<String> model = plans.requiredPlanner(request);
    if (model.isPresent() && plans.planningCall().isEmpty()) {
      PlannerInput input = plans.plannerInput(request.taintContext().orElseThrow());
      start(plans.rootTask(), model.get(), input);
    }
    return model.isPresent();
  }

  /**
   * Starts the missing lookups of recipients, and returns whether the request must wait for one. A
   * lookup is made only if the agent could make it without an approval.
   */
  public boolean awaitsDirectory(
      TaskExecution caller, TaskState.Calling call, RunInput.ToolRequested wanted) {
    RecipientDirectories directories = new RecipientDirectories(context, caller);
    if (directories.directories(wanted).isEmpty() || context.isReplay()) {
      return false;
    }
    PolicyRequest request = policies.agentRequest(caller, call, wanted);
    if (TaintFacts.isIgnored(request)) {
      return false;
    }
    TaintContext read = request.taintContext().orElseThrow();
    for (ProposedCall lookup : directories.findMissing(wanted, read)) {
      String tool = lookup.tool().name();
      if (policies.decideLookup(call.target(), lookup) instanceof PolicyDecision.Allowed allowed) {
        gate.lookUp(
            directories.lookups(),
            new CallFacts.Lookup(tool, lookup.arguments()),
            "taint-directory",
            allowed);
      }
    }
    return !directories.lookups().open().isEmpty();
  }

  /** The call is not repeated if its answer is lost, because the task can go on without a plan. */
  private void start(TaskExecution rootTask, String model, PlannerInput input) {
    long id = context.nextSeq();
    context.record(
        new RunEvent.ToolRequested(
            id,
            rootTask.id(),
            rootTask.task(),
            JobEventApplier.NO_SESSION,
            PlanningCalls.CALL_ID,
            PlanningCalls.NAME,
            Json.object().set(AgentTaskPlans.MESSAGES, Json.tree(input.messages())),
            "taint-plan",
            Optional.empty()));
    JsonNode with = Json.object().put("model", model).set("request", PlannerPrompt.request(input));
    gate.send(
        context.state().get(id),
        OutgoingCall.of(CallKind.MODEL, model, with, OnUnknownOutcome.FAIL)
            .withLease(context.now().plus(PlannerModel.LEASE)));
  }
}
