package io.signalbox.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterCostModelTest {
  private static OperationCostMeter.Cost cost(double sharedMs) {
    return new OperationCostMeter.Cost(
        new ProcessorTime(sharedMs, 0.4, 0), new ProcessorTime(0.1, 0.1, 0));
  }

  @Test
  void theReleasedRowsKeepTheirFieldsAndTheirFormat() {
    var one = new ProcessorTime(1, 0.5, 0);
    var measured =
        List.of(
            new RunCostModel.Measured(1, one, one, 6, 30_000),
            new RunCostModel.Measured(2, new ProcessorTime(1.5, 0.5, 0), one, 6, 30_000));
    var rows = JsonNodeFactory.instance.arrayNode();
    RunCostModel.of(measured).orElseThrow().addRows(measured, rows);
    assertThat(ScaleBench.format("model", rows.get(1)))
        .isEqualTo("nodes 2   nodesUsFound 1,500   nodesUsApart 1,000   nodesUsByModel 1,500");
  }

  @Test
  void moreNodesHelpUntilTheReaderIsTheLimit() {
    ClusterCostModel model = new ClusterCostModel(cost(0.9), cost(1.7), cost(1.3), 3);
    assertThat(model.perSecond(1)).isCloseTo(2_000, within(1e-6));
    assertThat(model.perSecond(2)).isCloseTo(4_000 / 1.3, within(1e-6));
    assertThat(model.perSecond(3)).isCloseTo(6_000 / 1.4, within(1e-6));
    assertThat(model.perSecond(30)).isCloseTo(5_000, within(1e-6));
    assertThat(model.databaseProcessors(30)).isCloseTo(2.5, within(1e-6));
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
  void noiseInTheReadersTrialsDoesNotMakeALargerClusterSlower() {
    var noisy =
        new OperationCostMeter.Cost(new ProcessorTime(1.7, 0.4, 0), new ProcessorTime(0.9, 0.3, 0));
    ClusterCostModel model = new ClusterCostModel(cost(0.9), noisy, cost(1.3), 3);
    assertThat(model.perSecond(10)).isCloseTo(5_000, within(1e-6));
    assertThat(model.perSecond(30)).isCloseTo(5_000, within(1e-6));
  }
}
