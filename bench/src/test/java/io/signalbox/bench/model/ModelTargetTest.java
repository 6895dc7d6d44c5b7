package io.signalbox.bench.model;

import static io.signalbox.bench.model.ModelTarget.Verdict.MET;
import static io.signalbox.bench.model.ModelTarget.Verdict.MISSED;
import static io.signalbox.bench.model.ModelTarget.Verdict.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.traffic.CallTally;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ModelTargetTest {
  private static WorkloadResult small(String gateway, int failed, double addedP99Ms, double cpuMs) {
    CallTally.Totals calls = new CallTally.Totals(1000 - failed, Map.of("500", failed), 1, 1, 0, 0);
    return new WorkloadResult(
        "small", gateway, calls, 0, addedP99Ms, new WorkloadResult.CallCost(1, cpuMs - 1, 0), 0);
  }

  private static List<ModelTarget.Verdict> verdicts(WorkloadResult... results) {
    return ModelTarget.judge(List.of(results), List.of()).stream()
        .map(ModelTarget::verdict)
        .toList();
  }

  @Test
  void eachFigureIsComparedWithThePeerThatIsBestAtIt() {
    WorkloadResult fast = small("ferro", 0, 10, 4);
    WorkloadResult cheap = small("portkey", 0, 90, 2);
    assertThat(verdicts(small("direct", 0, 0, 0), small("signalbox", 0, 20, 3), fast, cheap))
        .containsExactly(MET, MET, MET);
    assertThat(verdicts(small("signalbox", 1, 21, 3.1), fast, cheap))
        .containsExactly(MISSED, MISSED, MISSED);
  }

  @Test
  void aPeerThatFailedMoreThanOnePercentIsNotCompared() {
    WorkloadResult ours = small("signalbox", 0, 10, 3);
    assertThat(verdicts(ours, small("ferro", 10, 1, 1))).containsExactly(MET, MISSED, MISSED);
    assertThat(verdicts(ours, small("ferro", 11, 1, 1))).containsExactly(MET, UNDECIDED, UNDECIDED);
  }

  @Test
  void signalboxWinsNoComparisonByRefusingCalls() {
    assertThat(verdicts(small("signalbox", 500, 1, 1), small("ferro", 0, 10, 3)))
        .containsExactly(MISSED, MISSED, MISSED);
  }

  @Test
  void anOverloadedNodeMustAnswerOrRefuseWithinASecond() {
    assertThat(verdicts(overload(999, 495))).containsExactly(MET, MET);
    assertThat(verdicts(overload(1_000, 494))).containsExactly(MISSED, MISSED);
  }

  private static WorkloadResult overload(double p99Ms, int refusedEarly) {
    var calls = new CallTally.Totals(500, Map.of("503", 500), 1, p99Ms, 0, refusedEarly);
    return new WorkloadResult("overload", "signalbox", calls, 0, 0, null, 0);
  }

  @Test
  void growthMustStayWithinItsLimitOverTheWholeConversation() {
    CallTally.Totals whole = new CallTally.Totals(200, Map.of(), 1, 1, 0, 0);
    CallTally.Totals cut = new CallTally.Totals(199, Map.of("413", 1), 1, 1, 0, 0);
    List<DatabaseGrowth> growths =
        List.of(
            new DatabaseGrowth(200, whole, 200_000, 1_800_000, Map.of()),
            new DatabaseGrowth(200, whole, 200_000, 1_800_001, Map.of()),
            new DatabaseGrowth(200, cut, 200_000, 1_000, Map.of()),
            new DatabaseGrowth(200, whole, 0, 500_000, Map.of()),
            new DatabaseGrowth(200, whole, 0, 500_001, Map.of()));
    assertThat(ModelTarget.judge(List.of(), growths))
        .extracting(ModelTarget::verdict)
        .containsExactly(MET, MISSED, MISSED, MET, MISSED);
  }
}
