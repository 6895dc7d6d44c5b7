package io.signalbox.bench.model;

import io.signalbox.bench.traffic.CallTally;
import java.util.List;
import java.util.Locale;

/**
 * The results of a run. Its components are the fields of the JSON report.
 *
 * @param notes the conditions of the run, and every gateway that was skipped or stopped early
 */
record ModelBenchReport(
    List<WorkloadResult> results,
    List<DatabaseGrowth> conversations,
    List<ModelTarget> targets,
    List<String> notes) {

  String toText() {
    StringBuilder text = new StringBuilder();
    for (ModelWorkload workload : ModelWorkload.values()) {
      List<WorkloadResult> rows =
          results.stream().filter(it -> it.workload().equals(workload.id())).toList();
      if (!rows.isEmpty()) {
        text.append(
            String.format(
                Locale.ROOT,
                "%s: %s (times in ms)%n%-10s %8s %6s %8s %8s %9s %9s %8s %8s %7s %9s%n",
                workload.id(),
                workload.title(),
                "",
                "answered",
                "failed",
                "p50",
                "p99",
                "added p50",
                "added p99",
                "CPU/call",
                "database",
                "RSS MiB",
                "generator"));
        rows.forEach(it -> text.append(row(it)).append(failures(it.calls())));
        text.append('\n');
      }
    }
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
      text.append(failures(it.calls())).append('\n');
    }
    targets.forEach(
        it ->
            text.append(
                String.format(
                    Locale.ROOT, "%-9s %s (%s)%n", it.verdict(), it.target(), it.figures())));
    notes.forEach(it -> text.append('\n').append(it));
    return text.append('\n').toString();
  }

  private static String row(WorkloadResult result) {
    CallTally.Totals calls = result.calls();
    String counts =
        String.format(
            Locale.ROOT, "%-10s %8d %6d", result.gateway(), calls.answered(), calls.failed());
    if (calls.answered() == 0) {
      return counts + "  FAILED\n";
    }
    WorkloadResult.CallCost cost = result.cost();
    return String.format(
        Locale.ROOT,
        "%s %8.1f %8.1f %45s %4.2f CPUs%s%n",
        counts,
        calls.p50Ms(),
        calls.p99Ms(),
        cost == null
            ? ""
            : String.format(
                Locale.ROOT,
                "%9.1f %9.1f %8.2f %8.2f %7.0f",
                result.addedP50Ms(),
                result.addedP99Ms(),
                cost.cpuMs(),
                cost.databaseCpuMs(),
                cost.residentMiB()),
        result.generatorCores(),
        result.hasFailed() && !result.workload().equals(ModelWorkload.OVERLOAD.id())
            ? "  FAILED"
            : "");
  }

  private static String failures(CallTally.Totals calls) {
    StringBuilder text = new StringBuilder();
    calls
        .failures()
        .forEach(
            (reason, count) ->
                text.append(String.format(Locale.ROOT, "    %d x %s%n", count, reason)));
    return text.toString();
  }
}
