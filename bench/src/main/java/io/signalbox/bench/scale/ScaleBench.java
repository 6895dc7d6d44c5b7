package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures runs, turns and messages on clusters of several sizes on this machine, and the cost of a
 * very large number of waiting runs. The nodes share the processors with the database and the
 * callers, so more nodes cannot do more work here. The results show the overhead of clustering.
 * Only the part {@code pinned} gives each node a core of its own.
 */
public final class ScaleBench implements Benchmark {
  private static final List<String> PARTS =
      List.of("nodes", "readers", "waiting", "statements", "cpu", "apart", "delays");

  /** This part needs Linux and a quiet machine, so it runs only if it is named. */
  private static final String PINNED = "pinned";

  /** The rows of these tables are printed without a name, as scripts expect them. */
  private static final Set<String> UNNAMED_TABLES = Set.of("nodes", "model", "readers", "waiting");

  private static final List<Integer> PREDICTED_NODES = List.of(3, 10, 30);
  private static final double MAX_STATEMENT_RATIO = 1.25;
  private static final int MAX_IDLE_STATEMENTS = 600;

  private final ObjectNode result = Json.object();
  private final Map<Subject, Double> statements = new HashMap<>();
  private final Map<Subject, OperationCostMeter.Cost> costs = new HashMap<>();
  private final Map<Subject, OperationCostMeter.Cost> costsApart = new HashMap<>();
  private boolean hasMissedTarget;

  private record Subject(ScaleOperation operation, int nodes) {
    ObjectNode row() {
      return Json.object().put("nodes", nodes).put("operation", operation.label());
    }
  }

