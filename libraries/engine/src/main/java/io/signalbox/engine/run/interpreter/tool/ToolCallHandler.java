package io.signalbox.engine.run.interpreter.tool;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.policy.ChangedEffectCheck;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.run.interpreter.authorization.ActionClaimer;
import io.signalbox.engine.run.interpreter.authorization.PseudonymRestorer;
import io.signalbox.engine.run.interpreter.authorization.ToolCallAuthorizer;
import io.signalbox.engine.run.interpreter.call.CallRefuser;
import io.signalbox.engine.run.interpreter.call.CallSender;
import io.signalbox.engine.run.interpreter.call.ChildRunHandler;
import io.signalbox.engine.run.interpreter.call.OutgoingCall;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.job.JobToolDetails;
import io.signalbox.engine.run.state.CallApprovals;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Optional;

/**
 * Takes the tool calls of workflows, agents and jobs to the gate. Once a call is permitted, it
 * handles the tools that the run executes itself.
 */
public record ToolCallHandler(
    DecisionContext context,
    ToolCallAuthorizer policies,
    CallRefuser refuser,
    CallSender calls,
    ChildRunHandler children,
    BuiltInToolCalls builtInTools) {

  /** Carries out the decision on a new call, unless its caller is owed an earlier outcome. */
  public void begin(TaskExecution execution, PolicyDecision decision, JsonNode written) {
    JsonNode arguments = restore(execution, decision, written);
    switch (policies
        .actions()
        .checkRepeat(execution, policies.agent(execution), decision, arguments)) {
      case ActionClaimer.RepeatCheck.Passed(PolicyDecision next) ->
          applyPolicy(execution, next, arguments);
      case ActionClaimer.RepeatCheck.Answered(String notice) ->
          refuser.failUnreported(execution, notice);
    }
  }

  /** Takes a new call to the gate, with the decision that has just been made on it. */
  public void applyPolicy(TaskExecution execution, PolicyDecision decision, JsonNode arguments) {
    String name = decision.permittedTool().map(ToolDefinition::name).orElse("");
    JsonNode restored = restore(execution, decision, arguments);
    send(execution, OutgoingCall.ofTool(name, restored, Optional.of(decision)));
  }

  /** A request is journalled as its caller wrote it, and was decided with its values. */
  private JsonNode restore(TaskExecution execution, PolicyDecision decision, JsonNode arguments) {
    return decision
        .permittedTool()
        .flatMap(it -> PseudonymRestorer.of(context, execution, CallKind.TOOL, it.name()))
        .map(it -> it.restore(arguments))
        .orElse(arguments);
  }

  /**
   * Takes a call of any kind back to the gate after a person has agreed to it, or its facts were
   * read.
   */
  public void continueApproved(TaskExecution execution, OutgoingCall call) {
    var interrupted = CallApprovals.of(execution).interrupted();
    var continued =
        interrupted.map(it -> call.continuing(it.key(), it.number(), "it was approved"));
    send(execution, continued.orElse(call));
  }

  private void send(TaskExecution execution, OutgoingCall request) {
    calls.send(
        execution, request, (call, awaitsRecording) -> prepare(execution, call, awaitsRecording));
  }

  /** An approver who edits the arguments must not be able to choose scopes or trust. */
  private Optional<JsonNode> prepare(
      TaskExecution execution, TaskState.Calling call, boolean awaitsRecording) {
    if (call.kind() == CallKind.TOOL && startsChild(execution, call.arguments())) {
      return Optional.empty();
    }
    return call.tool()
        .filter(InternalTools::isInternal)
        .filter(it -> !(awaitsRecording && ReplayHandler.startsAgents(it)))
        .map(it -> builtInTools.prepare(execution, it, call.arguments()))
        .orElse(Optional.of(call.arguments()));
  }

  /** Starts the child run that a job's call stands for, and returns whether there is one. */
  private boolean startsChild(TaskExecution execution, JsonNode arguments) {
    Optional<JsonNode> child =
        JobEventApplier.delivery(execution)
            .flatMap(it -> JobToolDetails.read(it.about()).child())
            .filter(_ -> !context.isReplay());
    if (child.isPresent()) {
      if (arguments.equals(execution.asked().orElseThrow().arguments())) {
        children.begin(execution, child.get());
      } else {
        String reason = "the approver wants it called with " + arguments;
        refuser.refuse(execution, new PolicyDecision.Refused(ChangedEffectCheck.RULE, reason));
      }
    }
    return child.isPresent();
  }
}
