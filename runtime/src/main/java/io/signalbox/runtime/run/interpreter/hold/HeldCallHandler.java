package io.signalbox.runtime.run.interpreter.hold;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.account.ConsentWait;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.policy.PolicyDecision;
import io.signalbox.runtime.run.interpreter.authorization.ApprovedTools;
import io.signalbox.runtime.run.interpreter.authorization.ToolCallAuthorizer;
import io.signalbox.runtime.run.interpreter.call.CallRecorder;
import io.signalbox.runtime.run.interpreter.call.CallRefuser;
import io.signalbox.runtime.run.interpreter.call.CallSettler;
import io.signalbox.runtime.run.interpreter.call.UnknownOutcomeHandler;
import io.signalbox.runtime.run.interpreter.decision.AccountSelector;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.interpreter.decision.FreezeRules;
import io.signalbox.runtime.run.interpreter.decision.RunInput;
import io.signalbox.runtime.run.interpreter.tool.JobToolCallHandler;
import io.signalbox.runtime.run.interpreter.tool.ToolCallHandler;
import io.signalbox.runtime.run.state.CallEventApplier;
import io.signalbox.runtime.run.state.RunWaits;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Releases a held call when its freeze has ended, its limit has capacity or its account is
 * connected, or withdraws it.
 */
