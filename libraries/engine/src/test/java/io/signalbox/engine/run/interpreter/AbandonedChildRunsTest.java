package io.signalbox.engine.run.interpreter;

import static io.signalbox.engine.run.interpreter.ChildRunsTest.AWAITED;
import static io.signalbox.engine.run.interpreter.ChildRunsTest.effects;
import static io.signalbox.engine.run.interpreter.ChildRunsTest.pinned;
import static io.signalbox.engine.run.interpreter.ChildRunsTest.standing;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.snapshot.RunSnapshot;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Checks that a child run ends when its task is cancelled, even if the parent has already ended.
 */
class AbandonedChildRunsTest {
  @Test
  void cancellingTheParentCancelsTheChildUntilThatIsConfirmed() {
    RunSimulator play = RunSimulator.of(AWAITED).start("{\"n\":1}");
    String key = effects(play, RunEffect.FindChild.class).getFirst().key();
    pinned(play, key)
        .give(new RunInput.Control(Verb.CANCEL, "user:ada", Optional.empty(), Optional.empty()));
    RunEffect.CancelChild cancel = effects(play, RunEffect.CancelChild.class).getFirst();
    assertThat(cancel.child()).isEqualTo(new RunId("default", key));
    assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
    assertThat(play.facts(RunEvent.CallUnknown.class)).isEmpty();
    play.crash();
    assertThat(standing(play)).containsExactly(cancel);
    assertThat(RunViews.nextWakeUp(play.state, play.now, Duration.ofSeconds(60))).isPresent();
    play.give(new RunInput.ChildStopped(key, "cancelled")).crash();
    assertThat(standing(play)).isEmpty();
    assertThat(RunViews.nextWakeUp(play.state, play.now, Duration.ofSeconds(60))).isEmpty();
    assertThat(play.facts(RunEvent.ChildReleased.class)).hasSize(1);
    play.give(new RunInput.ChildStopped(key, "cancelled"));
    assertThat(play.facts(RunEvent.ChildReleased.class)).hasSize(1);
  }

  @Test
  void aCancellationThatOvertakesTheStartRefusesIt() {
    RunSimulator parent = RunSimulator.of(AWAITED).start("{\"n\":1}");
    pinned(parent, effects(parent, RunEffect.FindChild.class).getFirst().key())
        .give(new RunInput.Control(Verb.CANCEL, "user:ada", Optional.empty(), Optional.empty()));
    Optional<StartRun> unstarted =
        effects(parent, RunEffect.CancelChild.class).getFirst().unstarted();
    RunSimulator child =
        RunSimulator.of("- pay: { call: tool, with: { tool: pay } }")
            .tool("pay", OnUnknownOutcome.ASK)
            .give(
                new RunInput.Control(
                    Verb.CANCEL, "run:r1", Optional.empty(), Optional.empty(), unstarted));
    assertThat(child.refusal).isEmpty();
    child.give(
        new RunInput.Start(effects(parent, RunEffect.StartChild.class).getFirst().order(), ""));
    assertThat(child.refusal).isPresent();
    assertThat(child.crash().status()).isEqualTo(RunStatus.CANCELLED);
    assertThat(child.sent()).isEmpty();
  }

  @Test
  void aTaskTimeoutAbandonsTheChildAndTheRunContinues() {
    RunSimulator play =
        RunSimulator.of(
                """
                - guarded:
                    try:
                      - ask:
                          timeout: { after: PT5S }
                          run: { workflow: { namespace: ns, name: child, version: latest } }
                    catch:
                      do:
                        - late: { set: { late: true } }
                        - rest: { wait: PT1H }
                """)
            .start("{}");
    String key = effects(play, RunEffect.FindChild.class).getFirst().key();
    pinned(play, key).pass(Duration.ofSeconds(6));
    assertThat(effects(play, RunEffect.CancelChild.class)).hasSize(1);
    assertThat(play.status()).isEqualTo(RunStatus.WAITING);
    play.succeed(key, 1, "{}");
    play.give(new RunInput.ChildStopped(key, "ended")).pass(Duration.ofHours(2));
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"late\":true}"));
  }

  @Test
  void aFaultElsewhereAndAnEarlyEndAlsoAbandonTheChild() {
    for (String other :
        List.of(
            "{ raise: { error: { type: 'https://e.com/e', status: 500 } } }",
            "{ set: { a: 1 }, then: end }")) {
      RunSimulator play =
          RunSimulator.of(
                  """
                  - both:
                      fork:
                        branches:
                          - ask: { run: { workflow: { namespace: ns, name: child, version: '1.0.0' } } }
                          - other:
                              do:
                                - pause: { wait: PT1S }
                                - out: %s
                  """
                      .formatted(other))
              .start("{}");
      String key = effects(play, RunEffect.FindChild.class).getFirst().key();
      pinned(play, key).pass(Duration.ofSeconds(2));
      assertThat(play.status().ended()).as(play.view().toString()).isTrue();
      assertThat(effects(play, RunEffect.CancelChild.class)).hasSize(1);
      assertThat(play.state.live().values())
          .anyMatch(a -> a.work() instanceof TaskState.CancellingChild it && it.run().equals(key));
      play.crash();
    }
  }

  @Test
  void aSnapshotKeepsAChildThatIsStillToBeEnded() {
    RunSimulator play = RunSimulator.of(AWAITED).start("{\"n\":1}");
    String key = effects(play, RunEffect.FindChild.class).getFirst().key();
    pinned(play, key)
        .give(new RunInput.Control(Verb.CANCEL, "user:ada", Optional.empty(), Optional.empty()));
    RunSnapshot snapshot = RunSnapshot.of(play.state, "head", false);
    RunSnapshot read = StoredSnapshots.read(StoredSnapshots.write(snapshot));
    assertThat(read).isEqualTo(snapshot);
    assertThat(read.toState()).isEqualTo(play.state);
  }
}
