package io.signalbox.bench.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.AlternatingRounds;
import io.signalbox.bench.model.ModelBenchReport.WorkloadTable;
import io.signalbox.bench.traffic.CallTally;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ModelBenchReportTest {
  private static final List<WorkloadResult> DIRECT =
      List.of(round(0, 1, 2), round(0, 5, 6), round(0, 2, 3));
  private static final List<WorkloadResult> GATEWAY =
      List.of(round(0, 4, 12), round(0, 6, 13), round(0, 9, 23));

  private static WorkloadResult round(int failed, double p50Ms, double p99Ms) {
    var calls = new CallTally.Totals(100, Map.of("500", failed), p50Ms, p99Ms, p99Ms, 0, 0);
    return new WorkloadResult(calls, 1, 0, new WorkloadResult.CallCost(1, 0, 0), 0);
  }

  private static WorkloadTable lone(Map<String, List<WorkloadResult>> rounds) {
    return WorkloadTable.of(ModelWorkload.LONE, new AlternatingRounds<>(rounds));
  }

  @Test
  void theDirectCallIsSubtractedWithinEachRound() {
    assertThat(lone(Map.of("direct", DIRECT, "litellm", GATEWAY)).toText())
        .contains("litellm adds 3.00 (1.00 to 7.00) at p50 and 10.00 (7.00 to 20.00) at p99")
        .doesNotContain("direct adds");
  }

  @Test
  void noAddedLatencyIsReportedWithoutDirectCalls() {
    assertThat(lone(Map.of("signalbox", GATEWAY)).added()).isEmpty();
  }

  @Test
  void aGatewayThatFailedARoundHasNoAddedLatency() {
    var failing = List.of(round(0, 4, 12), round(50, 6, 13), round(0, 9, 23));
    assertThat(lone(Map.of("direct", DIRECT, "signalbox", GATEWAY, "ferro", failing)).added())
        .map(ModelBenchReport.GatewayOverhead::gateway)
        .containsExactly("signalbox");
  }
}
