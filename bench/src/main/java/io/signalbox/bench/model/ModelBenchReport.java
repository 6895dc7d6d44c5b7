package io.signalbox.bench.model;

import static io.signalbox.bench.model.ModelBenchPlan.DIRECT;
import static io.signalbox.bench.model.ModelBenchPlan.SIGNALBOX;

import io.signalbox.bench.kit.AlternatingRounds;
import io.signalbox.bench.kit.JudgedTarget;
import io.signalbox.bench.traffic.CallTally;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * The results of a run. Its components are the fields of the JSON report.
 *
 * @param notes the conditions of the run, and every gateway that was skipped or stopped early
 */
record ModelBenchReport(
    List<WorkloadTable> results,
    List<DatabaseGrowth> conversations,
    List<JudgedTarget> targets,
    List<String> notes) {

  /** One of Signalbox's figures, divided by that of another gateway. */
  record GatewayRatio(String figure, String other, AlternatingRounds.MedianRange times) {}

  /** The milliseconds by which a gateway's percentiles exceed those of direct calls. */
  record GatewayOverhead(
      String gateway, AlternatingRounds.MedianRange p50Ms, AlternatingRounds.MedianRange p99Ms) {}

  /**
   * The rounds of one workload, and the ratios between Signalbox and the other gateways.
   *
   * @param added empty except for a lone caller, because many callers also wait for each other
   */
  record WorkloadTable(
      String workload,
      String title,
      AlternatingRounds<WorkloadResult> rounds,
      List<GatewayRatio> ratios,
      List<GatewayOverhead> added) {
    private static final List<Map.Entry<String, ToDoubleFunction<WorkloadResult>>> FIGURES =
        List.of(
            Map.entry("p50", WorkloadResult::p50Ms),
            Map.entry("p99", WorkloadResult::p99Ms),
            Map.entry("CPU time with the database", WorkloadResult::totalCpuMs),
            Map.entry("CPU time without the database", WorkloadResult::nodeCpuMs));

    static WorkloadTable of(ModelWorkload workload, AlternatingRounds<WorkloadResult> rounds) {
      List<GatewayRatio> ratios = new ArrayList<>();
      for (String other : rounds.bySystem().keySet()) {
        if (!other.equals(SIGNALBOX) && !other.equals(DIRECT)) {
          for (Map.Entry<String, ToDoubleFunction<WorkloadResult>> figure : FIGURES) {
            rounds
                .ratio(SIGNALBOX, other, figure.getValue())
                .ifPresent(it -> ratios.add(new GatewayRatio(figure.getKey(), other, it)));
          }
        }
      }
      List<GatewayOverhead> added = workload == ModelWorkload.LONE ? overheads(rounds) : List.of();
      return new WorkloadTable(workload.id(), workload.title(), rounds, ratios, added);
    }

    private static List<GatewayOverhead> overheads(AlternatingRounds<WorkloadResult> rounds) {
      List<String> answering =
          rounds.bySystem().keySet().stream()
              .filter(it -> rounds.of(it).stream().noneMatch(WorkloadResult::hasFailed))
              .toList();
      return answering.stream()
          .filter(it -> !it.equals(DIRECT) && answering.contains(DIRECT))
          .map(
              it ->
                  new GatewayOverhead(
                      it,
                      rounds.difference(it, DIRECT, WorkloadResult::p50Ms),
                      rounds.difference(it, DIRECT, WorkloadResult::p99Ms)))
          .toList();
    }

    /** Formats the sums of the calls and the medians of the other figures. */
    String toText() {
      StringBuilder text = new StringBuilder(workload + ": " + title + " (times in ms)\n");
      text.append(
          "           answered failed a second      p50      p99 CPU/call database RSS MiB generator\n");
      rounds.bySystem().keySet().forEach(it -> text.append(row(it)));
      for (GatewayRatio it : ratios) {
        text.append(
            "  signalbox / %s, %s: %s\n".formatted(it.other(), it.figure(), it.times().describe()));
      }
      for (GatewayOverhead it : added) {
        text.append(
            "  %s adds %s at p50 and %s at p99\n"
                .formatted(it.gateway(), it.p50Ms().describe(), it.p99Ms().describe()));
      }
      return text.toString();
    }

    private String row(String gateway) {
      List<CallTally.Totals> calls =
          rounds.of(gateway).stream().map(WorkloadResult::calls).toList();
      boolean failed =
          rounds.of(gateway).stream().anyMatch(WorkloadResult::hasFailed)
              && !workload.equals(ModelWorkload.OVERLOAD.id());
      return String.format(
          Locale.ROOT,
          "%-10s %8d %6d %8.0f %8.1f %8.1f %8.2f %8.2f %7.0f %4.2f CPUs%s%n%s",
          gateway,
          calls.stream().mapToInt(CallTally.Totals::answered).sum(),
          calls.stream().mapToInt(CallTally.Totals::failed).sum(),
          rounds.median(gateway, WorkloadResult::perSecond),
          rounds.median(gateway, WorkloadResult::p50Ms),
          rounds.median(gateway, WorkloadResult::p99Ms),
          rounds.median(gateway, it -> it.cost().cpuMs()),
          rounds.median(gateway, it -> it.cost().databaseCpuMs()),
          rounds.median(gateway, it -> it.cost().residentMiB()),
          rounds.median(gateway, WorkloadResult::generatorCores),
          failed ? "  FAILED" : "",
          failures(calls));
    }
  }

  String toText() {
    StringBuilder text = new StringBuilder();
    results.forEach(it -> text.append(it.toText()).append('\n'));
    for (DatabaseGrowth it : conversations) {
      text.append(
          String.format(
              Locale.ROOT,
              "%s grow the database by %d kB (p50 %.1f ms, p99 %.1f ms)%n",
              it.describeTraffic(),
              it.bytes() / 1000,
              it.calls().p50Ms(),
              it.calls().p99Ms()));
      it.tables()
          .forEach(
              (table, bytes) ->
                  text.append(
                      String.format(
                          Locale.ROOT,
                          "  %-24s %7d kB %7d bytes per call%n",
                          table,
                          bytes / 1000,
                          bytes / it.turns())));
      text.append(failures(List.of(it.calls()))).append('\n');
    }
    targets.forEach(it -> text.append(it.describe()).append('\n'));
    notes.forEach(it -> text.append('\n').append(it));
    return text.append('\n').toString();
  }

  private static String failures(List<CallTally.Totals> calls) {
    Map<String, Integer> counts = new TreeMap<>();
    calls.forEach(it -> it.failures().forEach((why, n) -> counts.merge(why, n, Integer::sum)));
    StringBuilder text = new StringBuilder();
    counts.forEach(
        (reason, count) -> text.append(String.format(Locale.ROOT, "    %d x %s%n", count, reason)));
    return text.toString();
  }
}
