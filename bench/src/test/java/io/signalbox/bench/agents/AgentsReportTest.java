package io.signalbox.bench.agents;

import static io.signalbox.bench.kit.JudgedTarget.Verdict.MET;
import static io.signalbox.bench.kit.JudgedTarget.Verdict.MISSED;
import static io.signalbox.bench.kit.JudgedTarget.Verdict.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.AlternatingRounds;
import io.signalbox.bench.kit.JudgedTarget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AgentsReportTest {
  private final AgentsReport report = AgentsReport.empty();

  @Test
  void throughputIsComparedWithThatOfDbosIfItWasMeasured() {
    judge(Map.of("signalbox", 300, "langgraph", 100, "dbos-java", 301));
    judge(Map.of("signalbox", 300, "langgraph", 101, "dbos-java", 300));
    judge(Map.of("signalbox", 300, "langgraph", 100));
    assertThat(report.targets()).map(JudgedTarget::verdict).containsExactly(MISSED, MET, UNDECIDED);
  }

  @Test
  void aLateTurnOfSignalboxMayCostHalfAsMuchAgain() {
    report.addLateTurnCost("signalbox", 500, 4, 6);
    report.addLateTurnCost("signalbox", 500, 4, 6.1);
    report.addLateTurnCost("langgraph", 500, 4, 40);
    assertThat(report.targets()).map(JudgedTarget::verdict).containsExactly(MET, MISSED);
  }

  private void judge(Map<String, Integer> perSecond) {
    Map<String, List<SessionLoad.TurnFigures>> rounds = new HashMap<>();
    perSecond.forEach(
        (system, rate) ->
            rounds.put(system, List.of(new SessionLoad.TurnFigures(rate, 1, 1, 1, 1))));
    report.judgeThroughput("turns", new AlternatingRounds<>(rounds));
  }
}
