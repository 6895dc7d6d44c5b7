package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LostRowsTest {
  @Test
  void aRunThatLostRowsSendsNothingUntilItIsResumedAndReusesNoNumber() {
    RunSimulator run =
        RunSimulator.of(
                "- both: {do: [{hold: {wait: {hours: 1}}}, {pay: {call: tool, with: {tool: pay}}}]}")
            .tool("pay", OnUnknownOutcome.ASK)
            .start("{}");

    run.give(new RunInput.RowsLost("The database lost 3 rows.", 40)).pass(Duration.ofHours(2));
    assertThat(run.status()).isEqualTo(RunStatus.SUSPENDED);
    assertThat(run.sent()).isEmpty();
    assertThat(run.state.nextSeq()).isGreaterThanOrEqualTo(40);

    run.give(new RunInput.Control(Verb.RESUME, "ada", Optional.empty(), Optional.empty()))
        .pass(Duration.ofHours(1));
    assertThat(run.sent()).hasSize(1);
  }
}
