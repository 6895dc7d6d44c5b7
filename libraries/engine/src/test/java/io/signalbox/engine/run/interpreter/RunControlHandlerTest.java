package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.encryption.ContentRestorer;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RunControlHandlerTest {
  private static final String ONE_CALL =
      """
      - act: { call: tool, with: { tool: t, arguments: { a: 1 } } }
      """;

  private static RunSimulator oneCall(OnUnknownOutcome policy) {
    return RunSimulator.of(ONE_CALL).tool("t", policy).start("{}");
  }

  @Test
  void aSuspendedRunRecordsWhatArrivesAndContinuesWhenResumed() {
    RunSimulator play = oneCall(OnUnknownOutcome.ASK);
    play.give(new RunInput.Control(Verb.SUSPEND, "user:ada", Optional.empty(), Optional.empty()));
    play.succeed(play.lastSent().key(), 1, "{\"n\":1}");
    assertThat(play.status()).isEqualTo(RunStatus.SUSPENDED);
    assertThat(play.facts(RunEvent.TaskCompleted.class)).isEmpty();
    play.give(new RunInput.Control(Verb.RESUME, "user:ada", Optional.empty(), Optional.empty()));
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"n\":1}"));
  }

  @Test
  void cancellingRecordsThatTheOutcomeOfACallInFlightIsUnknown() {
    RunSimulator play = oneCall(OnUnknownOutcome.ASK);
    play.give(new RunInput.Control(Verb.CANCEL, "user:ada", Optional.empty(), Optional.empty()));
    assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
    assertThat(play.facts(RunEvent.CallUnknown.class)).hasSize(1);
  }

  @Test
  void aCommandInTheWrongStateIsAConflictAndRecordsNoEvent() {
    RunSimulator play = oneCall(OnUnknownOutcome.ASK);
    int turns = play.turns.size();
    play.give(new RunInput.Control(Verb.RESUME, "user:ada", Optional.empty(), Optional.empty()));
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.Conflict.class);
    assertThat(play.turns).hasSize(turns);
  }

  @Test
  void onlyAnEndedRunIsDeletedAndItsIdStaysUsed() {
    RunSimulator play = oneCall(OnUnknownOutcome.ASK);
    RunInput delete =
        new RunInput.Control(Verb.DELETE, "user:ada", Optional.of("old"), Optional.empty());
    play.give(delete);
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.Conflict.class);
    play.succeed(play.lastSent().key(), 1, "{}");
    play.give(delete);
    assertThat(play.facts(RunEvent.RunDeleted.class))
        .containsExactly(
            new RunEvent.RunDeleted("user:ada", Optional.of("old"), RunStatus.COMPLETED));
    assertThat(play.state.live()).isEmpty();
    assertThat(play.state.begun()).isEmpty();
    play.start("{}");
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.Conflict.class);
    play.give(delete);
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.Conflict.class);
  }

  @Test
  void onlyAnEndedRunIsErasedAndThenItCanOnlyBeDeleted() {
    RunSimulator play = oneCall(OnUnknownOutcome.ASK);
    RunInput erase =
        new RunInput.Control(Verb.ERASE, "user:ada", Optional.of("asked to"), Optional.empty());
    play.give(erase);
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.Conflict.class);
    play.succeed(play.lastSent().key(), 1, "{}");
    play.give(erase);
    assertThat(play.facts(RunEvent.RunErased.class))
        .containsExactly(new RunEvent.RunErased("user:ada", "asked to"));
    assertThat(play.state.startInfo().input()).isEqualTo(ContentRestorer.ERASED);
    assertThat(RunViews.status(play.state)).isEqualTo(RunStatus.COMPLETED);
    play.give(erase);
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.Conflict.class);
    play.give(new RunInput.Control(Verb.DELETE, "user:ada", Optional.empty(), Optional.empty()));
    assertThat(play.facts(RunEvent.RunDeleted.class)).hasSize(1);
  }

  @Test
  void theSameRunIsNotStartedTwice() {
    RunSimulator play = oneCall(OnUnknownOutcome.ASK).start("{}");
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.Conflict.class);
  }
}
