package io.signalbox.bench.model;

import static io.signalbox.bench.kit.JudgedTarget.Verdict.MET;
import static io.signalbox.bench.kit.JudgedTarget.Verdict.MISSED;
import static io.signalbox.bench.kit.JudgedTarget.Verdict.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.AlternatingRounds;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.JudgedTarget;
import io.signalbox.bench.traffic.CallTally;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ModelTargetsTest {
  private static final WorkloadResult.CallCost FREE = new WorkloadResult.CallCost(0, 0, 0);

  private static WorkloadResult round(int failed, double latencyMs, double cpuMs) {
    var calls =
        new CallTally.Totals(1000 - failed, Map.of("500", failed), latencyMs, latencyMs, 0, 0, 0);
    return new WorkloadResult(calls, 1, 0, new WorkloadResult.CallCost(cpuMs, 0, 0), 0);
  }

  private static List<JudgedTarget.Verdict> verdicts(
      ModelWorkload workload, WorkloadResult ours, WorkloadResult ferro) {
    var rounds =
        new AlternatingRounds<>(
            Map.of(
                "signalbox", List.of(ours),
                "ferro", List.of(ferro)));
    return ModelTargets.ofCalls(workload, rounds).stream().map(JudgedTarget::verdict).toList();
  }

  @ParameterizedTest
  @CsvSource({"SUPPORT, 2", "SUPPORT_PROTECTED, 4", "CODING, 1", "CODING_PROTECTED, 2"})
  void anAgentsCallMayTakeAMultipleOfFerrosCpuTime(ModelWorkload workload, int times) {
    WorkloadResult ferro = round(0, 1, 2);
    assertThat(verdicts(workload, round(0, 9, 2 * times), ferro)).containsExactly(MET, MET);
    assertThat(verdicts(workload, round(1, 9, 2.1 * times), ferro)).containsExactly(MISSED, MISSED);
  }

  @Test
  void streamsMustBeBelowFerro() {
    WorkloadResult ferro = round(0, 8, 8);
    assertThat(verdicts(ModelWorkload.AGENTS, round(0, 7, 8), ferro))
        .containsExactly(MET, MET, MISSED);
    assertThat(verdicts(ModelWorkload.AGENTS, round(0, 8, 7), ferro))
        .containsExactly(MET, MISSED, MET);
  }

  @Test
  void aPeerThatFailedMoreThanOnePercentIsNotCompared() {
    WorkloadResult ours = round(0, 10, 3);
    assertThat(verdicts(ModelWorkload.AGENTS, ours, round(10, 1, 1)))
        .containsExactly(MET, MISSED, MISSED);
    assertThat(verdicts(ModelWorkload.AGENTS, ours, round(11, 1, 1)))
        .containsExactly(MET, UNDECIDED, UNDECIDED);
  }

  @Test
  void signalboxWinsNoComparisonByRefusingCalls() {
    assertThat(verdicts(ModelWorkload.AGENTS, round(500, 1, 1), round(0, 10, 3)))
        .containsExactly(MISSED, MISSED, MISSED);
  }

  @Test
  void anOverloadedNodeMustAnswerOrRefuseEachCall() {
    WorkloadResult ferro = round(0, 1, 1);
    assertThat(verdicts(ModelWorkload.OVERLOAD, overload(500, 500), ferro)).containsExactly(MET);
    assertThat(verdicts(ModelWorkload.OVERLOAD, overload(500, 499), ferro)).containsExactly(MISSED);
  }

  @Test
  void anOverloadedNodeMustKeepMostOfItsCapacity() {
    assertThat(ModelTargets.ofOverloadedRate(overload(0, 0), 285).verdict()).isEqualTo(MET);
    assertThat(ModelTargets.ofOverloadedRate(overload(0, 0), 286).verdict()).isEqualTo(MISSED);
  }

  @Test
  void manyCallersMustGetNoRefusalAndNearlyTheWholeCapacity() {
    assertThat(ModelTargets.ofManyCallers(overload(0, 0), 222))
        .map(JudgedTarget::verdict)
        .containsExactly(MET, MET);
    assertThat(ModelTargets.ofManyCallers(overload(1, 1), 223))
        .map(JudgedTarget::verdict)
        .containsExactly(MISSED, MISSED);
  }

  /** The node answers 200 calls a second. */
  private static WorkloadResult overload(int failed, int refused) {
    var calls = new CallTally.Totals(400, Map.of("503", failed), 1, 1, 1, 0, refused);
    return new WorkloadResult(calls, 2, 0, FREE, 0);
  }

  @Test
  void aWarmUpMustTakePlaceAndEndInTime() {
    assertThat(
            List.of(
                Optional.of(Duration.ofSeconds(30)),
                Optional.of(Duration.ofSeconds(31)),
                Optional.<Duration>empty()))
        .map(it -> ModelTargets.ofWarmUp(ModelWorkload.COLD, it, Duration.ZERO).verdict())
        .containsExactly(MET, MISSED, MISSED);
  }

  @Test
  void theNamesOfReplacedWorkloadsSelectTheirSuccessors() {
    var options =
        new BenchmarkOptions(
            true, false, Map.of("workloads", "large,small", "only", "signalbox,reference"));
    assertThat(ModelBenchPlan.of(options).workloads())
        .containsExactly(ModelWorkload.SUPPORT, ModelWorkload.CODING);
  }

  @Test
  void growthMustStayWithinItsLimitOverTheWholeConversation() {
    CallTally.Totals whole = new CallTally.Totals(200, Map.of(), 1, 1, 1, 0, 0);
    CallTally.Totals cut = new CallTally.Totals(199, Map.of("413", 1), 1, 1, 1, 0, 0);
    List<DatabaseGrowth> growths =
        List.of(
            new DatabaseGrowth(200, whole, 200_000, 1_800_000, Map.of()),
            new DatabaseGrowth(200, whole, 200_000, 1_800_001, Map.of()),
            new DatabaseGrowth(200, cut, 200_000, 1_000, Map.of()),
            new DatabaseGrowth(200, whole, 0, 500_000, Map.of()),
            new DatabaseGrowth(200, whole, 0, 500_001, Map.of()));
    assertThat(growths)
        .map(it -> ModelTargets.ofGrowth(it).verdict())
        .containsExactly(MET, MISSED, MISSED, MET, MISSED);
  }
}