  @Override
  public Set<String> options() {
    return Set.of("nodes", "waiting", "seconds", "parts", "build", "warmup");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    List<String> parts =
        options.text("parts").isEmpty()
            ? PARTS
            : options.someOf("parts", Stream.concat(PARTS.stream(), Stream.of(PINNED)).toList());
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres =
            BenchPostgres.start(
                scratch.folder().resolve("postgres"), OperationCostMeter.SETTINGS)) {
      if (parts.contains("nodes")) {
        var meter = new RunThroughputMeter(options, scratch, postgres);
        for (int size : numbers(options.text("nodes").orElse("1,2,3"))) {
          report(options, "nodes", meter.measure(size));
        }
        meter.modelRows().forEach(it -> report(options, "model", it));
      }
      if (parts.contains("readers")) {
        report(options, "readers", measureReaders(options, scratch, postgres));
      }
      if (parts.contains("waiting")) {
        String counts =
            options.text("waiting").orElse(options.quick() ? "20000" : "100000,1000000");
        for (int runCount : numbers(counts)) {
          Path data = scratch.folder().resolve("waiting-" + runCount);
          var waiting =
              new WaitingRunsMeasurement(postgres.createDatabase("waiting_" + runCount), data);
          report(options, "waiting", waiting.measure(runCount));
        }
      }
      measureOperations(options, parts, scratch, postgres);
      if (parts.contains(PINNED)) {
        int maxNodes =
            Arrays.stream(numbers(options.text("nodes").orElse("4"))).max().orElseThrow();
        try (PinnedCluster cluster = new PinnedCluster(postgres, scratch, options)) {
          new PinnedNodesMeter(
                  cluster, maxNodes, options, (table, row) -> report(options, table, row))
              .run();
        }
      }
    }
    if (options.json()) {
      System.out.println(result);
    }
    // The full report only measures. The targets count for a caller who asks for them.
    return hasMissedTarget && options.text("parts").orElse("").contains("statements") ? 1 : 0;
  }

  private void measureOperations(
      BenchmarkOptions options,
      List<String> parts,
      ScratchDirectory scratch,
      BenchPostgres postgres)
      throws IOException, InterruptedException {
    int[] sizes = numbers(options.text("nodes").orElse("1,3"));
    Arrays.sort(sizes);
    for (int size : sizes) {
      if (parts.contains("statements") || parts.contains("cpu")) {
        try (GatewayGroup cluster = new GatewayGroup(postgres, options)) {
          cluster.add(scratch, "scale_" + size, size);
          measureCluster(options, parts, cluster, size);
        }
      }
      if (size > 1 && parts.contains("apart")) {
        measureApart(options, scratch, postgres, size);
      }
      if (parts.contains("delays")) {
        try (GatewayGroup cluster = new GatewayGroup(postgres, options)) {
          cluster.add(
              scratch, "delays_" + size, size, BackgroundDelayMeter.FLAGS.toArray(String[]::new));
          var delays = new BackgroundDelayMeter(cluster, options.quick() ? 15 : 45);
          report(options, "approvals", latencyRow(size, delays.approvals()));
          report(options, "timers", latencyRow(size, delays.timers()));
        }
      }
    }
    predict(options, sizes[sizes.length - 1]);
  }

  private static Duration window(BenchmarkOptions options) {
    return Duration.ofSeconds(options.number("seconds", options.quick() ? 6 : 30));
  }

  private static OperationCostMeter warmUp(BenchmarkOptions options, GatewayGroup gateways)
      throws IOException, InterruptedException {
    for (ScaleOperation operation : ScaleOperation.values()) {
      gateways.warmUp(operation, window(options));
    }
    // A shorter time would count the work of once a minute either several times or not at all.
    return new OperationCostMeter(
        gateways.databases(), gateways::processorTime, Duration.ofMinutes(1));
  }

  private void measureCluster(
      BenchmarkOptions options, List<String> parts, GatewayGroup cluster, int size)
      throws IOException, InterruptedException {
    OperationCostMeter meter = warmUp(options, cluster);
    hasMissedTarget |= size <= 3 && meter.idleStatementsPerMinute() > MAX_IDLE_STATEMENTS;
    report(
        options,
        "idle",
        Json.object()
            .put("nodes", size)
            .put("statementsPerMinute", meter.idleStatementsPerMinute())
            .put("nodesMsPerSecond", Math.round(meter.idlePerSecond().nodesMs()))
            .put("databaseMsPerSecond", Math.round(meter.idlePerSecond().databaseMs())));
    if (parts.contains("statements")) {
      for (ScaleOperation operation : ScaleOperation.values()) {
        reportStatements(
            options,
            new Subject(operation, size),
            meter.statementsOf(cluster, operation, window(options)));
      }
    }
    if (parts.contains("cpu")) {
      costs.putAll(measureCosts(options, "cpu", cluster, meter, size));
    }
  }

  private static ObjectNode latencyRow(int size, LatencyRecorder latencies) {
    return Json.object()
        .put("nodes", size)
        .put("p50Ms", Math.round(latencies.quantileMillis(0.5)))
        .put("p99Ms", Math.round(latencies.quantileMillis(0.99)));
  }

  private void reportStatements(BenchmarkOptions options, Subject subject, double count) {
    statements.put(subject, count);
    ObjectNode row = subject.row().put("statements", Math.round(count * 10) / 10.0);
    Double single = statements.get(new Subject(subject.operation(), 1));
    if (single != null && subject.nodes() > 1) {
      row.put("percentOfOneNode", Math.round(100 * count / single));
      hasMissedTarget |= subject.nodes() <= 3 && count > MAX_STATEMENT_RATIO * single;
    }
    report(options, "statements", row);
  }

  private Map<Subject, OperationCostMeter.Cost> measureCosts(
      BenchmarkOptions options,
      String table,
      GatewayGroup gateways,
      OperationCostMeter meter,
      int size)
      throws IOException, InterruptedException {
    Map<Subject, OperationCostMeter.Cost> found = new HashMap<>();
    for (ScaleOperation operation : ScaleOperation.values()) {
      Subject subject = new Subject(operation, size);
      OperationCostMeter.CountedLoad load =
          () -> gateways.load(operation, window(options)).operations();
      if (!options.quick()) {
        var _ = meter.costOf(load); // This pass warms up the full batches.
      }
      OperationCostMeter.Cost cost = meter.costOf(load);
      found.put(subject, cost);
      report(
          options,
          table,
          subject
              .row()
              .put("nodesUs", Math.round(cost.nodesMs() * 1000))
              .put("databaseUs", Math.round(cost.databaseMs() * 1000))
              .put("electedNodeUs", Math.round(cost.elected().nodesMs() * 1000))
              .put("electedDatabaseUs", Math.round(cost.elected().databaseMs() * 1000))
              .put(
                  "percentOnElectedNode",
                  Math.round(100 * cost.elected().nodesMs() / cost.nodesMs())));
    }
    return found;
  }

  /** Without independent gateways to compare with, their contention counts as clustering. */
  private void predict(BenchmarkOptions options, int size) {
    for (ScaleOperation operation : ScaleOperation.values()) {
      Subject subject = new Subject(operation, size);
      var local = costs.get(new Subject(operation, 1));
      var clustered = costs.get(subject);
      if (size == 1 || local == null || clustered == null) {
        return;
      }
      var model =
          new ClusterCostModel(local, clustered, costsApart.getOrDefault(subject, local), size);
      for (int nodes : PREDICTED_NODES) {
        report(options, "prediction", model.addTo(new Subject(operation, nodes).row(), nodes));
      }
    }
  }

  /** Measures the phases of a single reader while it catches up, after two warm-up passes. */
  private static ObjectNode measureReaders(
      BenchmarkOptions options, ScratchDirectory scratch, BenchPostgres postgres)
      throws IOException, InterruptedException {
    ProgressLog.print("the parts of reading the journal");
    try (GatewayGroup one = GatewayGroup.fullyCompiled(postgres, options)) {
      one.add(scratch, "readers", 1, "-Dsignalbox.runtime.views.readers=1");
      one.warmUp(ScaleOperation.RUN, RunThroughputMeter.BACKLOG);
      JournalReadRateProbe readProbe = new JournalReadRateProbe(one.databases().getFirst());
      for (int i = 0; i < 2; i++) {
        readProbe.perSecondAfter(() -> one.load(ScaleOperation.RUN, RunThroughputMeter.BACKLOG));
      }
      JournalReaderCosts before = JournalReaderCosts.of(one.metrics());
      long runs = readProbe.runCount();
      long rows = readProbe.rowCount();
      double perSecond =
          readProbe.perSecondAfter(() -> one.load(ScaleOperation.RUN, RunThroughputMeter.BACKLOG));
      runs = readProbe.runCount() - runs;
      rows = readProbe.rowCount() - rows;
      return JournalReaderCosts.of(one.metrics())
          .since(before, runs)
          .addTo(JsonNodeFactory.instance.objectNode())
          .put("runsPerSecondFoundOf1", Math.round(perSecond * runs / rows));
    }
  }

  /** Measures the costs when the same number of independent gateways share the machine. */
  private void measureApart(
      BenchmarkOptions options, ScratchDirectory scratch, BenchPostgres postgres, int size)
      throws IOException, InterruptedException {
    try (GatewayGroup gateways = new GatewayGroup(postgres, options)) {
      gateways.addIndependent(scratch, "apart", size);
      costsApart.putAll(measureCosts(options, "apart", gateways, warmUp(options, gateways), size));
    }
  }

  /** Prints a row immediately, because measurements are minutes apart. */
  private void report(BenchmarkOptions options, String table, JsonNode row) {
    result.withArray(table).add(row);
    if (!options.json()) {
      System.out.println(format(table, row));
    }
  }

  static String format(String table, JsonNode row) {
    boolean isNamed = !UNNAMED_TABLES.contains(table);
    return row.propertyStream()
        .map(
            it ->
                isNamed
                    ? it.getKey() + " " + it.getValue().asText()
                    : String.format(Locale.ROOT, "%s %,d", it.getKey(), it.getValue().asLong()))
        .collect(Collectors.joining("   ", isNamed ? table + ":   " : "", ""));
  }

  private static int[] numbers(String text) {
    return Arrays.stream(text.split(",")).mapToInt(Integer::parseInt).toArray();
  }
}
