package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Checks that a run asks again when a reply is lost with the node that should have sent it. */
class LostAnswersTest {
  private static final Duration LOOK_AGAIN = Duration.ofSeconds(60);
  private static final String ASKING =
      """
      document: { dsl: '1.0.3', namespace: default, name: patient, version: '1.0.0' }
      timeout: { after: P1D }
      do:
        - ask: { call: agent, with: { agent: helper, message: hi } }
      """;

  @Test
  void aRunThatMayTakeADayAsksAgainWithinTheMinute() {
    RunSimulator play = RunSimulator.whole(ASKING).agent("helper").start("{}");
    assertThat(RunViews.nextWakeUp(play.state, play.now, LOOK_AGAIN))
        .contains(play.now.plus(LOOK_AGAIN));
    play.pass(LOOK_AGAIN);
    assertThat(play.standing()).hasSize(1).isEqualTo(play.effects);
    RunEvent.CallDispatched call = play.facts(RunEvent.CallDispatched.class).getFirst();
    play.succeed(call.key(), call.attempt(), "{}");
    assertThat(play.status()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void anEarlierDeadlineOfItsOwnComesFirst() {
    RunSimulator play =
        RunSimulator.whole(ASKING.replace("P1D", "PT10S")).agent("helper").start("{}");
    assertThat(RunViews.nextWakeUp(play.state, play.now, LOOK_AGAIN))
        .contains(play.now.plusSeconds(10));
  }

  @Test
  void aRunThatMerelyWaitsIsLeftAloneUntilItsTimeHasCome() {
    RunSimulator play = RunSimulator.of("- rest: { wait: P1D }").start("{}");
    assertThat(RunViews.nextWakeUp(play.state, play.now, LOOK_AGAIN))
        .contains(play.now.plus(Duration.ofDays(1)));
  }
}
