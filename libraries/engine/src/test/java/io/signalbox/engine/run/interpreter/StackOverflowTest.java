package io.signalbox.engine.run.interpreter;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.interpreter.decision.RunBounds;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.run.RunEvent;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StackOverflowTest {
  @Test
  void anOverflowDuringADecisionFaultsOnlyItsRun() {
    RunSimulator run = RunSimulator.of("- pause: {wait: PT1S}\n- next: {set: {a: 1}}").start("{}");

    var decision =
        new RunInterpreter(RunBounds.STANDARD, _ -> true)
            .decide(
                RunSimulator.RUN,
                run.definition,
                new TenantRules(1, Map.of(), Map.of()),
                run.state,
                new RunInput.Tick(),
                run.now.plusSeconds(2),
                () -> {
                  throw new StackOverflowError();
                });

    assertInstanceOf(RunEvent.RunFaulted.class, decision.events().getLast());
  }
}
