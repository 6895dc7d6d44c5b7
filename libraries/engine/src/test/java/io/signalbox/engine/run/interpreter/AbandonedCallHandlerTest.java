package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.snapshot.RunSnapshot;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import java.io.NotSerializableException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A write that is in flight when its task ends gets its outcome, and is never sent again. */
class AbandonedCallHandlerTest {
  private static final String PAY = "{ call: tool, with: { tool: pay } }";
  private static final Duration LEASE = Duration.ofMinutes(1);

  private static RunSimulator paying(OnUnknownOutcome policy) {
    return RunSimulator.of("- pay: " + PAY).tool("pay", policy).start("{}");
  }

  private static RunSimulator control(RunSimulator play, Verb verb) {
    return play.give(new RunInput.Control(verb, "user:ada", Optional.empty(), Optional.empty()));
  }

  private static RunSimulator cancelled(OnUnknownOutcome policy) {
    RunSimulator play = control(paying(policy), Verb.CANCEL);
    assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
    assertThat(state(play)).isEqualTo(CallState.UNKNOWN);
    return play;
  }

  private static CallState state(RunSimulator play) {
    return play.timeline().calls().getFirst().state();
  }

  private static RunSimulator answer(RunSimulator play, Outcome outcome) {
    return play.give(
        new RunInput.Performed(play.lastSent().key(), play.lastSent().attempt(), outcome));
  }

  private static RunSimulator resolve(RunSimulator play, String outcome) {
    return play.give(
        new RunInput.Resolved(
            "/do/0/pay", Optional.empty(), outcome, Optional.empty(), "checked", "user:bob"));
  }

  boolean asksPerson(RunSimulator play) {
    return play.view().waitingFor().stream().anyMatch(it -> it.kind().equals("outcome"));
  }

  @ParameterizedTest
  @EnumSource(OnUnknownOutcome.class)
  void aLateAnswerIsRecordedAfterTheRunHasEnded(OnUnknownOutcome policy) {
    RunSimulator play = cancelled(policy).crash();
    assertThat(asksPerson(play)).isFalse();
    assertThat(RunViews.nextWakeUp(play.state, play.now, LEASE))
        .contains(play.lastSent().leaseUntil());
    play.succeed(play.lastSent().key(), 1, "{}").pass(LEASE);
    assertThat(state(play)).isEqualTo(CallState.SUCCEEDED);
    assertThat(play.state.live()).isEmpty();
    assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
    assertThat(play.sent()).hasSize(1);
  }

  @Test
  void aCancelledWriteIsInFlightUntilItsAnswerOrItsLeaseEnds() {
    RunSimulator answered = cancelled(OnUnknownOutcome.ASK);
    answered.succeed(answered.lastSent().key(), 1, "{}");
    assertThat(
            List.of(
                cancelled(OnUnknownOutcome.ASK),
                answered,
                cancelled(OnUnknownOutcome.ASK).pass(LEASE),
                cancelled(OnUnknownOutcome.FAIL).pass(LEASE),
                control(paying(OnUnknownOutcome.ASK).pass(LEASE), Verb.CANCEL)))
        .map(it -> it.timeline().calls().getFirst().isAbandonedInFlight())
        .containsExactly(true, false, false, false, false);
  }

  @Test
  void aLateFailureIsRecordedAfterTheRunHasFaulted() {
    RunSimulator play =
        RunSimulator.of("- pay: { call: tool, with: { tool: pay }, timeout: { after: PT5S } }")
            .tool("pay", OnUnknownOutcome.ASK)
            .start("{}")
            .pass(Duration.ofSeconds(5));
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
    assertThat(state(play)).isEqualTo(CallState.UNKNOWN);
    play.fail(play.lastSent().key(), 1, "validation", 400);
    assertThat(state(play)).isEqualTo(CallState.FAILED);
    assertThat(play.sent()).hasSize(1);
  }

