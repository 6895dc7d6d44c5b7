package io.signalbox.bench.soak;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.ClosedLoopLoad;
import io.signalbox.bench.kit.FiveStepWorkflow;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs five-step workflows at 70% of the server's capacity for an hour. Exits with 1 if the heap
 * after a full collection, the threads, the database connections or the open files grow.
 */
public final class SoakBenchmark implements Benchmark {
  private static final int CALLERS = 32;
  private static final int SAMPLES = 30;
  private static final double HEAP_TOLERANCE_MIB = 12;
  private static final double COUNT_TOLERANCE = 8;

  @Override
  public Set<String> options() {
    return Set.of("minutes", "load");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    Duration duration = Duration.ofMinutes(options.number("minutes", options.quick() ? 5 : 60));
    double loadFraction = options.number("load", 70) / 100.0;
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"))) {
      BenchPostgres.DatabaseHandle database = postgres.createDatabase("soak");
      try (GatewayProcess server =
          GatewayProcess.start(scratch.folder().resolve("ours"), database, List.of())) {
        try (BenchHttpConnection connection = server.connect()) {
          FiveStepWorkflow.deploy(connection);
        }
        ProgressLog.print("measuring the maximum throughput");
        Duration sampling = Duration.ofSeconds(options.quick() ? 20 : 40);
        double maxPerSecond =
            ClosedLoopLoad.run(
                    CALLERS, sampling, sampling, _ -> new FiveStepWorkflow.Caller(server.connect()))
                .perSecond();
        double ratePerCaller = maxPerSecond * loadFraction / CALLERS;
        ClosedLoopLoad.CallerProvider paced =
            _ -> new SoakCaller(new FiveStepWorkflow.Caller(server.connect()), ratePerCaller);
        // Fill the caches before the first sample.
        ClosedLoopLoad.run(CALLERS, Duration.ZERO, duration.dividedBy(10), paced);
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
          Future<ClosedLoopLoad.Measurement> load =
              executor.submit(() -> ClosedLoopLoad.run(CALLERS, Duration.ZERO, duration, paced));
          List<ResourceUsage> samples = sample(server, database, duration);
          return printResults(options, maxPerSecond, load.get(), samples);
        }
      } catch (ExecutionException e) {
        throw new IOException("The load generator failed: " + e.getMessage(), e);
      }
    }
  }

  private static List<ResourceUsage> sample(
      GatewayProcess server, BenchPostgres.DatabaseHandle database, Duration duration)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    List<ResourceUsage> samples = new ArrayList<>();
    for (int sampling = 1; sampling <= SAMPLES; sampling++) {
      RetryPause.of(
          Duration.ofNanos(
              startNanos + duration.toNanos() * sampling / (SAMPLES + 1) - System.nanoTime()));
      ResourceUsage usage = ResourceUsage.of(server, database);
      samples.add(usage);
      ProgressLog.print("sample " + sampling + " of " + SAMPLES + ": " + usage);
    }
    return samples;
  }

  private static int printResults(
      BenchmarkOptions options,
      double maxPerSecond,
      ClosedLoopLoad.Measurement measurement,
      List<ResourceUsage> samples) {
    List<ResourceGrowth> growths =
        List.of(
            ResourceGrowth.of("heapMiB", samples, ResourceUsage::heapMiB, HEAP_TOLERANCE_MIB),
            ResourceGrowth.of("threads", samples, ResourceUsage::threads, COUNT_TOLERANCE),
            ResourceGrowth.of("connections", samples, ResourceUsage::connections, COUNT_TOLERANCE),
            ResourceGrowth.of("files", samples, ResourceUsage::files, COUNT_TOLERANCE));
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    result.put("mostPerSecond", Math.round(maxPerSecond));
    result.put("perSecond", Math.round(measurement.perSecond()));
    result.put("runs", measurement.completed());
    result.put("p99Ms", measurement.latencies().quantileMillis(0.99));
    StringBuilder table = new StringBuilder();
    table.append(
        String.format(
            Locale.ROOT,
            "%d runs at %.0f/s of %.0f/s, p99 %.0f ms%n%-12s %12s %12s%n",
            measurement.completed(),
            measurement.perSecond(),
            maxPerSecond,
            measurement.latencies().quantileMillis(0.99),
            "",
            "first third",
            "last third"));
    for (ResourceGrowth it : growths) {
      result.putObject(it.resource()).put("first", it.first()).put("last", it.last());
      table.append(
          String.format(
              Locale.ROOT,
              "%-12s %12.1f %12.1f%s%n",
              it.resource(),
              it.first(),
              it.last(),
              it.grows() ? "  GROWS" : ""));
    }
    System.out.print(options.json() ? result + "\n" : table);
    return growths.stream().anyMatch(ResourceGrowth::grows) ? 1 : 0;
  }
}
