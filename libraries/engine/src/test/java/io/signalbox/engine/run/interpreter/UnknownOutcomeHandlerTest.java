package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class UnknownOutcomeHandlerTest {
  private static final String ONE_CALL =
      """
      - act: { call: tool, with: { tool: t, arguments: { a: 1 } } }
      """;

  private static RunSimulator oneCall(OnUnknownOutcome policy) {
    return RunSimulator.of(ONE_CALL).tool("t", policy).start("{}");
  }

  @Test
  void anIdempotentCallIsSentAgainUnderTheSameKey() {
    RunSimulator play = oneCall(OnUnknownOutcome.IDEMPOTENT).crash();
    assertThat(play.sent()).hasSize(2);
    assertThat(play.sent().get(1).key()).isEqualTo(play.sent().get(0).key());
    assertThat(play.sent().get(1).attempt()).isEqualTo(2);
  }

  @Test
  void aProbedCallIsSettledByWhatTheProbeFinds() {
    RunSimulator play = oneCall(OnUnknownOutcome.PROBE).crash();
    assertThat(play.lastSent().mode()).isEqualTo(Perform.Mode.PROBE);
    play.succeed(play.lastSent().key(), play.lastSent().attempt(), "{\"id\":9}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"id\":9}"));
    assertThat(play.facts(RunEvent.CallSettled.class).getFirst().settledBy()).isEqualTo("probe");
    assertThat(play.sent()).filteredOn(p -> p.mode() == Perform.Mode.SEND).hasSize(1);
  }

  @Test
  void aProbeThatFindsNothingLetsTheCallBeSentAgainUnderTheSameKey() {
    RunSimulator play = oneCall(OnUnknownOutcome.PROBE).crash();
    nothingThere(play);
    // the first request may still be on its way
    assertThat(play.sent()).filteredOn(it -> it.mode() == Perform.Mode.SEND).hasSize(1);
    play.pass(Duration.ofSeconds(15));
    nothingThere(play);
    assertThat(play.lastSent().mode()).isEqualTo(Perform.Mode.SEND);
    assertThat(play.lastSent().key()).isEqualTo(play.sent().getFirst().key());
  }

  @Test
  void aProbeThatBeganWhileTheRequestWasInTransitIsRepeated() {
    RunSimulator play = oneCall(OnUnknownOutcome.PROBE);
    Duration inTransit = Duration.between(play.now, play.lastSent().leaseUntil());
    play.pass(inTransit.minusSeconds(1));
    play.crash();
    play.pass(Duration.ofSeconds(2));
    nothingThere(play);
    play.pass(Duration.ofSeconds(1));
    assertThat(play.sent()).filteredOn(it -> it.mode() == Perform.Mode.SEND).hasSize(1);

    nothingThere(play);
    assertThat(play.lastSent().mode()).isEqualTo(Perform.Mode.SEND);
  }

  private static void nothingThere(RunSimulator play) {
    play.give(
        new RunInput.Performed(
            play.lastSent().key(), play.lastSent().attempt(), new Outcome.Absent()));
  }

  @ParameterizedTest
  @EnumSource(OnUnknownOutcome.class)
  void aCallThatCameTooLateToBeSentIsSentAgainButNotForever(OnUnknownOutcome policy) {
    RunSimulator play = oneCall(policy);
    int sent = 0;
    while (play.status() == RunStatus.RUNNING) {
      assertThat(play.sent()).hasSize(++sent);
      assertThat(play.lastSent().key()).isEqualTo(play.sent().getFirst().key());
      play.give(
          new RunInput.Performed(
              play.lastSent().key(), play.lastSent().attempt(), new Outcome.Absent()));
    }
    assertThat(sent).isGreaterThan(1);
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
    assertThat(play.facts(RunEvent.CallUnknown.class)).isEmpty();
  }

  @Test
  void aCallThatMayHaveTakenEffectDoesNotFailBecauseItsServiceIsGone() {
    RunSimulator play = oneCall(OnUnknownOutcome.IDEMPOTENT).crash();
    String key = play.lastSent().key();
    play.fail(key, 2, "communication", 503);
    assertThat(play.facts(RunEvent.CallSettled.class)).isEmpty();
    assertThat(play.view().waitingFor().getFirst().kind()).isEqualTo("timer");
    assertThat(play.view().waitingFor().getFirst().what()).contains("may have taken effect");
    play.pass(Duration.ofSeconds(1)).crash();
    assertThat(play.sent()).hasSize(2);
    play.pass(Duration.ofMinutes(1)).fail(key, 3, "communication", 503);
    play.pass(Duration.ofMinutes(1)).succeed(key, 4, "{\"paid\":1}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"paid\":1}"));
    assertThat(play.sent()).allMatch(it -> it.key().equals(key));
  }

  @Test
  void aPersonIsAskedIfTheServiceStaysUnavailable() {
    RunSimulator play = oneCall(OnUnknownOutcome.IDEMPOTENT).crash();
    while (play.status() != RunStatus.WAITING || !waitsFor(play).equals("outcome")) {
      play.fail(play.lastSent().key(), play.lastSent().attempt(), "communication", 503);
      play.pass(waitsFor(play).equals("timer") ? Duration.ofMinutes(2) : Duration.ZERO);
    }
    assertThat(play.lastSent().attempt()).isEqualTo(100);
    play.give(resolved("retry"));
    assertThat(play.lastSent().attempt()).isEqualTo(101);
    play.fail(play.lastSent().key(), 101, "communication", 503);
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
  }

  private static String waitsFor(RunSimulator play) {
    return play.view().waitingFor().stream().map(it -> it.kind()).findFirst().orElse("");
  }

  private static RunInput resolved(String outcome) {
    return new RunInput.Resolved(
        "/do/0/act", Optional.empty(), outcome, Optional.empty(), "checked", "user:ada");
  }

  @Test
  void aCallThatMayHaveTakenEffectFailsWhenItsServiceSaysSo() {
    RunSimulator play = oneCall(OnUnknownOutcome.IDEMPOTENT).crash();
    play.fail(play.lastSent().key(), 2, "validation", 422);
    assertThat(play.facts(RunEvent.CallSettled.class)).as("while the first may arrive").isEmpty();
    play.pass(Duration.ofSeconds(15));
    play.fail(play.lastSent().key(), 3, "validation", 422);
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
  }

  @Test
  void anInvalidResultDoesNotCauseAResend() {
    RunSimulator play = oneCall(OnUnknownOutcome.IDEMPOTENT).crash();
    play.fail(play.lastSent().key(), 2, "runtime", 502);
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
  }

  @Test
  void anAnswerThatComesLateSettlesTheCallThatWaits() {
    RunSimulator play = oneCall(OnUnknownOutcome.IDEMPOTENT).crash();
    play.fail(play.lastSent().key(), 2, "communication", 503);
    play.succeed(play.lastSent().key(), 1, "{\"late\":true}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"late\":true}"));
  }

  @Test
  void attemptsWithoutAnEffectDoNotCountTowardsEscalation() {
    RunSimulator play = oneCall(OnUnknownOutcome.IDEMPOTENT).crash();
    for (int attempt = 2; attempt < 20; attempt++) {
      play.fail(play.lastSent().key(), attempt, "communication", 503).pass(Duration.ofMinutes(2));
    }
    play.give(new RunInput.Performed(play.lastSent().key(), 20, new Outcome.Unknown("lost")));
    play.pass(Duration.ofMinutes(2));
    assertThat(play.lastSent().attempt()).isEqualTo(21);
    assertThat(play.status()).isEqualTo(RunStatus.RUNNING);
  }

  @Test
  void aProxyTimeoutLeavesTheOutcomeUnknown() {
    RunSimulator play = oneCall(OnUnknownOutcome.IDEMPOTENT);
    String key = play.lastSent().key();
    play.fail(key, 1, "communication", 504);
    assertThat(play.lastSent().attempt()).isEqualTo(2);
    play.fail(key, 2, "communication", 504);
    assertThat(play.sent()).hasSize(2);
    play.pass(Duration.ofMinutes(1)).succeed(key, 3, "{}");
    assertThat(play.status()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void aCallThatIsAbandonedInFlightIsReportedAsUnknown() {
    RunSimulator play =
        RunSimulator.of(
                """
                - both:
                    fork:
                      branches:
                        - pays: { call: tool, with: { tool: t, arguments: {} } }
                        - fails: { raise: { error: { type: 'https://a.b/c', status: 400 } } }
                """)
            .tool("t", OnUnknownOutcome.ASK)
            .start("{}");
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
    assertThat(play.facts(RunEvent.CallUnknown.class))
        .singleElement()
        .satisfies(it -> assertThat(it.key()).isEqualTo(play.lastSent().key()));
  }

  @Test
  void aReadFailsAtOnceHoweverOftenItWasSent() {
    RunSimulator play =
        RunSimulator.of(ONE_CALL)
            .tool("t", ToolRisk.READ, OnUnknownOutcome.IDEMPOTENT)
            .start("{}")
            .crash();
    play.fail(play.lastSent().key(), 2, "communication", 503);
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
  }

  @Test
  void aPersonSettlesACallThatCannotBeProbed() {
    RunSimulator play = oneCall(OnUnknownOutcome.ASK).crash();
    assertThat(play.status()).isEqualTo(RunStatus.WAITING);
    assertThat(play.view().waitingFor().getFirst().kind()).isEqualTo("outcome");
    play.give(
        new RunInput.Resolved(
            "/do/0/act",
            Optional.empty(),
            "succeeded",
            Optional.of(RunSimulator.json("{\"seen\":1}")),
            "checked",
            "user:ada"));
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"seen\":1}"));
  }

  @Test
  void anUnknownOutcomeFaultsUnderTheFailPolicy() {
    RunSimulator play = oneCall(OnUnknownOutcome.FAIL).crash();
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
  }

  @Test
  void anAnswerThatComesLateStillSettlesTheCall() {
    RunSimulator play = oneCall(OnUnknownOutcome.ASK).crash();
    play.succeed(play.lastSent().key(), 1, "{\"late\":true}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"late\":true}"));
  }

  @Test
  void aSettledCallIsNotMadeAgainAfterACrash() {
    RunSimulator play =
        RunSimulator.of(
                """
                - a: { call: tool, with: { tool: t, arguments: {} } }
                - b: { wait: { hours: 1 } }
                """)
            .tool("t", OnUnknownOutcome.PROBE)
            .start("{}");
    play.succeed(play.lastSent().key(), 1, "{}").crash();
    assertThat(play.sent()).hasSize(1);
    play.pass(Duration.ofHours(1));
    assertThat(play.status()).isEqualTo(RunStatus.COMPLETED);
  }
}
