package io.signalbox.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.signalbox.bench.scale.ClusterCostModel.Measured;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterCostModelTest {
  private static Measured measured(int nodes, double nodesMs, double apartMs) {
    return new Measured(
        nodes, new ProcessorTime(nodesMs, 0.5, 0.5), new ProcessorTime(apartMs, 0.5, 0.5), 6, 9000);
  }

  @Test
  void theCostOfARunIsItsLocalCostPlusTheClusterOverhead() {
    ClusterCostModel model =
        ClusterCostModel.of(List.of(measured(1, 1.0, 1.0), measured(3, 1.8, 1.4))).orElseThrow();
    assertThat(model.nodesMs(1)).isCloseTo(1.0, within(1e-9));
    assertThat(model.nodesMs(2)).isCloseTo(1.3, within(1e-9));
    assertThat(model.nodesMs(3)).isCloseTo(1.4, within(1e-9));
    assertThat(model.nodesMs(100)).isCloseTo(1.594, within(1e-9));
  }

  @Test
  void moreReadersHelpUntilOnlySerialWorkRemains() {
    JournalReaderCosts parts = new JournalReaderCosts(20, 10, 40, 120, 30);
    assertThat(parts.runsPerSecond(1)).isCloseTo(1e6 / 200, within(1e-6));
    assertThat(parts.runsPerSecond(2)).isCloseTo(1e6 / 90, within(1e-6));
    assertThat(parts.runsPerSecond(8)).isCloseTo(1e6 / 45, within(1e-6));
    assertThat(new JournalReaderCosts(100, 10, 40, 120, 30).runsPerSecond(8))
        .isCloseTo(1e4, within(1e-6));
  }

  @Test
  void theModelNeedsSingleNodeAndMultiNodeMeasurements() {
    assertThat(ClusterCostModel.of(List.of(measured(2, 1.5, 1.3), measured(3, 1.8, 1.4))))
        .isEmpty();
    assertThat(ClusterCostModel.of(List.of(measured(1, 1.0, 1.0)))).isEmpty();
  }
}
