package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.run.state.CallUsage;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.List;
import java.util.Optional;

/**
 * Ends a task whose agents have messaged each other, which waits until every message is answered.
 */
final class OpenMessageHandler {
  private final DecisionContext context;

  OpenMessageHandler(DecisionContext context) {
    this.context = context;
  }

  void onTimeout(TaskExecution execution, TaskState.Calling call) {
    context.calls.settle(
        execution,
        call,
        new Outcome.Failed(
            "timeout",
            408,
            call.target() + " has not answered in time; its completed actions are not undone",
            Optional.empty()),
        "deadline");
  }

  /**
   * Cleans up after an agent has answered. Its one-way messages continue. The content that it read
   * stays until the task ends, because the receivers' calls are checked against it.
   */
  void onAgentAnswered(TaskExecution execution) {
    List<TaskExecution> descendants =
        context.state().descendants(execution.id()).stream().map(context.state()::get).toList();
    if (execution.asked().isEmpty()
        && descendants.stream()
            .flatMap(it -> it.asked().stream())
            .noneMatch(
                it ->
                    InternalTools.isMessage(it.tool())
                        || it.tool().startsWith(InternalTools.CREW))) {
      context.cancelBelow(execution.id(), "the agent has answered");
      return;
    }
    for (TaskExecution child : descendants) {
      if (child.parent() == execution.id()
          && AgentMessageTree.isOpen(child)
          && !AgentMessageTree.isOneWay(child)) {
        if (child.work() instanceof TaskState.Calling call && call.kind() == CallKind.AGENT) {
          onTimeout(child, call);
        } else {
          context.cancelBelow(child.id(), "its result is no longer needed");
          context.cancel(child, "its result is no longer needed");
        }
      }
    }
  }

  /**
   * Returns the task's outcome with the usage of all its agents, once every message is answered.
   */
  Optional<Outcome> finalOutcome(TaskExecution rootTask, Outcome outcome) {
    List<TaskExecution> all = AgentMessageTree.callsInTask(context.state(), rootTask);
    if (all.stream().anyMatch(AgentMessageTree::isOpen)) {
      return Optional.empty();
    }
    context.cancelBelow(rootTask.id(), "the agent has answered");
    if (!(outcome instanceof Outcome.Succeeded ok) || !ok.result().has("usage")) {
      return Optional.of(outcome);
    }
    Usage usage = all.stream().map(CallUsage::ofAnswer).reduce(ok.usage(), Usage::plus);
    return Optional.of(
        new Outcome.Succeeded(
            ok.result().<ObjectNode>deepCopy().set("usage", Json.tree(usage)), usage));
  }
}
