package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.decision.RunInput.MemoryExceeded.Bound;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView.WaitingFor;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeldDataTest {
  @Test
  void largeValuesEndABatchBeforeItsEventLimit() {
    RunSimulator play =
        RunSimulator.of(
                """
                - all:
                    for: {each: i, in: '${ [range(20)] }'}
                    do: [{one: {set: {text: '${ "\\($i)" + ("y" * 1000000) }'}}}]
                - last: {set: {done: true}}
                """)
            .start("{}");
    assertThat(play.output().path("done").booleanValue()).isTrue();
    assertThat(play.turns).hasSizeBetween(3, 6);
  }

  @Test
  void aRunThatHoldsTooMuchFaultsAndSaysWhy() {
    RunSimulator play =
        RunSimulator.of(
                "- careful: {try: [{hold: {wait: {hours: 1}}}], catch: {do: [{go: {set: {on:"
                    + " true}}}]}}")
            .start("{}");
    play.give(new RunInput.MemoryExceeded(200L << 20, Bound.RUN, 128L << 20));
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
    assertThat(play.view().error().orElseThrow().detail().orElseThrow())
        .contains("200 MiB", "more than 128 MiB", "max-data-bytes");
  }

  @Test
  void aRunThatWasSuspendedForAReasonReportsIt() {
    RunSimulator play = RunSimulator.of("- hold: {wait: {hours: 1}}").start("{}");
    play.give(new RunInput.Control(Verb.SUSPEND, "ada", Optional.of("lunch"), Optional.empty()));
    assertThat(play.view().waitingFor())
        .contains(new WaitingFor("resume", "", Optional.empty(), Optional.empty(), "lunch"));
    play.give(new RunInput.Control(Verb.RESUME, "ada", Optional.empty(), Optional.empty()));
    assertThat(play.view().waitingFor()).extracting(WaitingFor::kind).containsExactly("timer");
  }

  @Test
  void anEvictedRunResumesWhenItIsRetried() {
    RunSimulator play =
        RunSimulator.of(
                "- both: {do: [{pay: {call: tool, with: {tool: pay}}}, {hold: {wait: {hours:"
                    + " 1}}}]}")
            .tool("pay", OnUnknownOutcome.ASK)
            .start("{}");
    play.succeed(play.lastSent().key(), 1, "{}");
    play.give(new RunInput.MemoryExceeded(20L << 20, Bound.TENANT, 64L << 20));
    assertThat(play.view().error().orElseThrow().detail().orElseThrow())
        .contains("64 MiB", "memory.tenant");
    play.give(new RunInput.Control(Verb.RETRY, "ada", Optional.empty(), Optional.empty()))
        .pass(Duration.ofHours(2));
    assertThat(play.status()).isEqualTo(RunStatus.COMPLETED);
    assertThat(play.sent()).hasSize(1);
  }
}
