package io.signalbox.bench.model;

import io.signalbox.bench.traffic.CallTally;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** One target for Signalbox, whether it was met, and the figures that decide it. */
record ModelTarget(String target, Verdict verdict, String figures) {
  /** A comparison is undecided if no other gateway completed the workload. */
  enum Verdict {
    MET,
    MISSED,
    UNDECIDED
  }

  /** Judges the workloads that Signalbox ran. */
  static List<ModelTarget> judge(List<WorkloadResult> results, List<DatabaseGrowth> growths) {
    List<ModelTarget> targets = new ArrayList<>();
    for (ModelWorkload workload : ModelWorkload.values()) {
      List<WorkloadResult> rows =
          results.stream().filter(it -> it.workload().equals(workload.id())).toList();
      rows.stream()
          .filter(it -> it.gateway().equals(ModelBenchPlan.SIGNALBOX))
          .forEach(ours -> targets.addAll(new PeerComparison(ours, rows).judge(workload)));
    }
    for (DatabaseGrowth it : growths) {
      targets.add(
          of(
              it.describeTarget(),
              it.calls().answered() == it.turns() && it.bytes() <= it.allowedBytes(),
              "%d kB against %d kB, %d calls answered"
                  .formatted(it.bytes() / 1000, it.allowedBytes() / 1000, it.calls().answered())));
    }
    return targets;
  }

  private static ModelTarget of(String target, boolean met, String figures) {
    return new ModelTarget(target, met ? Verdict.MET : Verdict.MISSED, figures);
  }

  private record PeerComparison(WorkloadResult ours, List<WorkloadResult> all) {
    List<ModelTarget> judge(ModelWorkload workload) {
      CallTally.Totals calls = ours.calls();
      int total = calls.answered() + calls.failed();
      ModelTarget answered =
          of(
              ours.workload() + ": no call refused or broken",
              calls.failed() == 0 && calls.answered() > 0,
              calls.failed() + " of " + total + " failed");
      ModelTarget fast =
          of(
              ours.workload() + ": p99 of the answered calls under a second",
              calls.answered() > 0 && calls.p99Ms() < 1_000,
              String.format(Locale.ROOT, "%.0f ms", calls.p99Ms()));
      return switch (workload) {
        case COLD -> List.of(answered, fast);
        case SUSTAINED -> List.of(answered);
        case OVERLOAD ->
            List.of(
                fast,
                of(
                    "overload: 99% of the other calls refused within a second, with Retry-After",
                    calls.refusedEarly() >= 0.99 * calls.failed(),
                    calls.refusedEarly() + " of " + calls.failed()));
        case SMALL ->
            List.of(
                answered,
                compare("added p99 at most twice", WorkloadResult::addedP99Ms, 2, false),
                compare(
                    "CPU per call, with the database, at most 1.5 times",
                    PeerComparison::cpuMs,
                    1.5,
                    false));
        case LARGE ->
            List.of(answered, compare("added p50 at most", WorkloadResult::addedP50Ms, 1, false));
        case AGENTS ->
            List.of(
                answered,
                compare("added first token at p99 below", WorkloadResult::addedP99Ms, 1, true),
                compare("CPU per call, with the database, below", PeerComparison::cpuMs, 1, true));
        case OPEN ->
            List.of(
                answered,
                of(
                    "open: all streams open at once",
                    calls.peakOpen() == total,
                    calls.peakOpen() + " of " + total));
        case STORAGE, TURNS -> List.of();
      };
    }

    private static double cpuMs(WorkloadResult result) {
      WorkloadResult.CallCost cost = result.cost();
      return cost == null ? Double.NaN : cost.cpuMs() + cost.databaseCpuMs();
    }

    private ModelTarget compare(
        String rule, ToDoubleFunction<WorkloadResult> figure, double factor, boolean strict) {
      String target = ours.workload() + ": " + rule + " the best peer's";
      if (ours.hasFailed()) {
        return of(target, false, "Signalbox failed the workload");
      }
      Optional<WorkloadResult> best =
          all.stream()
              .filter(it -> !it.equals(ours) && !it.gateway().equals(ModelBenchPlan.DIRECT))
              .filter(it -> !it.hasFailed())
              .min(Comparator.comparingDouble(figure));
      if (best.isEmpty()) {
        return new ModelTarget(target, Verdict.UNDECIDED, "no peer completed the workload");
      }
      double own = figure.applyAsDouble(ours);
      double peer = figure.applyAsDouble(best.get());
      return of(
          target,
          strict ? own < factor * peer : own <= factor * peer,
          String.format(
              Locale.ROOT, "%.2f ms against %.2f ms of %s", own, peer, best.get().gateway()));
    }
  }
}
