package io.signalbox.runtime.run.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.RunSimulator;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunCommand.GoOn.Executing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

final class ModelExecutorWatcherTest {
  private final RunState state =
      RunSimulator.of(
              "- ask: {call: model, with: {model: m, request: {messages: [{role: user, content: hi}]}}}")
          .start("{}")
          .state;
  private final String key = RunHandover.inFlightKeys(state, Instant.EPOCH).iterator().next();
  private final ActorRef<Perform> previousNode = TestInbox.<Perform>create("previous").getRef();
  private final List<ModelExecutorWatcher> created = new ArrayList<>();
  private final BehaviorTestKit<RunCommand> run =
      BehaviorTestKit.create(
          Behaviors.setup(
              context -> {
                created.add(
                    new ModelExecutorWatcher(context, TestInbox.<Perform>create("local").getRef()));
                return Behaviors.receiveMessage(
                    handover -> {
                      created.getFirst().onHandover((RunCommand.GoOn) handover);
                      return Behaviors.same();
                    });
              }));
  private final ModelExecutorWatcher watcher = created.getFirst();

  private void assertUnknown(List<RunCommand.Performed> outcomes) {
    assertThat(outcomes)
        .singleElement()
        .isInstanceOfSatisfying(
            RunCommand.Performed.class,
            it -> {
              assertThat(it.key()).isEqualTo(key);
              assertThat(it.outcome()).isInstanceOf(Outcome.Unknown.class);
            });
  }

  @Test
  void aHandoverThatArrivesAfterRecoveryKeepsTheCallUntilItsExecutorIsLost() {
    watcher.awaitHandover(state, Set.of());
    assertThat(watcher.awaitedKeys(state)).containsExactly(key);

    run.run(
        new RunCommand.GoOn(
            Set.of(key), Optional.of(List.of(new Executing(key, 1, previousNode)))));

    assertThat(watcher.onHandoverOverdue(state)).isEmpty();
    assertUnknown(watcher.onLost(state, previousNode));
  }

  @Test
  void aCallThatNoHandoverNamesBecomesUnknownOnce() {
    watcher.awaitHandover(state, Set.of());
    run.run(new RunCommand.GoOn(Set.of(), Optional.empty()));

    assertUnknown(watcher.onHandoverOverdue(state));
    assertThat(watcher.onHandoverOverdue(state)).isEmpty();
  }

  @Test
  void onlyTheOutcomeOfItsCurrentAttemptAnswersACall() {
    var outcome = new Outcome.Unknown("the executor stopped");

    assertThat(RunHandover.answeredKeys(state, List.of(new RunCommand.Performed(key, 1, outcome))))
        .containsExactly(key);
    assertThat(RunHandover.answeredKeys(state, List.of(new RunCommand.Performed(key, 0, outcome))))
        .isEmpty();
  }

  @Test
  void aCallThatIsKnownToBeInFlightIsNotAwaited() {
    watcher.awaitHandover(state, Set.of(key));

    assertThat(watcher.onHandoverOverdue(state)).isEmpty();
  }
}
