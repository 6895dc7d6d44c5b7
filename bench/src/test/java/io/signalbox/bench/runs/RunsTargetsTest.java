package io.signalbox.bench.runs;

import static io.signalbox.bench.kit.JudgedTarget.Verdict.MET;
import static io.signalbox.bench.kit.JudgedTarget.Verdict.MISSED;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.AlternatingRounds;
import io.signalbox.bench.kit.JudgedTarget;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RunsTargetsTest {
  private static JudgedTarget.Verdict verdict(int callers, int ours, int dbos, int restate) {
    var rounds =
        new AlternatingRounds<>(
            Map.of("ours", round(ours), "dbos-java", round(dbos), "restate", round(restate)));
    return RunsTargets.judge(callers, rounds).orElseThrow().verdict();
  }

  private static List<ConcurrencyLevelResult> round(int runsPerSecond) {
    return List.of(new ConcurrencyLevelResult(runsPerSecond, 1e3 / runsPerSecond, 0));
  }

  @Test
  void manyCallersAreComparedWithTheBestPeer() {
    assertThat(verdict(256, 750, 300, 100)).isEqualTo(MET);
    assertThat(verdict(256, 750, 301, 100)).isEqualTo(MISSED);
    assertThat(verdict(256, 750, 100, 301)).isEqualTo(MISSED);
  }

  @Test
  void oneCallerIsComparedWithDbos() {
    assertThat(verdict(1, 100, 100, 200)).isEqualTo(MET);
    assertThat(verdict(1, 99, 100, 50)).isEqualTo(MISSED);
  }
}
