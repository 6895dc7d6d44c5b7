package io.signalbox.bench.model;

import static io.signalbox.bench.model.ModelBenchPlan.SIGNALBOX;

import io.signalbox.bench.kit.AlternatingRounds;
import io.signalbox.bench.kit.JudgedTarget;
import io.signalbox.bench.traffic.CallTally;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.DoublePredicate;
import java.util.function.ToDoubleFunction;

/** Judges Signalbox's results by the targets of each workload. */
final class ModelTargets {
  private static final String FERRO = PeerGateway.FERRO.id();
  private static final int MAX_LATENCY_MS = 1_000;
  private static final Duration MAX_WARM_UP = Duration.ofSeconds(30);

  private ModelTargets() {}

  /** Judges the calls of a workload. It has no targets if Signalbox did not run it. */
  static List<JudgedTarget> ofCalls(
      ModelWorkload workload, AlternatingRounds<WorkloadResult> rounds) {
    return rounds.of(SIGNALBOX).isEmpty() ? List.of() : new CallJudge(workload, rounds).judge();
  }

  /** Judges the duration of a warm-up, which is empty if the node logged none. */
  static JudgedTarget ofWarmUp(ModelWorkload workload, Optional<Duration> warmUp, Duration start) {
    String target = workload.id() + ": the warm-up takes at most 30 s";
    String whole = "a start of " + seconds(start);
    return warmUp
        .map(
            it ->
                JudgedTarget.of(
                    target, it.compareTo(MAX_WARM_UP) <= 0, seconds(it) + " of " + whole))
        .orElse(JudgedTarget.of(target, false, "the node logged no warm-up during " + whole));
  }

  private static String seconds(Duration duration) {
    return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1e3);
  }

  static List<JudgedTarget> ofManyCallers(WorkloadResult result, int capacity) {
    int failed = result.calls().failed();
    return List.of(
        JudgedTarget.of("overload: 1,000 callers get no refusal", failed == 0, failed + " failed"),
        ofRate("1,000 callers get", 90, result, capacity));
  }

  static JudgedTarget ofOverloadedRate(WorkloadResult result, int capacity) {
    return ofRate("at twice the capacity, the node answers", 70, result, capacity);
  }

  private static JudgedTarget ofRate(
      String subject, int minPercent, WorkloadResult result, int capacity) {
    double percent = 100 * result.perSecond() / capacity;
    return JudgedTarget.of(
        "overload: %s at least %d%% of the capacity".formatted(subject, minPercent),
        capacity > 0 && percent >= minPercent,
        String.format(
            Locale.ROOT, "%.0f of %d calls/s (%.0f%%)", result.perSecond(), capacity, percent));
  }

  static JudgedTarget ofGrowth(DatabaseGrowth growth) {
    int answered = growth.calls().answered();
    return JudgedTarget.of(
        growth.describeTarget(),
        answered == growth.turns() && growth.bytes() <= growth.allowedBytes(),
        "%d kB against %d kB, %d calls answered"
            .formatted(growth.bytes() / 1000, growth.allowedBytes() / 1000, answered));
  }

  private record CallJudge(ModelWorkload workload, AlternatingRounds<WorkloadResult> rounds) {
    List<JudgedTarget> judge() {
      // The workloads that use this variable have only one round.
      CallTally.Totals calls = rounds.of(SIGNALBOX).getFirst().calls();
      return switch (workload) {
        case COLD, JOIN ->
            List.of(allAnswered(), withinASecond("p99 is under a second", calls, calls.p99Ms()));
        case OVERLOAD ->
            List.of(
                target(
                    "every other call is refused with Retry-After",
                    calls.refused() == calls.failed(),
                    calls.refused() + " of " + calls.failed()));
        case LONE -> List.of(allAnswered());
        case CODING -> withinFerrosCpuTime(1);
        case SUPPORT, CODING_PROTECTED -> withinFerrosCpuTime(2);
        case SUPPORT_PROTECTED -> withinFerrosCpuTime(4);
        case AGENTS ->
            List.of(
                allAnswered(),
                compare(
                    "the added time to the first token at p99 is below Ferro's",
                    WorkloadResult::p99Ms,
                    it -> it < 1),
                compare(
                    "CPU time with the database is below Ferro's",
                    WorkloadResult::totalCpuMs,
                    it -> it < 1));
        case OPEN -> {
          int total = calls.answered() + calls.failed();
          yield List.of(
              allAnswered(),
              target(
                  "all streams are open at once",
                  calls.peakOpen() == total,
                  calls.peakOpen() + " of " + total));
        }
        case IDLE, FUNCTION, SUSTAINED, STORAGE, TURNS -> List.of();
      };
    }

    private JudgedTarget target(String rule, boolean met, String figures) {
      return JudgedTarget.of(workload.id() + ": " + rule, met, figures);
    }

    private JudgedTarget allAnswered() {
      int answered = rounds.of(SIGNALBOX).stream().mapToInt(it -> it.calls().answered()).sum();
      int failed = rounds.of(SIGNALBOX).stream().mapToInt(it -> it.calls().failed()).sum();
      return target(
          "no call is refused or broken",
          failed == 0 && answered > 0,
          failed + " of " + (answered + failed) + " failed");
    }

    private JudgedTarget withinASecond(String rule, CallTally.Totals calls, double millis) {
      return target(
          rule,
          calls.answered() > 0 && millis < MAX_LATENCY_MS,
          String.format(Locale.ROOT, "%.0f ms", millis));
    }

    private List<JudgedTarget> withinFerrosCpuTime(int times) {
      return List.of(
          allAnswered(),
          compare(
              "the node's CPU time is at most " + (times == 1 ? "" : times + " times ") + "Ferro's",
              WorkloadResult::nodeCpuMs,
              it -> it <= times));
    }

    private JudgedTarget compare(
        String rule, ToDoubleFunction<WorkloadResult> figure, DoublePredicate isMet) {
      if (hasFailed(SIGNALBOX)) {
        return target(rule, false, "Signalbox failed a round");
      }
      return JudgedTarget.ofRatio(
          workload.id() + ": " + rule,
          rounds.ratio(SIGNALBOX, FERRO, figure).filter(_ -> !hasFailed(FERRO)),
          isMet);
    }

    private boolean hasFailed(String gateway) {
      return rounds.of(gateway).stream().anyMatch(WorkloadResult::hasFailed);
    }
  }
}
