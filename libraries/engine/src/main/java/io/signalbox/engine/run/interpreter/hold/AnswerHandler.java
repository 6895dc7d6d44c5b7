package io.signalbox.engine.run.interpreter.hold;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.interpreter.agent.GuardrailSelector;
import io.signalbox.engine.run.interpreter.call.CallGate;
import io.signalbox.engine.run.interpreter.call.CallSettler;
import io.signalbox.engine.run.interpreter.call.OutgoingCall;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.tool.ToolCallHandler;
import io.signalbox.engine.run.state.CallEventApplier;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.RunWaits;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Optional;

/**
 * Continues a call that waits for the sender of the agent's message. No other principal can answer,
 * and an answer never stands for an approval.
 */
public record AnswerHandler(
    DecisionContext context, CallGate gate, CallSettler settler, ToolCallHandler toolCalls) {

  public Optional<Refusal> onAnswer(RunInput.Answered input) {
    if (!OwnedNames.isSame(input.by(), context.state().startInfo().owner())) {
      return Optional.of(
          new Refusal.NotAllowed(
              "Only the sender of the message can answer this wait. For an end user, name the same onBehalfOf as in the message.",
              "wait-sender"));
    }
    WaitAnswer answer = WaitAnswer.parse(JsonFieldReader.of(input.answer()));
    Optional<String> waitId = Optional.of(input.waitId());
    Optional<TaskExecution> found =
        RunWaits.find(context.run(), context.state(), input.waitId())
            .filter(it -> RunWaits.of(context.run(), it).map(SessionWait::waitId).equals(waitId));
    if (found.isEmpty() || RunViews.status(context.state()).ended()) {
      return hasEnded();
    }
    TaskExecution execution = found.get();
    if (execution.work() instanceof TaskState.Held held
        && held.reason() == HoldReason.Delay.REPLAY) {
      // The recording supplies the result, whatever the answer is.
      gate.resend(execution, CallEventApplier.asCalling(held), "the recorded wait has ended");
      return Optional.empty();
    }
    boolean isConfirmation = answer instanceof WaitAnswer.Confirmation;
    if (!(execution.work() instanceof TaskState.Held call)
        || call.reason()
            != (isConfirmation ? HoldReason.Delay.CONFIRMATION : HoldReason.Delay.CLIENT)) {
      return Optional.of(
          new Refusal.Conflict(
              "This wait does not take such an answer. A confirmation takes confirmed, a client tool takes result or error, and no other wait can be answered."));
    }
    if (hasExpired(call)) {
      return hasEnded();
    }
    if (!(context.state().phase() instanceof RunPhase.Running)) {
      return Optional.of(
          new Refusal.Conflict("The run is suspended or frozen. Answer again once it continues.")
              .withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    context.record(
        new RunEvent.CallAnswered(
            execution.id(),
            execution.task(),
            input.waitId(),
            describe(answer),
            JsonDigest.of(input.answer()),
            input.by().principal(),
            input.by().endUser()));
    Optional<Outcome> outcome = answer.outcome();
    if (outcome.isEmpty()) {
      toolCalls.continueApproved(
          execution, OutgoingCall.ofTool(call.target(), call.arguments(), Optional.empty()));
    } else if (isConfirmation || !hasGuardrails(execution, call)) {
      settler.settle(execution, call.key(), outcome.get(), "answer");
    } else {
      submitToGuardrails(execution, call, input.answer());
    }
    return Optional.empty();
  }

  /** Fails a call whose sender has not answered in time. */
  void expireIfDue(TaskExecution execution, TaskState.Held call) {
    if (hasExpired(call)) {
      String detail =
          call.reason() == HoldReason.Delay.CONFIRMATION
              ? "The user did not confirm this call in time, so it was not made."
              : "The client did not report a result in time. It may or may not have run the tool.";
      var timeout = new Outcome.Failed("timeout", 408, detail, Optional.empty());
      settler.settle(execution, call.key(), timeout, "answer");
    }
  }

  private boolean hasExpired(TaskState.Held call) {
    return call.until().filter(it -> it.isAfter(context.now())).isEmpty();
  }

  private static Optional<Refusal> hasEnded() {
    return Optional.of(
        new Refusal.Conflict("This wait has ended. It was answered, has expired or was withdrawn.")
            .withCode(ErrorCode.WAIT_ENDED));
  }

  private static String describe(WaitAnswer answer) {
    return switch (answer) {
      case WaitAnswer.Confirmation it -> it.confirmed() ? "confirmed" : "declined";
      case WaitAnswer.Result _ -> "result";
      case WaitAnswer.Failure _ -> "error";
    };
  }

  private boolean hasGuardrails(TaskExecution execution, TaskState.Held call) {
    return GuardrailSelector.forCall(
            context.rules(), context.state(), execution.id(), call.target(), false)
        .isPresent();
  }

  /** Guardrails run in executors, so the answer passes through one, which returns it. */
  private void submitToGuardrails(TaskExecution execution, TaskState.Held call, JsonNode answer) {
    ToolDefinition tool =
        new ClientTool(call.target(), "", Json.object()).define(ClientTool.ANSWER_KIND);
    gate.resend(
        execution,
        CallEventApplier.asCalling(call).withTool(Optional.of(tool)).withArguments(answer),
        "guardrails check the client's answer");
  }
}
