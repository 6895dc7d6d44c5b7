package io.signalbox.runtime.run.interpreter.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.EarlierCall;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.interpreter.decision.RunInput;
import io.signalbox.runtime.run.state.AgentCallHistory;
import io.signalbox.runtime.run.state.ChildRunCall;
import io.signalbox.runtime.run.state.RepairState;
import io.signalbox.runtime.run.state.RetainedAgentCall;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.RunWaits;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import io.signalbox.runtime.run.state.UnsettledCall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Continues a retried agent task after the calls of its earlier attempts. The agents are shown
 * those calls. If an agent nevertheless repeats one that has side effects, the earlier call answers
 * the request.
 */
public record AgentRetryHandler(DecisionContext context) {
  /** These limits keep the message within the size that nodes can exchange. */
  private static final int MAX_SHOWN_CALLS = 200;

  private static final int MAX_SHOWN_LENGTH = 30_000;

  private static final String NOT_REPEATED =
      "This call was not made again, because an earlier attempt at this task had made it. This is"
          + " its result. Another request for it would make a second call.";

  /** Returns the calls that this agent made in earlier attempts of its task, oldest first. */
  static List<EarlierCall> earlierCalls(
      RunId run, RunState state, TaskExecution execution, String agent) {
    return EarlierCall.excerpts(
        AgentCallHistory.of(state, execution).stream()
            .filter(it -> it.asked().session().agent().equals(agent) && !isDeliveredMessage(it))
            .sorted(
                Comparator.comparing(RetainedAgentCall::mayHaveTakenEffect)
                    .thenComparingLong(RetainedAgentCall::id)
                    .reversed())
            .limit(MAX_SHOWN_CALLS)
            .sorted(Comparator.comparingLong(RetainedAgentCall::id))
            .map(
                it ->
                    new EarlierCall(
                        run.id() + "-" + it.parent(),
                        it.asked().tool(),
                        it.asked().edited().orElse(it.asked().arguments()),
                        it.asked().edited().isPresent(),
                        it.outcome()))
            .toList(),
        MAX_SHOWN_LENGTH);
  }

  /**
   * The sender of a one-way message never sees the answer, but must know if there was none. The run
   * itself resends a message that a session has refused.
   */
  private static boolean isDeliveredMessage(RetainedAgentCall call) {
    return call.asked().callId().contains(RunWaits.RECEIVER_SEPARATOR)
        && (call.outcome() instanceof Outcome.Succeeded || isSessionRefusal(call.outcome()));
  }

  /** A mailbox keeps a message whose turn fails, but has no record of one that it has refused. */
  public static boolean isSessionRefusal(Outcome outcome) {
    return outcome instanceof Outcome.Failed it
        && it.error().isEmpty() // The sender has already seen a rule's refusal.
        && (it.errorCode() == ErrorCode.NOT_ALLOWED || it.errorCode() == ErrorCode.CONTENT_ERASED);
  }

  /** Returns the refused one-way messages of earlier attempts that have not been sent again. */
  public static List<RetainedAgentCall> findUndelivered(RunState state, TaskExecution task) {
    List<RetainedAgentCall> refused = new ArrayList<>();
    for (RetainedAgentCall call : AgentCallHistory.of(state, task)) {
      if (call.asked().callId().contains(RunWaits.RECEIVER_SEPARATOR)) {
        refused.removeIf(it -> it.parent() != call.parent() && it.isRepeatedBy(call.asked()));
        Optional.of(call).filter(it -> isSessionRefusal(it.outcome())).ifPresent(refused::add);
      }
    }
    for (TaskExecution call : AgentMessageTree.callsInTask(state, task)) {
      refused.removeIf(it -> RunWaits.isOneWay(call) && it.isRepeatedBy(call.asked().get()));
    }
    return refused;
  }

  /**
   * Answers a request with the outcome of the settled call that it repeats, and returns whether it
   * did. Each earlier call answers one request.
   */
  public boolean tryAnswer(TaskExecution execution) {
    Optional<RetainedAgentCall> earlier =
        repeated(execution).filter(it -> it.open().isEmpty()).findFirst();
    if (earlier.isPresent()) {
      Outcome outcome = earlier.get().outcome();
      if (outcome instanceof Outcome.Succeeded ok) {
        outcome = new Outcome.Succeeded(ok.result(), Usage.NONE, Optional.of(NOT_REPEATED));
      }
      context.settle(execution, context.run().id() + "-" + earlier.get().id(), outcome, "answer");
    }
    return earlier.isPresent();
  }

  /**
   * Returns the arguments of the writes before an operator's retry that this request may reword. If
   * the tool declares an identity, only that decides what is a repeat.
   */
  public List<JsonNode> findReworded(TaskExecution agent, RunInput.ToolRequested request) {
    long retriedAt = RepairState.of(context.state()).retriedAt();
    Optional<ToolDefinition> tool = context.rules().tool(request.tool());
    if (retriedAt == 0
        || tool.filter(InternalTools::isInternal).isPresent()
        || tool.flatMap(ToolDefinition::action)
            .filter(it -> !it.identity().isEmpty())
            .isPresent()) {
      return List.of();
    }
    var origin =
        new TaskExecution.ToolCallOrigin(
            request.session(), request.callId(), request.tool(), request.arguments());
    List<RetainedAgentCall> writes =
        AgentCallHistory.of(context.state(), agent).stream()
            .filter(it -> it.mayHaveTakenEffect() && it.asked().tool().equals(request.tool()))
            .toList();
    return writes.stream().anyMatch(it -> it.isRepeatedBy(origin))
        ? List.of()
        : writes.reversed().stream()
            .filter(it -> it.id() < retriedAt)
            .map(it -> it.asked().edited().orElse(it.asked().arguments()))
            .toList();
  }

  /** Returns the open call that an agent's allowed request continues, if there is one. */
  public Optional<TaskState.Calling> findOpen(TaskExecution execution, JsonNode arguments) {
    boolean edited = execution.asked().orElseThrow().edited().isPresent();
    return Stream.concat(
            repeated(execution)
                .flatMap(it -> it.open().stream())
                .filter(it -> !edited || it.arguments().equals(arguments)),
            UnsettledCall.failedCrews(context.state(), execution)
                .map(UnsettledCall::call)
                .filter(
                    it ->
                        ChildRunCall.read(it.arguments())
                            .input()
                            .equals(ChildRunCall.read(arguments).input())))
        .findFirst();
  }

  private Stream<RetainedAgentCall> repeated(TaskExecution execution) {
    return AgentCallHistory.of(context.state(), execution).stream()
        .filter(it -> it.mayHaveTakenEffect() && it.isRepeatedBy(execution.asked().orElseThrow()));
  }
}
