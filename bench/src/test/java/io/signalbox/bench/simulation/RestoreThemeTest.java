package io.signalbox.bench.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.simulation.OrderWorkflow.Part;
import io.signalbox.bench.simulation.OrderWorkflow.Policy;
import io.signalbox.bench.simulation.OrderWorkflow.Shape;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settles a restored write in each way, which the fixed seeds alone may not do. */
class RestoreThemeTest {
  @ParameterizedTest
  @CsvSource({
    "PLAIN, IDEMPOTENT, true, settled by its key",
    "CHILD, PROBE, true, found by a probe",
    "PLAIN, IDEMPOTENT, false, resolved by a person",
    "UNDOABLE, ASK, true, resolved by a person",
    "LATE, ASK, true, resolved by a person",
    "LATE, IDEMPOTENT, true, resolved by a person"
  })
  void anOrderThatTheOriginalHasEndedRepeatsNothing(
      Shape shape, Policy policy, boolean trustsKeys, String way) {
    var parts = List.of(new Part(shape, policy, 400), new Part(Shape.UNDOABLE, policy, 0));
    List<Step> steps =
        List.of(
            new RestoreTheme.StartOrder(0, new OrderWorkflow(parts, true)),
            new RestoreTheme.BackUp(),
            new Step.Pause(1500),
            new RestoreTheme.Restore(),
            new RestoreTheme.Resume(trustsKeys));
    History history = Simulation.of(1, new RestoreTheme()).history().withSteps(steps);

    Simulation.Result result = new Simulation(history, Set.of()).play(false);

    assertThat(result.violations()).isEmpty();
    assertThat(result.counts()).containsKey("restored write " + way);
  }
}
