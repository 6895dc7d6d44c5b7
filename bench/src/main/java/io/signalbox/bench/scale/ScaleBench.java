package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.ClosedLoopLoad;
import io.signalbox.bench.kit.FiveStepWorkflow;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Measures five-step runs on one, two and three nodes on this machine, and the cost of a very large
 * number of waiting runs. The nodes share the processors with the database and the callers, so more
 * nodes cannot do more work here. The results show the overhead of clustering.
 */
public final class ScaleBench implements Benchmark {
  private static final Duration BACKLOG = Duration.ofSeconds(10);

  private final List<ClusterCostModel.Measured> measured = new ArrayList<>();

  @Override
  public Set<String> options() {
    return Set.of("nodes", "waiting", "seconds");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"))) {
      for (int nodes : numbers(options.text("nodes").orElse("1,2,3"))) {
        Path data = scratch.folder().resolve("nodes-" + nodes);
        Duration time = Duration.ofSeconds(options.number("seconds", options.quick() ? 10 : 30));
        printLatest(
            options, result.withArray("nodes").add(measureCluster(data, postgres, nodes, time)), 1);
      }
      ClusterCostModel.of(measured)
          .ifPresent(
              model -> {
                model.addRows(measured, result.putArray("model"));
                printLatest(options, result.withArray("model"), measured.size() + 1);
              });
      printLatest(options, result.withArray("readers").add(measureReaders(scratch, postgres)), 1);
      String counts = options.text("waiting").orElse(options.quick() ? "20000" : "100000,1000000");
      for (int runCount : numbers(counts)) {
        Path data = scratch.folder().resolve("waiting-" + runCount);
        WaitingRunsMeasurement waiting =
            new WaitingRunsMeasurement(postgres.createDatabase("waiting_" + runCount), data);
        printLatest(options, result.withArray("waiting").add(waiting.measure(runCount)), 1);
      }
    }
    if (options.json()) {
      System.out.println(result);
    }
    return 0;
  }

  /** Prints the latest results immediately, because measurements are minutes apart. */
  private static void printLatest(BenchmarkOptions options, ArrayNode figures, int last) {
    if (!options.json()) {
      for (int i = figures.size() - last; i < figures.size(); i++) {
        printRow(figures.get(i));
      }
    }
  }

  private ObjectNode measureCluster(Path data, BenchPostgres postgres, int size, Duration time)
      throws IOException, InterruptedException {
    ProgressLog.print(size + (size == 1 ? " node" : " nodes"));
    BenchPostgres.DatabaseHandle database = postgres.createDatabase("scale_" + size);
    GatewayGroup.LoadResult loaded;
    double rows;
    double readPerSecond;
    try (GatewayGroup cluster = GatewayGroup.cluster(data, postgres, database, size).warmUp(time)) {
      JournalReadRateProbe readProbe = new JournalReadRateProbe(database);
      long written = readProbe.rowCount();
      loaded = cluster.load(time);
      rows = (double) (readProbe.rowCount() - written) / loaded.figures().completed();
      readProbe.perSecondAfter(() -> cluster.load(BACKLOG)); // This pass warms up the parser.
      readPerSecond = readProbe.perSecondAfter(() -> cluster.load(BACKLOG));
    }
    ClosedLoopLoad.Measurement figures = loaded.figures();
    ProcessorTime perRun = loaded.perRun();
    ProcessorTime independent = size == 1 ? perRun : measureIndependent(data, postgres, size, time);
    measured.add(new ClusterCostModel.Measured(size, perRun, independent, rows, readPerSecond));
    return JsonNodeFactory.instance
        .objectNode()
        .put("nodes", size)
        .put("runsPerSecond", Math.round(figures.perSecond()))
        .put("stepsPerSecond", Math.round(figures.perSecond() * FiveStepWorkflow.STEPS))
        .put("p50Ms", Math.round(figures.latencies().quantileMillis(0.5)))
        .put("p99Ms", Math.round(figures.latencies().quantileMillis(0.99)))
        .put("nodesUsPerRun", Math.round(perRun.nodesMs() * 1000))
        .put("databaseUsPerRun", Math.round(perRun.databaseMs() * 1000))
        .put("callersUsPerRun", Math.round(perRun.callersMs() * 1000))
        .put("apartNodesUsPerRun", Math.round(independent.nodesMs() * 1000))
        .put("apartDatabaseUsPerRun", Math.round(independent.databaseMs() * 1000))
        .put("readerRowsPerSecond", Math.round(readPerSecond));
  }

  /** Measures the phases of a single reader while it catches up, after two warm-up passes. */
  private static ObjectNode measureReaders(ScratchDirectory scratch, BenchPostgres postgres)
      throws IOException, InterruptedException {
    ProgressLog.print("the parts of reading the journal");
    BenchPostgres.DatabaseHandle database = postgres.createDatabase("readers");
    try (GatewayGroup one =
        GatewayGroup.ofOneReader(scratch.folder().resolve("readers"), postgres, database)
            .warmUp(BACKLOG)) {
      JournalReadRateProbe readProbe = new JournalReadRateProbe(database);
      for (int i = 0; i < 2; i++) {
        readProbe.perSecondAfter(() -> one.load(BACKLOG));
      }
      JournalReaderCosts before = JournalReaderCosts.of(one.metrics());
      long runs = readProbe.runCount();
      long rows = readProbe.rowCount();
      double perSecond = readProbe.perSecondAfter(() -> one.load(BACKLOG));
      runs = readProbe.runCount() - runs;
      rows = readProbe.rowCount() - rows;
      return JournalReaderCosts.of(one.metrics())
          .since(before, runs)
          .addTo(JsonNodeFactory.instance.objectNode())
          .put("runsPerSecondFoundOf1", Math.round(perSecond * runs / rows));
    }
  }

  /** Measures the cost of a run when the same number of independent gateways share the machine. */
  private static ProcessorTime measureIndependent(
      Path data, BenchPostgres postgres, int size, Duration time)
      throws IOException, InterruptedException {
    ProgressLog.print(size + " gateways of one node each");
    try (GatewayGroup independent = GatewayGroup.independent(data, postgres, size).warmUp(time)) {
      return independent.load(time).perRun();
    }
  }

  private static void printRow(JsonNode figures) {
    StringBuilder line = new StringBuilder();
    figures
        .properties()
        .forEach(
            it ->
                line.append(
                    String.format(Locale.ROOT, "%s %,d   ", it.getKey(), it.getValue().asLong())));
    System.out.println(line.toString().strip());
  }

  private static int[] numbers(String text) {
    return Arrays.stream(text.split(",")).mapToInt(Integer::parseInt).toArray();
  }
}
