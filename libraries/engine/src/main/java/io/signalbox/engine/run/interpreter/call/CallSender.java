package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.interpreter.agent.AgentMessageBuilder;
import io.signalbox.engine.run.interpreter.agent.AgentMessageTree;
import io.signalbox.engine.run.interpreter.agent.MemoryScopeResolver;
import io.signalbox.engine.run.interpreter.authorization.PseudonymRestorer;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.task.TaskCompleter;
import io.signalbox.engine.run.state.CallSideEffects;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.tool.OnUnknownOutcome;

/**
 * Takes a call to the {@link CallGate}, and lets it resume an abandoned call once it is permitted.
 * A retry uses a new key after a known failure, and the same key after an unknown outcome.
 */
public record CallSender(
    DecisionContext context,
    TaskCompleter completer,
    CallGate gate,
    AbandonedCallResumer resumedCalls) {

  /** Sends a call that has no tool, if it is permitted. */
  public void dispatch(
      TaskExecution execution,
      CallKind kind,
      String target,
      JsonNode arguments,
      OnUnknownOutcome policy) {
    OnUnknownOutcome effective = context.isReplay() ? OnUnknownOutcome.IDEMPOTENT : policy;
    JsonNode restored =
        PseudonymRestorer.of(context, execution, kind, target)
            .map(it -> it.restore(arguments))
            .orElse(arguments);
    new RepairHandler(context)
        .prepare(execution, kind, target, restored)
        .map(it -> OutgoingCall.of(kind, target, it, effective))
        .ifPresent(call -> send(execution, call, CallGate.Preparation.NONE));
  }

  /** Sends a new call or one whose wait has ended, if it is permitted. */
  public void send(
      TaskExecution execution, OutgoingCall request, CallGate.Preparation preparation) {
    boolean isFirst = request.continuation().isEmpty();
    gate.send(
        execution,
        request,
        preparation,
        it -> isFirst && resumedCalls.tryResume(execution, it.kind(), it.target(), it.arguments()));
    TaskExecution sent = context.state().live().get(execution.id());
    if (sent == null || !(sent.work() instanceof TaskState.Calling call)) {
      return;
    }
    if (request.kind() == CallKind.AGENT && isFirst) {
      var session = AgentMessageTree.session(context.run(), sent.id(), call);
      var abilities = AgentMessageBuilder.capabilities(context.rules(), call.target());
      MemoryScopeResolver.recordingRefusal(context, sent, session, abilities)
          .ifPresent(context::record);
    } else if (CallSideEffects.isUnawaitedProcess(call) && call.stage() == TaskState.Stage.SENT) {
      completer.complete(sent, sent.input());
    }
  }
}
