package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that the call of a cancelled task is settled before the task repeats it. */
class RepeatedCallsTest {
  private static final String IMPATIENT =
      """
      - guard:
          try:
            - pay:
                call: tool
                with: { tool: t, arguments: { eur: 20 } }
                timeout: { after: PT2S }
          catch: { retry: { delay: PT3S } }
      """;

  private static RunSimulator impatient(OnUnknownOutcome policy) {
    return RunSimulator.of(IMPATIENT)
        .tool("t", policy)
        .start("{}")
        .pass(Duration.ofSeconds(2))
        .crash();
  }

  private static RunSimulator retried(RunSimulator play) {
    return play.give(
        new RunInput.Control(Verb.RETRY, "user:ada", Optional.empty(), Optional.empty()));
  }

  @Test
  void aPersonIsAskedBeforeATimedOutCallIsRetried() {
    RunSimulator play = impatient(OnUnknownOutcome.ASK).pass(Duration.ofSeconds(3)).crash();
    assertThat(play.view().waitingFor().getFirst().kind()).isEqualTo("outcome");
    play.pass(Duration.ofDays(1));
    assertThat(play.sent()).hasSize(1);
    play.give(
        new RunInput.Resolved(
            "/do/0/guard/try/0/pay",
            Optional.of(play.lastSent().key()),
            "succeeded",
            Optional.of(RunSimulator.json("{\"paid\":1}")),
            "checked",
            "user:ada"));
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"paid\":1}"));
  }

  @Test
  void aRetryAfterATimeoutSendsTheSameCallUnderItsKeyAndLetsItTakeItsTime() {
    RunSimulator play = impatient(OnUnknownOutcome.IDEMPOTENT).pass(Duration.ofSeconds(3)).crash();
    assertThat(play.sent()).extracting(it -> it.key()).containsOnly(play.lastSent().key());
    int attempt = play.lastSent().attempt();
    assertThat(attempt).isGreaterThan(1);
    play.pass(Duration.ofSeconds(4)).succeed(play.lastSent().key(), attempt, "{\"paid\":1}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"paid\":1}"));
  }

  @Test
  void onlyATimeoutAroundTheTryLimitsAResumedCall() {
    RunSimulator play =
        RunSimulator.of(IMPATIENT + "    timeout: { after: PT1H }\n")
            .tool("t", OnUnknownOutcome.ASK)
            .start("{}")
            .pass(Duration.ofSeconds(2))
            .pass(Duration.ofSeconds(3))
            .pass(Duration.ofMinutes(59));
    assertThat(play.facts(RunEvent.RetryScheduled.class)).hasSize(1);
    assertThat(play.status()).isEqualTo(RunStatus.WAITING);
    assertThat(play.pass(Duration.ofMinutes(1)).status()).isEqualTo(RunStatus.FAULTED);
  }

  @Test
  void anAnswerThatComesDuringThePauseIsNotAskedForAgain() {
    RunSimulator play = impatient(OnUnknownOutcome.ASK);
    play.succeed(play.lastSent().key(), 1, "{\"late\":1}").crash().pass(Duration.ofSeconds(3));
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"late\":1}"));
    assertThat(play.sent()).hasSize(1);
  }

  @Test
  void aFailureDuringThePauseAllowsANewCall() {
    RunSimulator play = impatient(OnUnknownOutcome.ASK);
    String first = play.lastSent().key();
    play.fail(first, 1, "validation", 400).pass(Duration.ofSeconds(3));
    assertThat(play.sent()).hasSize(2);
    assertThat(play.lastSent().key()).isNotEqualTo(first);
  }

  @Test
  void theCallOfOneRoundIsNotTakenForThatOfAnother() {
    RunSimulator play =
        RunSimulator.of(
                """
                - guard:
                    try:
                      - all:
                          for: { each: n, in: '${ [1, 2] }' }
                          do:
                            - pay:
                                call: tool
                                with: { tool: t, arguments: { n: '${ $n }' } }
                                timeout: { after: PT2S }
                    catch: { retry: { delay: PT1S } }
                """)
            .tool("t", OnUnknownOutcome.IDEMPOTENT)
            .start("{}");
    play.succeed(play.lastSent().key(), 1, "1");
    String second = play.lastSent().key();
    play.pass(Duration.ofSeconds(2)).pass(Duration.ofSeconds(1));
    assertThat(play.lastSent().arguments()).isEqualTo(RunSimulator.json("{\"n\":1}"));
    assertThat(play.lastSent().key()).isNotEqualTo(second);
    play.succeed(play.lastSent().key(), 1, "1");
    assertThat(play.lastSent().key()).isEqualTo(second);
  }

  @Test
  void aRunThatIsRetriedAfterItsTimeoutHasAllItsTimeAgainAndTheSameKeys() {
    RunSimulator play =
        RunSimulator.whole(
                """
                document: { dsl: '1.0.3', namespace: default, name: play, version: '1.0.0' }
                timeout: { after: PT10S }
                do: [ { pay: { call: tool, with: { tool: t, arguments: {} } } } ]
                """)
            .tool("t", OnUnknownOutcome.ASK)
            .start("{}")
            .pass(Duration.ofSeconds(10));
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
    retried(play.pass(Duration.ofHours(1))).crash();
    play.pass(Duration.ofSeconds(9));
    assertThat(play.sent()).hasSize(2);
    assertThat(play.lastSent().key()).isEqualTo(play.sent().getFirst().key());
    play.succeed(play.lastSent().key(), play.lastSent().attempt(), "{}");
    assertThat(play.status()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void theTimeForWhichARunIsSuspendedDoesNotCount() {
    RunSimulator play =
        RunSimulator.whole(
                """
                document: { dsl: '1.0.3', namespace: default, name: play, version: '1.0.0' }
                timeout: { after: PT10S }
                do: [ { a: { wait: PT1S } }, { b: { listen: { to: { one: { with: { type: x } } } } } } ]
                """)
            .start("{}")
            .pass(Duration.ofSeconds(4));
    play.give(new RunInput.Control(Verb.SUSPEND, "user:ada", Optional.empty(), Optional.empty()));
    play.pass(Duration.ofHours(1));
    play.give(new RunInput.Control(Verb.RESUME, "user:ada", Optional.empty(), Optional.empty()));
    play.crash().pass(Duration.ofSeconds(5));
    assertThat(play.status()).isEqualTo(RunStatus.WAITING);
    play.pass(Duration.ofSeconds(1));
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
  }

  @Test
  void aRetriedRunLetsItsFailedChildContinue() {
    RunSimulator play = RunSimulator.of(ChildRunsTest.AWAITED).start("{\"n\":1}");
    var find = ChildRunsTest.effects(play, RunEffect.FindChild.class).getFirst();
    ChildRunsTest.pinned(play, find.key());
    var error = WorkflowError.standard("communication", 503, "away", "away", "/do/1/ship");
    Outcome faulted =
        new Outcome.Failed("runtime", 503, "away", Optional.empty(), Optional.of(error));
    play.give(new RunInput.Performed(find.key(), 1, faulted));
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
    retried(play).crash();
    var started = ChildRunsTest.effects(play, RunEffect.StartChild.class);
    assertThat(started)
        .hasSize(2)
        .extracting(RunEffect.StartChild::child)
        .containsOnly(started.getFirst().child());
    assertThat(started.getLast().retry()).isTrue();
    play.succeed(find.key(), 1, "{\"done\":true}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"got\":{\"done\":true}}"));
  }

  @Test
  void aChildThatCannotContinueAllowsANewOne() {
    RunSimulator play = RunSimulator.of(ChildRunsTest.AWAITED).start("{\"n\":1}");
    String key = ChildRunsTest.effects(play, RunEffect.FindChild.class).getFirst().key();
    ChildRunsTest.pinned(play, key);
    var error = WorkflowError.standard("communication", 503, "away", "away", "/do/1/ship");
    play.give(
        new RunInput.Performed(
            key,
            1,
            new Outcome.Failed("runtime", 503, "away", Optional.empty(), Optional.of(error))));
    retried(play).give(new RunInput.Performed(key, 2, new Outcome.Absent()));
    ChildRunsTest.pinned(play, key);
    assertThat(play.facts(RunEvent.ChildPinned.class))
        .extracting(RunEvent.ChildPinned::run)
        .doesNotHaveDuplicates()
        .hasSize(2);
    play.succeed(key, 1, "{}");
    assertThat(play.status()).isEqualTo(RunStatus.COMPLETED);
  }
}