  @Test
  void onlyAConclusiveFailureIsAFailure() {
    RunSimulator refused = cancelled(OnUnknownOutcome.ASK);
    assertThat(state(refused.fail(refused.lastSent().key(), 1, "validation", 400)))
        .isEqualTo(CallState.FAILED);
    RunSimulator proxied = cancelled(OnUnknownOutcome.IDEMPOTENT);
    assertThat(state(proxied.fail(proxied.lastSent().key(), 1, "communication", 502)))
        .isEqualTo(CallState.UNKNOWN);
    assertThat(asksPerson(proxied)).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"ASK", "IDEMPOTENT"})
  void withoutAnAnswerAPersonResolvesTheCallButCannotRepeatIt(OnUnknownOutcome policy) {
    RunSimulator play = cancelled(policy).pass(LEASE).crash();
    assertThat(asksPerson(play)).isTrue();
    assertThat(resolve(play, "retry").refusal).isPresent();
    assertThat(state(resolve(play, "succeeded"))).isEqualTo(CallState.SUCCEEDED);
    assertThat(asksPerson(play)).isFalse();
    assertThat(play.sent()).hasSize(1);
  }

  @Test
  void thePolicyFailLeavesTheOutcomeUnknown() {
    RunSimulator play = cancelled(OnUnknownOutcome.FAIL).pass(LEASE);
    assertThat(state(play)).isEqualTo(CallState.UNKNOWN);
    assertThat(play.state.live()).isEmpty();
  }

  @Test
  void aProbeWaitsForTheLeaseAndNeverLeadsToAnotherAttempt() {
    RunSimulator play = answer(cancelled(OnUnknownOutcome.PROBE), new Outcome.Unknown("reset"));
    assertThat(play.sent()).hasSize(1);
    assertThat(play.pass(LEASE).lastSent().mode()).isEqualTo(Perform.Mode.PROBE);
    assertThat(state(answer(play, new Outcome.Absent()))).isEqualTo(CallState.FAILED);
    assertThat(play.pass(LEASE).sent()).hasSize(2);
    assertThat(asksPerson(cancelled(OnUnknownOutcome.PROBE).pass(LEASE).pass(LEASE))).isTrue();
  }

  @Test
  void aCancellationKeepsAnOpenQuestionAndAnErasureEndsIt() {
    RunSimulator play = control(paying(OnUnknownOutcome.ASK).crash(), Verb.CANCEL);
    assertThat(asksPerson(play)).isTrue();
    assertThat(control(play, Verb.ERASE).refusal).isEmpty();
    assertThat(asksPerson(play)).isFalse();
  }

  @Test
  void theQuestionAboutTheLoserOfARaceOutlivesTheRun() {
    RunSimulator play =
        RunSimulator.of(
                """
                - race: { fork: { compete: true, branches: [ { pay: %s }, { w: { wait: PT1S } } ] } }
                - rest: { wait: PT1H }
                """
                    .formatted(PAY))
            .tool("pay", OnUnknownOutcome.ASK)
            .start("{}");
    assertThat(asksPerson(play.pass(Duration.ofSeconds(2)).pass(LEASE))).isTrue();
    assertThat(play.pass(Duration.ofHours(2)).status()).isEqualTo(RunStatus.COMPLETED);
    assertThat(asksPerson(play)).isTrue();
  }

  @Test
  void aRetryTakesTheCallOverUnderItsKey() {
    RunSimulator play =
        RunSimulator.of("- pay: { call: tool, with: { tool: pay }, timeout: { after: PT1S } }")
            .tool("pay", OnUnknownOutcome.IDEMPOTENT)
            .start("{}");
    assertThat(asksPerson(play.pass(Duration.ofSeconds(2)).pass(LEASE))).isTrue();
    assertThat(asksPerson(control(play, Verb.RETRY))).isFalse();
    assertThat(play.lastSent().key()).isEqualTo(play.sent().getFirst().key());
    play.succeed(play.lastSent().key(), 2, "{}");
    assertThat(play.timeline().calls()).allMatch(it -> it.state() == CallState.SUCCEEDED);
  }

  @Test
  void aReadIsNotKept() {
    RunSimulator play =
        RunSimulator.of("- pay: " + PAY)
            .tool("pay", ToolRisk.READ, OnUnknownOutcome.IDEMPOTENT)
            .start("{}");
    assertThat(control(play, Verb.CANCEL).state.live()).isEmpty();
  }

  @Test
  void aSnapshotKeepsTheCallWhereThePreviousReleaseIgnoresIt() throws NotSerializableException {
    RunState state = cancelled(OnUnknownOutcome.ASK).state;
    RunSnapshot written = RunSnapshot.of(state, "head", false);
    var read = StoredSnapshots.read(StoredSnapshots.write(written));
    assertThat(read.live()).isEmpty();
    assertThat(read.toState()).isEqualTo(state);
  }
}
