package io.signalbox.engine.run.interpreter.call;

import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.AbandonedCalls;
import io.signalbox.engine.run.state.DueTimes;
import io.signalbox.engine.run.state.GivenUpCall;
import io.signalbox.engine.run.state.RestoreState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.engine.run.state.TaskState.Stage;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Learns the outcomes of the writes whose tasks ended early, also after the end of the run. A late
 * answer settles such a call. Without one, its policy applies, except that it is never sent again,
 * because that could cause the very effect that was cancelled.
 */
public record AbandonedCallHandler(DecisionContext context) {
  private static final Duration PROBE_LEASE = Duration.ofSeconds(30);

  /** Handles the answer to a call whose task has ended. */
  public void onOutcome(RunInput.Performed answer) {
    AbandonedCalls.find(context.state(), answer.key())
        .ifPresent(it -> onOutcome(it, AbandonedCalls.of(it).call(), answer));
  }

  private void onOutcome(
      TaskExecution execution, TaskState.Calling call, RunInput.Performed answer) {
    boolean isCurrent = answer.attempt() == call.attempt();
    boolean isProbe = isCurrent && call.stage() == Stage.PROBING;
    boolean isOnlyAttempt = isCurrent && call.doubts() == 0;
    switch (answer.outcome()) {
      case Outcome.Succeeded _ -> {
        String settledBy = isProbe ? "probe" : "answer";
        recordAnswer(AbandonedCalls.of(execution).id(), execution.task(), answer, settledBy);
      }
      case Outcome.Absent _ when isProbe ->
          settle(execution, noEffect("The probe found no trace of the call."), "probe");
      case Outcome.Failed _, Outcome.Unknown _ when isProbe ->
          referToPerson(execution, "the probe of an abandoned call failed");
      case Outcome.Absent _ when isOnlyAttempt ->
          settle(execution, noEffect("The call's task ended before the call was sent."), "answer");
      case Outcome.Failed it when isOnlyAttempt && !AmbiguousOutcomes.isProxyError(it) ->
          settle(execution, it, "answer");
      case Outcome.Unknown it
          when isOnlyAttempt && AmbiguousOutcomes.isToolErrorForModel(call, it) ->
          settle(execution, it, "policy");
      case Outcome.Failed _, Outcome.Unknown _, Outcome.Absent _ -> {
        // A probe has to wait for the end of the lease.
        if (isCurrent && call.stage() == Stage.SENT && !canProbe(execution)) {
          applyPolicy(execution, "its answer does not show whether it took effect");
        }
      }
    }
  }

  /** Records the conclusive answer to a {@link GivenUpCall}, and returns false for any other. */
  public boolean onLateAnswer(RunInput.Performed answer) {
    Optional<GivenUpCall> found =
        GivenUpCall.find(context.state(), answer.key())
            .or(() -> GivenUpCall.findResumable(context.state(), answer.key()))
            .filter(
                it ->
                    switch (answer.outcome()) {
                      case Outcome.Succeeded _ -> true;
                      case Outcome.Failed failure ->
                          answer.attempt() == it.attempt() && AmbiguousOutcomes.isRefusal(failure);
                      case Outcome.Unknown _, Outcome.Absent _ -> false;
                    });
    found.ifPresent(it -> recordAnswer(it.id(), it.task(), answer, "answer"));
    return found.isPresent();
  }

  /** No task waits for the result, so one that a guardrail holds is withheld without a review. */
  private void recordAnswer(long id, String task, RunInput.Performed answer, String settledBy) {
    Optional<GuardrailReport> report = answer.guardrailReport();
    report.ifPresent(it -> context.record(new RunEvent.CallGuarded(id, task, answer.key(), it)));
    Outcome outcome = answer.outcome();
    if (outcome instanceof Outcome.Succeeded ok
        && report.filter(it -> it.verdict() == GuardrailReport.Verdict.HELD).isPresent()) {
      outcome =
          new Outcome.Succeeded(HeldResults.withheld("a guardrail held the result"), ok.usage());
    }
    record(new RunEvent.CallSettled(id, task, answer.key(), outcome, settledBy));
  }

  /** Applies the policy of each call whose answer is overdue, unless the run is paused. */
  public void onDue() {
    if (context.state().index().abandoned().isEmpty()
        || RunViews.status(context.state()) == RunStatus.SUSPENDED) {
      return;
    }
    AbandonedCalls.all(context.state())
        .filter(
            it -> DueTimes.dueTime(it.work()).filter(at -> !at.isAfter(context.now())).isPresent())
        .toList()
        .forEach(it -> applyPolicy(it, "no conclusive answer came in time"));
  }

  private void applyPolicy(TaskExecution execution, String detail) {
    TaskState.Abandoned it = AbandonedCalls.of(execution);
    String reason = "the call's task ended early, and " + detail;
    if (RestoreState.of(context.state())
        .filter(restore -> restore.doubted().containsKey(it.id()))
        .isPresent()) {
      // Neither a probe nor the policy can tell what the original has done since.
      String restored =
          "the call's task ended early, but the database was restored, and the original may have made this call after the backup";
      record(
          new RunEvent.CallUnknown(
              it.id(),
              execution.task(),
              it.call().key(),
              OnUnknownOutcome.ASK,
              restored,
              ErrorCode.RESTORED.asField()));
    } else if (canProbe(execution)) {
      Instant until = context.now().plus(PROBE_LEASE);
      context.record(
          new RunEvent.CallProbed(
              it.id(), execution.task(), it.call().key(), it.call().attempt() + 1, until));
    } else if (it.call().onUnknownOutcome() == OnUnknownOutcome.FAIL
        && !context.state().saga().awaits(it.call().key())) {
      settle(execution, new Outcome.Unknown("the outcome is unknown: " + reason), "policy");
    } else {
      referToPerson(execution, reason);
    }
  }

  /**
   * A call is probed only once, so that no answer can be taken for that of a retry's later attempt.
   * A person's account may have changed since the call, and a probe would then miss its effect.
   */
  private boolean canProbe(TaskExecution execution) {
    TaskState.Abandoned it = AbandonedCalls.of(execution);
    return it.call().stage() == Stage.SENT
        && it.call().onUnknownOutcome() == OnUnknownOutcome.PROBE
        && it.call().tool().filter(tool -> ActingAccount.of(tool).isEmpty()).isPresent()
        && FreezeRules.findFreeze(context.rules(), CallKind.TOOL, it.call().target(), it.agent())
            .or(() -> FreezeRules.findFreeze(context))
            .isEmpty();
  }

  private void referToPerson(TaskExecution execution, String reason) {
    TaskState.Abandoned it = AbandonedCalls.of(execution);
    record(
        new RunEvent.CallUnknown(
            it.id(), execution.task(), it.call().key(), OnUnknownOutcome.ASK, reason));
  }

  /** Records the outcome of an abandoned call. No task continues with it. */
  void settle(TaskExecution execution, Outcome outcome, String settledBy) {
    TaskState.Abandoned it = AbandonedCalls.of(execution);
    record(
        new RunEvent.CallSettled(it.id(), execution.task(), it.call().key(), outcome, settledBy));
  }

  /** Records an event on which a compensation may be waiting. */
  private void record(RunEvent event) {
    if (!context.state().saga().interrupted().isEmpty()) {
      context.scheduleAll();
    }
    context.record(event);
  }

  private static Outcome noEffect(String detail) {
    return new Outcome.Failed("runtime", 409, detail, Optional.empty())
        .withCode(ErrorCode.CALL_WITHDRAWN);
  }
}
