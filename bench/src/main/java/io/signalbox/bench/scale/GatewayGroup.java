package io.signalbox.bench.scale;

import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.ClosedLoopLoad;
import io.signalbox.bench.kit.FiveStepWorkflow;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Several nodes on this machine, either as one cluster or as independent gateways. */
final class GatewayGroup implements AutoCloseable {
  private static final int CALLERS = 96;
  private static final int MAX_WINDOWS = 20;
  private static final Duration METRICS_DELAY = Duration.ofSeconds(6);
  private static final double STEADY_RATIO = 0.95;
  private static final List<String> FLAGS = List.of("-Xms512m", "-Xmn320m");

  private final BenchPostgres postgres;
  private final List<BenchCluster> clusters = new ArrayList<>();

  /** The callers' measurements and the processor time per run. */
  record LoadResult(ClosedLoopLoad.Measurement figures, ProcessorTime perRun) {}

  private GatewayGroup(BenchPostgres postgres) {
    this.postgres = postgres;
  }

  /** Starts one cluster of the given size on this database. */
  static GatewayGroup cluster(
      Path data, BenchPostgres postgres, BenchPostgres.DatabaseHandle database, int size)
      throws IOException, InterruptedException {
    GatewayGroup gateways = new GatewayGroup(postgres);
    gateways.add(data, database, size);
    return gateways;
  }

  /**
   * Starts a single node with one journal reader, so that no part of the reader's work waits for
   * another.
   */
  static GatewayGroup ofOneReader(
      Path data, BenchPostgres postgres, BenchPostgres.DatabaseHandle database)
      throws IOException, InterruptedException {
    GatewayGroup gateways = new GatewayGroup(postgres);
    gateways.add(data, database, 1, "-Dsignalbox.runtime.views.readers=1");
    return gateways;
  }

  /** Returns the current metrics of the first node. */
  String metrics() throws IOException {
    RetryPause.of(METRICS_DELAY);
    try (BenchHttpConnection connection = nodes().getFirst().startServer().connect()) {
      return connection.get("/metrics").body();
    }
  }

  /** Starts independent nodes, each with its own database. */
  static GatewayGroup independent(Path data, BenchPostgres postgres, int size)
      throws IOException, InterruptedException {
    GatewayGroup gateways = new GatewayGroup(postgres);
    for (int i = 1; i <= size; i++) {
      gateways.add(
          data.resolve("apart-" + i), postgres.createDatabase("apart_" + size + "_" + i), 1);
    }
    return gateways;
  }

  private void add(Path data, BenchPostgres.DatabaseHandle database, int size, String... extraFlags)
      throws IOException, InterruptedException {
    BenchCluster cluster =
        BenchCluster.start(
            data, database, Stream.concat(FLAGS.stream(), Stream.of(extraFlags)).toList(), size);
    clusters.add(cluster);
    try (BenchHttpConnection connection = cluster.running().getFirst().startServer().connect()) {
      FiveStepWorkflow.deploy(connection);
    }
  }

  private List<BenchCluster.Node> nodes() {
    return clusters.stream().flatMap(it -> it.running().stream()).toList();
  }

  /**
   * Applies load with callers spread evenly over the nodes. Each caller starts a run as soon as its
   * previous run ends.
   */
  LoadResult load(Duration time) throws IOException, InterruptedException {
    List<BenchCluster.Node> nodes = nodes();
    ProcessorTime before = ProcessorTime.soFar(nodes, postgres);
    ClosedLoopLoad.Measurement figures =
        ClosedLoopLoad.run(
            CALLERS,
            Duration.ZERO,
            time,
            i -> new FiveStepWorkflow.Caller(nodes.get(i % nodes.size()).startServer().connect()));
    return new LoadResult(
        figures, ProcessorTime.soFar(nodes, postgres).since(before, figures.completed()));
  }

  /**
   * Applies load until the processor time per run is no lower than two windows earlier. Several
   * nodes share the processors with their JIT compilers, so this takes minutes.
   */
  GatewayGroup warmUp(Duration window) throws IOException, InterruptedException {
    List<Double> cpuPerRun = new ArrayList<>();
    for (int i = 0; i < MAX_WINDOWS; i++) {
      cpuPerRun.add(load(window).perRun().nodesMs());
      ProgressLog.print(
          String.format(Locale.ROOT, "warming up: %.2f ms a run", cpuPerRun.getLast()));
      if (i > 1 && cpuPerRun.getLast() > STEADY_RATIO * cpuPerRun.get(i - 2)) {
        break;
      }
    }
    return this;
  }

  @Override
  public void close() throws IOException {
    for (BenchCluster cluster : clusters) {
      cluster.close();
    }
  }
}
