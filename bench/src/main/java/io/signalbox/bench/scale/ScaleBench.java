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
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Measures runs, turns and messages on clusters of several sizes on this machine, and the cost of a
 * very large number of waiting runs. The nodes share the processors with the database and the
 * callers, so more nodes cannot do more work here. The results show the overhead of clustering.
 */
public final class ScaleBench implements Benchmark {
  private static final Duration BACKLOG = Duration.ofSeconds(10);

  private static final List<String> PARTS =
      List.of("statements", "cpu", "delays", "apart", "readers", "waiting");
  private static final List<String> QUICK_PARTS = List.of("statements", "cpu");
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
    return Set.of("nodes", "waiting", "seconds", "parts", "build");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    List<String> parts =
        options.quick() && options.text("parts").isEmpty()
            ? QUICK_PARTS
            : options.someOf("parts", PARTS);
    int[] sizes = numbers(options.text("nodes").orElse("1,3"));
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres =
            BenchPostgres.start(
                scratch.folder().resolve("postgres"), OperationCostMeter.SETTINGS)) {
      for (int size : sizes) {
        if (!Collections.disjoint(parts, List.of("statements", "cpu", "delays"))) {
          try (GatewayGroup cluster = new GatewayGroup(postgres, options)) {
            ProgressLog.print(size + (size == 1 ? " node" : " nodes"));
            cluster.add(scratch, "scale_" + size, size);
            measureCluster(options, parts, cluster, size);
          }
        }
        if (size > 1 && parts.contains("apart")) {
          measureApart(options, scratch, postgres, size);
        }
      }
      predict(options, sizes[sizes.length - 1]);
      if (parts.contains("readers")) {
        report(options, "readers", measureReaders(options, scratch, postgres));
      }
      if (parts.contains("waiting") || options.text("waiting").isPresent()) {
        String counts =
            options.text("waiting").orElse(options.quick() ? "20000" : "100000,1000000");
        for (int runCount : numbers(counts)) {
          Path data = scratch.folder().resolve("waiting-" + runCount);
          var waiting =
              new WaitingRunsMeasurement(postgres.createDatabase("waiting_" + runCount), data);
          report(options, "waiting", waiting.measure(runCount));
        }
      }
    }
    if (options.json()) {
      System.out.println(result);
    }
    return hasMissedTarget ? 1 : 0;
  }

  private static Duration window(BenchmarkOptions options) {
    return Duration.ofSeconds(options.number("seconds", options.quick() ? 6 : 30));
  }

  private static OperationCostMeter warmUp(BenchmarkOptions options, GatewayGroup gateways)
      throws IOException, InterruptedException {
    for (ScaleOperation operation : ScaleOperation.values()) {
      gateways.warmUp(operation, window(options));
    }
    return new OperationCostMeter(gateways, Duration.ofSeconds(options.quick() ? 20 : 60));
  }

  private void measureCluster(
      BenchmarkOptions options, List<String> parts, GatewayGroup cluster, int size)
      throws IOException, InterruptedException {
    if (parts.contains("delays")) {
      var delays = new BackgroundDelayMeter(cluster, options.quick() ? 15 : 45);
      report(options, "approvals", latencyRow(size, delays.approvals()));
      report(options, "timers", latencyRow(size, delays.timers()));
    }
    if (!parts.contains("statements") && !parts.contains("cpu")) {
      return;
    }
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
            options, new Subject(operation, size), meter.statementsOf(operation, window(options)));
      }
    }
    if (parts.contains("cpu")) {
      costs.putAll(measureCosts(options, "cpu", meter, size));
      var figures = cluster.load(ScaleOperation.RUN, window(options)).figures();
      report(
          options,
          "nodes",
          latencyRow(size, figures.latencies())
              .put("runsPerSecond", Math.round(figures.perSecond())));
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
      BenchmarkOptions options, String table, OperationCostMeter meter, int size)
      throws IOException, InterruptedException {
    Map<Subject, OperationCostMeter.Cost> found = new HashMap<>();
    for (ScaleOperation operation : ScaleOperation.values()) {
      Subject subject = new Subject(operation, size);
      var _ = meter.costOf(operation, window(options)); // This pass warms up the full batches.
      OperationCostMeter.Cost cost = meter.costOf(operation, window(options));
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
        report(
            options,
            "prediction",
            new Subject(operation, nodes)
                .row()
                .put("perSecond", Math.round(model.perSecond(nodes)))
                .put("nodesLimit", Math.round(model.nodesLimit(nodes)))
                .put("readerLimit", Math.round(model.readerLimit(nodes)))
                .put("databaseProcessors", (long) Math.ceil(model.databaseProcessors(nodes))));
      }
    }
  }

  /** Measures the phases of a single reader while it catches up, after two warm-up passes. */
  private static ObjectNode measureReaders(
      BenchmarkOptions options, ScratchDirectory scratch, BenchPostgres postgres)
      throws IOException, InterruptedException {
    ProgressLog.print("the parts of reading the journal");
    try (GatewayGroup one = new GatewayGroup(postgres, options)) {
      one.add(scratch, "readers", 1, "-Dsignalbox.runtime.views.readers=1");
      one.warmUp(ScaleOperation.RUN, BACKLOG);
      JournalReadRateProbe readProbe = new JournalReadRateProbe(one.databases().getFirst());
      for (int i = 0; i < 2; i++) {
        readProbe.perSecondAfter(() -> one.load(ScaleOperation.RUN, BACKLOG));
      }
      JournalReaderCosts before = JournalReaderCosts.of(one.metrics());
      long runs = readProbe.runCount();
      long rows = readProbe.rowCount();
      double perSecond = readProbe.perSecondAfter(() -> one.load(ScaleOperation.RUN, BACKLOG));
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
    ProgressLog.print(size + " gateways of one node each");
    try (GatewayGroup gateways = new GatewayGroup(postgres, options)) {
      for (int i = 1; i <= size; i++) {
        gateways.add(scratch, "apart_" + size + "_" + i, 1);
      }
      costsApart.putAll(measureCosts(options, "apart", warmUp(options, gateways), size));
    }
  }

  /** Prints a row immediately, because measurements are minutes apart. */
  private void report(BenchmarkOptions options, String table, JsonNode row) {
    result.withArray(table).add(row);
    if (!options.json()) {
      System.out.println(
          row.propertyStream()
              .map(it -> it.getKey() + " " + it.getValue().asText())
              .collect(Collectors.joining("   ", table + ":   ", "")));
    }
  }

  private static int[] numbers(String text) {
    return Arrays.stream(text.split(",")).mapToInt(Integer::parseInt).sorted().toArray();
  }
}
