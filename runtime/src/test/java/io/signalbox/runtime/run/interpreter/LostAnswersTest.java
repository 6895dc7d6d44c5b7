package io.signalbox.runtime.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.run.state.RunViews;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** An answer may be lost with the node that was to send it: whoever waits for one asks again. */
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
    Play play = Play.whole(ASKING).agent("helper").start("{}");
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
    Play play = Play.whole(ASKING.replace("P1D", "PT10S")).agent("helper").start("{}");
    assertThat(RunViews.nextWakeUp(play.state, play.now, LOOK_AGAIN))
        .contains(play.now.plusSeconds(10));
  }

  @Test
  void aRunThatMerelyWaitsIsLeftAloneUntilItsTimeHasCome() {
    Play play = Play.of("- rest: { wait: P1D }").start("{}");
    assertThat(RunViews.nextWakeUp(play.state, play.now, LOOK_AGAIN))
        .contains(play.now.plus(Duration.ofDays(1)));
  }
}
