package io.signalbox.bench.fairness;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.FixedRateLoad;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Measures the latency of a quiet tenant with and without a flood from another tenant. The quiet
 * tenant starts five-step runs at a low, steady rate, while the other floods the server in bursts
 * of a few seconds. Each run is timed from the moment it was due.
 */
public final class FairnessBench implements Benchmark {
  private static final double[] QUANTILES = {0.5, 0.9, 0.99};

  @Override
  public Set<String> options() {
    return Set.of("callers", "rate", "windows", "seconds", "seed");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    int callers = options.number("callers", 64);
    int rate = options.number("rate", 25);
    int windows = options.number("windows", options.quick() ? 6 : 20);
    int seconds = options.number("seconds", 5);
    try (ScratchDirectory scratch = ScratchDirectory.create();
        TenantTokenIssuer tenants = TenantTokenIssuer.open();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"));
        GatewayProcess server =
            GatewayProcess.start(
                scratch.folder().resolve("ours"),
                postgres.createDatabase("fairness"),
                List.of(),
                "--config",
                tenants.configuration(scratch.folder()).toString())) {
      FixedRateLoad quiet = new FixedRateLoad(server, tenants.key(server, "quiet"));
      FloodLoad flood = new FloodLoad(server, tenants.key(server, "flood"), callers);
      // alone it may do what it likes, which makes the server warm soonest
      CompilerWarmUp.run(
          "signalbox",
          List.of(server.pid()),
          Duration.ofSeconds(options.quick() ? 20 : 120),
          () -> flood.run(() -> Thread.sleep(CompilerWarmUp.WINDOW)));
      flood.run(() -> quiet.run(options.quick() ? 5 : 10, rate));
      List<List<Long>> baseline = new ArrayList<>();
      List<List<Long>> flooded = new ArrayList<>();
      long before = flood.done();
      for (int i = 1; i <= windows; i++) {
        ProgressLog.print("window " + i + " of " + windows);
        quiet.run(1, rate);
        baseline.add(quiet.run(seconds, rate));
        flood.run(
            () -> {
              quiet.run(1, rate);
              flooded.add(quiet.run(seconds, rate));
            });
      }
      double perSecond = (flood.done() - before) / (windows * (seconds + 1.0));
      report(options, callers, rate, perSecond, baseline, flooded);
    }
    return 0;
  }

  private static void report(
      BenchmarkOptions options,
      int callers,
      int rate,
      double flood,
      List<List<Long>> baseline,
      List<List<Long>> flooded) {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    result.put("quietPerSecond", rate).put("floodCallers", callers);
    result.put("floodPerSecond", Math.round(flood));
    StringBuilder table = new StringBuilder();
    table.append(
        String.format(
            Locale.ROOT,
            "%d runs/s of a quiet tenant; %d callers of another one manage %.0f runs/s%n",
            rate,
            callers,
            flood));
    table.append(
        String.format("%-5s %10s %10s %8s %20s%n", "", "alone ms", "flood ms", "times", "95 %"));
    for (double quantile : QUANTILES) {
      LatencyRatio it = LatencyRatio.at(quantile, baseline, flooded, options.number("seed", 1));
      String name = "p" + Math.round(quantile * 100);
      result
          .putObject(name)
          .put("aloneMs", it.baselineMs())
          .put("floodMs", it.floodedMs())
          .put("times", it.ratio())
          .put("from", it.from())
          .put("to", it.to());
      table.append(
          String.format(
              Locale.ROOT,
              "%-5s %10.1f %10.1f %8.2f %9.2f to %6.2f%n",
              name,
              it.baselineMs(),
              it.floodedMs(),
              it.ratio(),
              it.from(),
              it.to()));
    }
    System.out.print(options.json() ? result + "\n" : table);
  }
}
