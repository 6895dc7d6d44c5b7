package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.interpreter.agent.AgentMessageTree;
import io.signalbox.engine.run.interpreter.agent.AgentRetryHandler;
import io.signalbox.engine.run.interpreter.authorization.LocalCallHandler;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.task.TaskCanceller;
import io.signalbox.engine.run.state.CallEventApplier;
import io.signalbox.engine.run.state.CallUsage;
import io.signalbox.engine.run.state.RunWaits;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import java.util.List;
import java.util.Optional;

/**
 * Journals the outcome of a call. The answer of an agent also ends the calls that it still waits
 * for, and its task ends once every message between its agents is answered.
 */
public record CallSettler(
    DecisionContext context, TaskCanceller canceller, LocalCallHandler localCalls) {
  public void settle(
      TaskExecution execution, TaskState.Calling call, Outcome outcome, String settledBy) {
    settle(execution, call.key(), outcome, settledBy);
  }

  public void settle(TaskExecution execution, String key, Outcome outcome, String settledBy) {
    if (!execution.children().isEmpty()) {
      onAgentAnswered(execution);
    }
    Outcome decided =
        CallEventApplier.currentCall(context.state(), execution.id())
            .filter(call -> call.kind() == CallKind.MODEL)
            .map(call -> localCalls.onReply(execution, call.arguments(), outcome))
            .orElse(outcome);
    boolean isModelAnswer =
        execution.work() instanceof TaskState.Calling work
            && work.kind() == CallKind.MODEL
            && settledBy.equals("answer");
    context.settle(execution, key, decided, isModelAnswer ? CallKind.MODEL.text() : settledBy);
  }

  public void onTimeout(TaskExecution execution, TaskState.Calling call) {
    String detail =
        call.target() + " has not answered in time; its completed actions are not undone";
    settle(
        execution, call, new Outcome.Failed("timeout", 408, detail, Optional.empty()), "deadline");
  }

  /**
   * Cleans up after an agent has answered. Its one-way messages continue. The content that it read
   * stays until the task ends, because the receivers' calls are checked against it.
   */
  private void onAgentAnswered(TaskExecution execution) {
    List<TaskExecution> descendants =
        context.state().descendants(execution.id()).stream().map(context.state()::get).toList();
    if (execution.asked().isEmpty()
        && descendants.stream()
            .flatMap(it -> it.asked().stream())
            .noneMatch(it -> InternalTools.isDelegation(it.tool()))) {
      canceller.cancelBelow(execution.id(), "the agent has answered");
      return;
    }
    for (TaskExecution child : descendants) {
      if (child.parent() == execution.id()
          && AgentMessageTree.isOpen(child)
          && !RunWaits.isOneWay(child)) {
        if (child.work() instanceof TaskState.Calling call && call.kind() == CallKind.AGENT) {
          onTimeout(child, call);
        } else {
          canceller.cancelBelow(child.id(), "its result is no longer needed");
          canceller.cancel(child, "its result is no longer needed");
        }
      }
    }
  }

  /**
   * Returns the task's outcome with the usage of all its agents, once every message is answered.
   * The task fails if a session has refused a one-way message, whose sender believes it delivered.
   */
  public Optional<Outcome> finalOutcome(TaskExecution rootTask, Outcome outcome) {
    List<TaskExecution> all = AgentMessageTree.callsInTask(context.state(), rootTask);
    if (all.stream().anyMatch(AgentMessageTree::isOpen)) {
      return Optional.empty();
    }
    canceller.cancelBelow(rootTask.id(), "the agent has answered");
    if (!(outcome instanceof Outcome.Succeeded ok)) {
      return Optional.of(outcome);
    }
    Usage usage = all.stream().map(CallUsage::ofAnswer).reduce(ok.usage(), Usage::plus);
    Optional<Outcome.Failed> refusal =
        all.stream().flatMap(it -> findSessionRefusal(it).stream()).findFirst();
    if (refusal.isPresent()) {
      return Optional.of(refusal.get().withUsage(usage));
    }
    if (!ok.result().has("usage")) {
      return Optional.of(outcome);
    }
    return Optional.of(
        new Outcome.Succeeded(
            ok.result().<ObjectNode>deepCopy().set("usage", Json.tree(usage)), usage));
  }

  private static Optional<Outcome.Failed> findSessionRefusal(TaskExecution message) {
    if (RunWaits.isOneWay(message)
        && message.work() instanceof TaskState.Returned(Outcome.Failed failure)
        && AgentRetryHandler.isSessionRefusal(failure)) {
      String receiver = AgentMessageTree.receiver(message).orElseThrow();
      return Optional.of(
          failure.mapMessages(
              it -> "A message to agent " + receiver + " was not delivered. " + it));
    }
    return Optional.empty();
  }
}
