package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.ClosedLoopLoad;
import io.signalbox.bench.kit.FiveStepWorkflow;
import io.signalbox.bench.kit.ScratchDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Measures five-step runs on fully warmed nodes while all processors are busy. */
final class RunThroughputMeter {
  /** How long runs are written while the journal's reader is locked out. */
  static final Duration BACKLOG = Duration.ofSeconds(10);

  private final List<RunCostModel.Measured> measured = new ArrayList<>();
  private final BenchmarkOptions options;
  private final ScratchDirectory scratch;
  private final BenchPostgres postgres;

  RunThroughputMeter(BenchmarkOptions options, ScratchDirectory scratch, BenchPostgres postgres) {
    this.options = options;
    this.scratch = scratch;
    this.postgres = postgres;
  }

  /** Returns the report's row for a cluster of this size. */
  ObjectNode measure(int size) throws IOException, InterruptedException {
    Duration time = Duration.ofSeconds(options.number("seconds", options.quick() ? 10 : 30));
    GatewayGroup.LoadResult loaded;
    double rows;
    double readPerSecond;
    try (GatewayGroup cluster = GatewayGroup.fullyCompiled(postgres, options)) {
      cluster.add(scratch, "nodes_" + size, size);
      cluster.warmUp(ScaleOperation.RUN, time);
      JournalReadRateProbe readProbe = new JournalReadRateProbe(cluster.databases().getFirst());
      long written = readProbe.rowCount();
      loaded = cluster.load(ScaleOperation.RUN, time);
      rows = (double) (readProbe.rowCount() - written) / loaded.operations();
      // The first pass warms up the parser.
      readProbe.perSecondAfter(() -> cluster.load(ScaleOperation.RUN, BACKLOG));
      readPerSecond = readProbe.perSecondAfter(() -> cluster.load(ScaleOperation.RUN, BACKLOG));
    }
    ClosedLoopLoad.Measurement figures = loaded.figures();
    ProcessorTime perRun = loaded.perOperation();
    ProcessorTime independent = size == 1 ? perRun : measureIndependent(size, time);
    measured.add(new RunCostModel.Measured(size, perRun, independent, rows, readPerSecond));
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

  /** Returns the model's rows, which need a measurement of one node and one of several. */
  ArrayNode modelRows() {
    ArrayNode rows = JsonNodeFactory.instance.arrayNode();
    RunCostModel.of(measured).ifPresent(it -> it.addRows(measured, rows));
    return rows;
  }

  /** Measures the cost of a run when the same number of independent gateways share the machine. */
  private ProcessorTime measureIndependent(int size, Duration time)
      throws IOException, InterruptedException {
    try (GatewayGroup gateways = GatewayGroup.fullyCompiled(postgres, options)) {
      gateways.addIndependent(scratch, "independent", size);
      gateways.warmUp(ScaleOperation.RUN, time);
      return gateways.load(ScaleOperation.RUN, time).perOperation();
    }
  }
}
