package io.signalbox.bench.hostile;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.FixedRateLoad;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Measures the same ordinary runs on a small heap, first alone and then beside runs that loop, hold
 * large and deep values, match slow patterns and have large history pages read. All ordinary runs
 * must complete, and their p99 may at most double. The p99 of 200 runs is only the third slowest,
 * so the median of several rounds counts.
 */
public final class HostileBench implements Benchmark {
  private static final double MAX_RATIO = 2;

  /** Of hostile runs: one each, so that the compiler has seen all before anything is measured. */
  private static final int KINDS = 5;

  /** The pause that keeps the cleanup of cancelled runs from slowing the next round. */
  private static final int SETTLE_SECONDS = 8;

  private record Round(LatencyRecorder alone, LatencyRecorder beside, long pages, int ended) {
    double ratio() {
      return beside.quantileMillis(0.99) / alone.quantileMillis(0.99);
    }
  }

  @Override
  public Set<String> options() {
    return Set.of("runs", "hostile", "rate", "rounds");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    int rate = options.number("rate", 5);
    int seconds = Math.max(1, options.number("runs", options.quick() ? 50 : 200) / rate);
    int count = options.number("hostile", 20);
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"));
        GatewayProcess server =
            GatewayProcess.start(
                scratch.folder().resolve("ours"),
                postgres.createDatabase("hostile"),
                List.of("-XX:+UseG1GC", "-Xms256m", "-Xmx700m"))) {
      FixedRateLoad ordinary = new FixedRateLoad(server, server.key());
      CompilerWarmUp.run(
          "signalbox",
          List.of(server.pid()),
          Duration.ofSeconds(options.quick() ? 10 : 120),
          () -> ordinary.run(5, 4 * rate));
      ResourceHeavyRuns before = new ResourceHeavyRuns(server, "before");
      before.begin(KINDS);
      ordinary.run(options.quick() ? 10 : 30, rate);
      before.cancel();
      List<Round> rounds = new ArrayList<>();
      for (int i = 1; i <= options.number("rounds", options.quick() ? 1 : 5); i++) {
        LatencyRecorder alone = latencies(ordinary.run(seconds, rate));
        ResourceHeavyRuns hostile = new ResourceHeavyRuns(server, "beside" + i);
        hostile.begin(count);
        LatencyRecorder beside = latencies(ordinary.run(seconds, rate));
        Round round = new Round(alone, beside, hostile.stopReading(), hostile.ended());
        rounds.add(round);
        ProgressLog.print(
            String.format(
                Locale.ROOT,
                "round %d: p99 %.1f ms alone, %.1f ms beside them, %.2f times",
                i,
                alone.quantileMillis(0.99),
                beside.quantileMillis(0.99),
                round.ratio()));
        hostile.cancel();
        ordinary.run(SETTLE_SECONDS, rate);
      }
      rounds.sort(Comparator.comparingDouble(Round::ratio));
      return report(options, rounds.get(rounds.size() / 2), count);
    }
  }

  private static LatencyRecorder latencies(List<Long> nanos) {
    LatencyRecorder all = new LatencyRecorder();
    nanos.forEach(all::add);
    return all;
  }

  private static int report(BenchmarkOptions options, Round round, int count) {
    LatencyRecorder alone = round.alone();
    LatencyRecorder beside = round.beside();
    double ratio = round.ratio();
    boolean holds = ratio <= MAX_RATIO;
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    result.put("runs", beside.count()).put("hostile", count).put("hostileEnded", round.ended());
    result.put("pagesRead", round.pages()).put("aloneP99Ms", alone.quantileMillis(0.99));
    result.put("besideP99Ms", beside.quantileMillis(0.99)).put("times", ratio).put("holds", holds);
    System.out.print(
        options.json()
            ? result + "\n"
            : String.format(
                Locale.ROOT,
                "%d ordinary runs completed beside %d hostile ones (%d ended, %d pages read)%nalone"
                    + "  p50 %.1f ms, p99 %.1f ms%nbeside p50 %.1f ms, p99 %.1f ms: %.2f times,"
                    + " %s%n",
                beside.count(),
                count,
                round.ended(),
                round.pages(),
                alone.quantileMillis(0.5),
                alone.quantileMillis(0.99),
                beside.quantileMillis(0.5),
                beside.quantileMillis(0.99),
                ratio,
                holds ? "at most doubled" : "MORE THAN DOUBLED"));
    return holds ? 0 : 1;
  }
}
