package io.signalbox.bench.simulation;

import static io.signalbox.bench.simulation.SimulationRegressionTest.play;
import static io.signalbox.bench.simulation.SimulationRegressionTest.setup;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.HistorySetup.Recovery;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.simulation.MistakenWorkflow.Layer;
import io.signalbox.bench.simulation.ShopService.Trouble;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The repairs that random histories seldom need. */
final class RepairRegressionTest {
  @Test
  void aChildWhoseHandlerHasRaisedIsRetriedAtItsTryAndThenThroughItsParent() {
    int repairedChildren = 0;
    for (int seed = 0; seed < 30; seed++) {
      var random = new SplittableRandom(seed);
      var workflow =
          new MistakenWorkflow(
              List.of(Layer.CHILD, Layer.RAISING_TRY),
              MistakenWorkflow.of(random).mistake(),
              random.nextInt(3),
              false,
              random.nextBoolean(),
              false,
              random.nextBoolean());
      var service =
          new ShopService.Setup(random.nextBoolean(), Collections.nCopies(3, Trouble.DECLINED));
      List<Step> steps =
          List.of(new RepairTheme.StartMistaken(workflow, service), new Step.Pause(1000));
      var simulation =
          new Simulation(new History(seed, setup(Entrance.JOB, Recovery.ASK), steps), Set.of());

      play(simulation);
      repairedChildren +=
          simulation.play(false).counts().containsKey("child retried at its try") ? 1 : 0;
    }
    assertThat(repairedChildren).isPositive();
  }
}
