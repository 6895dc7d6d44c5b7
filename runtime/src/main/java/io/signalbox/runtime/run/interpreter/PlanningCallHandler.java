package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.plan.PlannerInput;
import io.signalbox.analysis.plan.PlannerPrompt;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.transcript.PlannerModel;
import io.signalbox.runtime.policy.PolicyRequest;
import io.signalbox.runtime.run.state.JobEventApplier;
import io.signalbox.runtime.run.state.PlanningCalls;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.Optional;

/**
 * Has a model state the plan of an agent's task before its first effect is decided. The agent's
 * request is not journalled meanwhile: its session sends it again when the plan has arrived. A node
 * of an earlier version can therefore never release a call that has not been judged.
 */
final class PlanningCallHandler {
  private PlanningCallHandler() {}

  /** Starts the planning call if it is needed, and returns whether the request must wait for it. */
  static boolean awaitsPlan(
      DecisionContext context,
      TaskExecution caller,
      TaskState.Calling call,
      RunInput.ToolRequested wanted) {
    if (!context.rules.taint().hasPlans()) {
      return false;
    }
    AgentTaskPlans plans = new AgentTaskPlans(context.rules, context.state(), caller);
    PolicyRequest request = context.policy.agentRequest(caller, call, wanted);
    Optional<String> model = plans.requiredPlanner(request);
    if (model.isPresent() && plans.planningCall().isEmpty()) {
      PlannerInput input = plans.plannerInput(request.taintContext().orElseThrow());
      start(context, plans.rootTask(), model.get(), input);
    }
    return model.isPresent();
  }

  /** The call is not repeated if its answer is lost, because the task can go on without a plan. */
  private static void start(
      DecisionContext context, TaskExecution rootTask, String model, PlannerInput input) {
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
            "taint-plan"));
    JsonNode with = Json.object().put("model", model).set("request", PlannerPrompt.request(input));
    if (context.heldCalls.holdIfFrozen(
        context.state().get(id),
        CallKind.MODEL,
        model,
        with,
        Optional.empty(),
        OnUnknownOutcome.FAIL,
        Optional.empty(),
        Optional.empty())) {
      return;
    }
    context.record(
        new RunEvent.CallDispatched(
            id,
            rootTask.task(),
            context.run.id() + "-" + id,
            1,
            CallKind.MODEL,
            model,
            with,
            Optional.empty(),
            OnUnknownOutcome.FAIL,
            context.now.plus(PlannerModel.LEASE),
            Optional.empty(),
            Optional.empty()));
  }
}
