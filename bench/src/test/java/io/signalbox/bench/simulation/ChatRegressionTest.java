package io.signalbox.bench.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistorySetup;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.HistorySetup.Recovery;
import io.signalbox.bench.promise.Order;
import io.signalbox.bench.promise.Step;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Plays the histories in which a chat has missed the outcome of a call. */
class ChatRegressionTest {
  @Test
  void aLateOutcomeReachesTheTurnBeforeARetry() {
    var order = new Order(1, 0, List.of(new Order.Payment("1a", 0, 150)));
    HistorySetup setup = SimulationRegressionTest.setup(Entrance.AGENT, Recovery.ASK);
    List<Step> steps =
        List.of(
            new Step.FailTool(Step.FailTool.Failure.SLOW),
            new Step.Ask(order, 1, false),
            new Step.Pause(1_000),
            new Step.Retry(order));
    Set<SimulatedFault> faults = Set.of(SimulatedFault.MEMORY_EXCEEDED);

    assertThat(
            LongStream.range(0, 200)
                .mapToObj(seed -> new Simulation(new History(seed, setup, steps), faults))
                .flatMap(it -> SimulationRegressionTest.play(it).attempts().stream()))
        .anyMatch(it -> it.request() instanceof Step.Retry && it.isAccepted());
  }
}