public record HeldCallHandler(
    DecisionContext context,
    ToolCallAuthorizer policies,
    CallRecorder recorder,
    CallRefuser refuser,
    CallSettler settler,
    UnknownOutcomeHandler unknownOutcomes,
    ToolCallHandler toolCalls,
    JobToolCallHandler jobToolCalls,
    AnswerHandler answers) {
  /**
   * Checks the call again, because the rules may have changed while it was held. It may be refused
   * or need approval.
   */
  private boolean stillAllowed(TaskExecution execution, TaskState.Held call) {
    Set<String> granted = Set.copyOf(call.granted().orElse(List.of()));
    PolicyDecision decision =
        policies.decideAgain(execution, call.target(), call.arguments(), granted);
    if (hasToolChanged(call) && mayBeApproved(execution, call, decision)) {
      decision = ApprovedTools.refusal(call.target());
    }
    return switch (decision) {
      case PolicyDecision.Allowed allowed when call.granted().isPresent() && call.doubts() == 0 ->
          !toolCalls
              .answerRequests()
              .stopIfUnconfirmed(execution, allowed.tool(), call.arguments(), granted, List.of());
      case PolicyDecision.Allowed _ -> true;
      case PolicyDecision.Refused refusal when call.doubts() > 0 -> {
        recorder.referToPerson(
            execution, call.key(), CallRecorder.EARLIER_ATTEMPT_PREFIX + refusal.reason());
        yield false;
      }
      case PolicyDecision.Refused refusal -> {
        refuser.refuse(execution, refusal);
        yield false;
      }
      case PolicyDecision.Held heldAgain when call.granted().isPresent() -> {
        toolCalls.hold(execution, heldAgain, call.arguments(), granted);
        yield false;
      }
      case PolicyDecision.Held _ -> true; // It was already dispatched once and reached a limit.
    };
  }

  /** A call that may have taken effect is sent with its old definition, so no change affects it. */
  private boolean hasToolChanged(TaskState.Held call) {
    return call.doubts() == 0
        && call.tool()
            .flatMap(
                old ->
                    context
                        .rules()
                        .tool(old.name())
                        .filter(it -> ApprovedTools.hasChanged(old, it)))
            .isPresent();
  }

  /**
   * A call that reached a limit has no record of its approvals. An agent's call may have needed one
   * because of what the agent had read, which the decision does not show.
   */
  private static boolean mayBeApproved(
      TaskExecution execution, TaskState.Held call, PolicyDecision decision) {
    return call.cleared().isPresent()
        || call.granted()
            .map(rules -> !rules.isEmpty())
            .orElseGet(
                () ->
                    decision instanceof PolicyDecision.Held
                        || execution.asked().isPresent()
                        || call.tool().filter(it -> !it.approvers().isEmpty()).isPresent());
  }

  /** Sends the call if nothing holds it any more and the current rules allow it. */
  public void releaseIfPossible(TaskExecution execution, TaskState.Held call) {
    if (JobToolCallHandler.awaitsEvidence(execution)) {
      jobToolCalls.review(execution);
      return;
    }
    if (RunEvent.CallHeld.awaitsAnswer(call.rule())) {
      answers.expireIfDue(execution, call);
      return;
    }
    boolean early = call.until().map(at -> at.isAfter(context.now())).orElse(false);
    String agent = FreezeRules.requestingAgent(execution);
    boolean awaitedConsent = ConsentWait.parse(call.rule()).isPresent();
    if (awaitedConsent && stillAwaitsConsent(execution, call)) {
      if (!early) {
        giveUp(execution, call);
      }
      return;
    }
    if (early && !awaitedConsent) {
      return;
    }
    Optional<Freeze> freeze =
        FreezeRules.findFreeze(context.rules(), call.kind(), call.target(), agent)
            .or(() -> FreezeRules.findMemoryFreeze(context, call.tool(), call.arguments()));
    if (freeze.isPresent()) {
      if (call.until().isPresent()) {
        recorder.holdUntilThaw(execution, call, freeze.get());
      }
      return;
    }
    if (call.kind() == CallKind.TOOL
        && !(mayUseAccount(execution, call) && stillAllowed(execution, call))) {
      return;
    }
    Optional<ToolDefinition> tool =
        toolToSend(call).map(new AccountSelector(context, execution)::bind);
    if (awaitedConsent && call.doubts() > 0 && call.onUnknownOutcome() == OnUnknownOutcome.PROBE) {
      // A probe's event has no tool. Without the new consent, a rejected probe would repeat at
      // once.
      recorder.holdForConsent(execution, CallEventApplier.asCalling(call).withTool(tool));
    }
    if (unknownOutcomes.applyPolicyToHeld(execution, call)) {
      return;
    }
    recorder.resend(
        execution,
        CallEventApplier.asCalling(call).withTool(tool),
        "it is no longer held by " + call.rule());
  }

  /** A changed tool is called with its new definition, unless the old one may have taken effect. */
  private Optional<ToolDefinition> toolToSend(TaskState.Held call) {
    return call.doubts() > 0 || call.tool().filter(ClientTool::runsInClient).isPresent()
        ? call.tool()
        : call.tool().map(it -> context.rules().tools().getOrDefault(it.name(), it));
  }

  private Optional<ActingAccount> currentAccount(TaskExecution execution, TaskState.Held call) {
    return toolToSend(call).flatMap(new AccountSelector(context, execution)::select);
  }

  /** A consent that the server rejected can still look valid, so only a newer one ends the wait. */
  private boolean stillAwaitsConsent(TaskExecution execution, TaskState.Held call) {
    Optional<ActingAccount> earlier = call.tool().flatMap(ActingAccount::of);
    return currentAccount(execution, call)
        .flatMap(
            now ->
                earlier
                    .filter(now::hasSameConsent)
                    .filter(it -> now.needsConsent() || !it.needsConsent()))
        .isPresent();
  }

  private void giveUp(TaskExecution execution, TaskState.Held call) {
    String reason = "the account was not connected in time; " + call.why();
    if (call.doubts() > 0) {
      recorder.referToPerson(execution, call.key(), CallRecorder.EARLIER_ATTEMPT_PREFIX + reason);
    } else {
      var failure = new Outcome.Failed("authentication", 401, reason, Optional.empty());
      settler.settle(
          execution, call.key(), failure.withCode(ErrorCode.CONNECTION_REQUIRED), "policy");
    }
  }

  /** A call keeps its account once it is approved or may have taken effect. */
  private boolean mayUseAccount(TaskExecution execution, TaskState.Held call) {
    if (call.doubts() > 0
        && call.tool().filter(new AccountSelector(context, execution)::hasChanged).isPresent()) {
      recorder.referToPerson(
          execution, call.key(), CallRecorder.EARLIER_ATTEMPT_PREFIX + "its account has changed");
      return false;
    }
    Optional<PolicyDecision.Refused> refusal =
        ApprovedTools.checkAccount(
            call.tool().flatMap(ActingAccount::of).filter(it -> !it.approvedBy().isEmpty()),
            currentAccount(execution, call));
    refusal.ifPresent(it -> refuser.refuse(execution, it));
    return refusal.isEmpty();
  }

  // Withdraws an agent's call while it is held, which also closes its approval. A call that was
  // approved or sent in the meantime is left alone. The session learns the result from the run's
  // next notice.

  /** Returns whether the wait is that of the workflow's own task, without which it cannot go on. */
  public boolean endsRun(RunInput.Withdrawn request) {
    return context.state().live().values().stream()
        .flatMap(it -> RunWaits.ofTask(context.run(), it).stream())
        .anyMatch(it -> it.waitId().equals(request.waitId()));
  }

  public void onWithdrawal(RunInput.Withdrawn request) {
    RunWaits.find(context.run(), context.state(), request.waitId())
        .ifPresent(
            call ->
                RunWaits.of(context.run(), call)
                    .filter(it -> !it.sent())
                    .ifPresent(it -> withdraw(call, it, request.by())));
  }

  private void withdraw(TaskExecution call, SessionWait held, String by) {
    String detail =
        held.kind() == SessionWait.Kind.CLIENT
            ? "The request was withdrawn before the user's client reported a result."
            : "The request was withdrawn while it waited, and nothing was done.";
    context.record(
        new RunEvent.CallSettled(
            call.id(),
            call.task(),
            context.keyOf(call),
            new Outcome.Failed("runtime", 409, detail, Optional.empty())
                .withCode(ErrorCode.CALL_WITHDRAWN),
            RunEvent.CallSettled.WITHDRAWAL,
            Optional.of(by)));
    context.schedule(call.id());
  }
}
