package io.signalbox.bench.agents;

import static io.signalbox.bench.agents.AgentSystem.DBOS;
import static io.signalbox.bench.agents.AgentSystem.LANGGRAPH;
import static io.signalbox.bench.agents.AgentSystem.SIGNALBOX;

import io.signalbox.bench.agents.SessionLoad.TurnFigures;
import io.signalbox.bench.kit.AlternatingRounds;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.JudgedTarget;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The results of the comparison. Its components are fields of the JSON report.
 *
 * @param lateTurnCosts by system, the CPU time of a late turn divided by that of an early one
 */
record AgentsReport(
    List<CompilerWarmUp> warmUps,
    Map<String, AlternatingRounds<TurnFigures>> workloads,
    Map<String, Double> lateTurnCosts,
    List<JudgedTarget> targets) {

  static AgentsReport empty() {
    return new AgentsReport(
        new ArrayList<>(), new LinkedHashMap<>(), new LinkedHashMap<>(), new ArrayList<>());
  }

  void judgeThroughput(String part, AlternatingRounds<TurnFigures> rounds) {
    targets.add(
        JudgedTarget.ofRatio(
            part + ": at least as many as DBOS",
            rounds.ratio(SIGNALBOX, DBOS, TurnFigures::perSecond),
            it -> it >= 1));
  }

  void addLateTurnCost(String system, int turn, double earlyMs, double lateMs) {
    lateTurnCosts.put(system, lateMs / earlyMs);
    if (system.equals(SIGNALBOX)) {
      targets.add(
          JudgedTarget.of(
              "long: turn %d takes at most 1.5 times the CPU time of turn %d"
                  .formatted(turn, turn / 10),
              lateMs <= 1.5 * earlyMs,
              String.format(Locale.ROOT, "%.2f ms against %.2f ms", lateMs, earlyMs)));
    }
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    workloads.forEach((title, rounds) -> lines.addAll(table(title, rounds)));
    lateTurnCosts.forEach(
        (system, times) ->
            lines.add(
                String.format(
                    Locale.ROOT,
                    "%s: a late turn takes %.2f times the CPU time of an early one.",
                    system,
                    times)));
    warmUps.forEach(it -> lines.add(it.describe()));
    targets.forEach(it -> lines.add(it.describe()));
    return lines;
  }

  private static List<String> table(String title, AlternatingRounds<TurnFigures> rounds) {
    List<String> lines = new ArrayList<>();
    lines.add(title + " (medians of the rounds, times in ms)");
    lines.add("           a second      p50      p99 CPU/turn database");
    for (String system : rounds.bySystem().keySet()) {
      lines.add(
          String.format(
              Locale.ROOT,
              "%-10s %8.1f %8.1f %8.1f %8.2f %8.2f",
              system,
              rounds.median(system, TurnFigures::perSecond),
              rounds.median(system, TurnFigures::p50Ms),
              rounds.median(system, TurnFigures::p99Ms),
              rounds.median(system, TurnFigures::cpuMs),
              rounds.median(system, TurnFigures::databaseCpuMs)));
    }
    for (String peer : List.of(LANGGRAPH, DBOS)) {
      String subject = "  signalbox / " + peer;
      rounds
          .ratio(SIGNALBOX, peer, TurnFigures::perSecond)
          .ifPresent(it -> lines.add(subject + ", throughput: " + it.describe()));
      rounds
          .ratio(SIGNALBOX, peer, TurnFigures::totalCpuMs)
          .ifPresent(it -> lines.add(subject + ", CPU time with the database: " + it.describe()));
    }
    lines.add("");
    return lines;
  }
}
