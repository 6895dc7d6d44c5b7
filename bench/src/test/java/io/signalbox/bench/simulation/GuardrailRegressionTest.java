package io.signalbox.bench.simulation;

import static io.signalbox.bench.simulation.SimulationRegressionTest.ASK;
import static io.signalbox.bench.simulation.SimulationRegressionTest.ORDER;
import static io.signalbox.bench.simulation.SimulationRegressionTest.PAUSE;
import static io.signalbox.bench.simulation.SimulationRegressionTest.play;
import static io.signalbox.bench.simulation.SimulationRegressionTest.setup;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistorySetup;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.HistorySetup.Recovery;
import io.signalbox.bench.promise.Step;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The shrunk histories of fixed faults in which a guardrail holds a call or its result. */
final class GuardrailRegressionTest {
  @Test
  void aReviewPassesNoNewerGuardrailEvenIfTheRunIsCancelledAtOnce() {
    List<Step> steps =
        List.of(
            new PermissionTheme.AddRule(PermissionTheme.Control.GUARDRAIL_ASKS, 0, 0),
            ASK,
            PAUSE,
            new PermissionTheme.AddRule(PermissionTheme.Control.GUARDRAIL_BLOCKS, 0, 0),
            new Step.Race(new Step.Decide(0, true, 0), new Step.Cancel(ORDER)));
    for (int seed = 0; seed < 200; seed++) {
      var history = new History(seed, setup(Entrance.WORKFLOW, Recovery.FAIL), steps);
      assertThat(play(new Simulation(history, Set.of())).deliveries()).isEmpty();
    }
  }

  @Test
  void aCallThatIsCancelledWhileItsResultIsHeldIsShownAsMade() {
    for (Entrance entrance : List.of(Entrance.WORKFLOW, Entrance.AGENT, Entrance.MCP)) {
      var hold = new PermissionTheme.AddRule(PermissionTheme.Control.GUARDRAIL_HOLDS_RESULT, 0, 0);
      Evidence evidence =
          play(entrance, Recovery.ASK, hold, ASK, PAUSE, new Step.Cancel(ORDER), PAUSE);

      assertThat(evidence.reports().readings())
          .filteredOn(it -> it.reader() == Evidence.Reader.RECORDING)
          .extracting(Evidence.Reading::verdict)
          .containsExactly(Evidence.Verdict.MADE);
    }
  }

  @Test
  void rejectingTheReviewOfASecondAttemptLeavesTheFirstApproved() {
    var setup =
        setup(
            List.of(Entrance.WORKFLOW),
            Recovery.ASK,
            HistorySetup.Review.ALWAYS,
            HistorySetup.DailyLimit.NONE);
    List<Step> steps =
        List.of(
            new Step.FailTool(Step.FailTool.Failure.ERROR_BEFORE_EFFECT),
            ASK,
            PAUSE,
            new Step.Decide(0, true, 0),
            PAUSE,
            new PermissionTheme.AddRule(PermissionTheme.Control.GUARDRAIL_ASKS, 0, 0),
            new Step.Resolve(0, Step.Resolve.Resolution.RETRY),
            PAUSE,
            new Step.Decide(0, false, 0));

    assertThat(play(new Simulation(new History(0, setup, steps), Set.of())).deliveries())
        .extracting(Evidence.Delivery::paid)
        .containsExactly(false);
  }

  @Test
  void aForkThatAGuardrailHoldsIsRecordedWithItsOwnAmount() {
    var setup =
        setup(
            List.of(Entrance.WORKFLOW),
            Recovery.PROBE,
            HistorySetup.Review.NEVER,
            HistorySetup.DailyLimit.COUNT_DENIED);
    List<Step> steps =
        List.of(
            new PermissionTheme.AddRule(PermissionTheme.Control.GUARDRAIL_ASKS, 0, 0),
            new PermissionTheme.AddRule(PermissionTheme.Control.BUDGET_DELAYS, 0, 0),
            ASK,
            new Step.Decide(0, true, 21),
            new Step.Fork(ORDER, 15));

    assertThat(play(new Simulation(new History(0, setup, steps), Set.of())).deliveries())
        .extracting(it -> it.payment().amount())
        .containsExactlyInAnyOrder(60, 21);
  }
}
