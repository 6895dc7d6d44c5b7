package io.signalbox.bench.scale;

import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.ClosedLoopLoad;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Several nodes on this machine, either as one cluster or as independent gateways. */
final class GatewayGroup implements AutoCloseable {
  private static final int CALLERS = 96;
  private static final int QUICK_CALLERS = 24;
  private static final int MIN_WARM_UP_OPERATIONS = 600;
  private static final int MAX_WINDOWS = 20;
  private static final Duration METRICS_DELAY = Duration.ofSeconds(6);
  static final List<String> FLAGS =
      List.of(
          "-Xms512m",
          "-Xmn320m",
          "-Dsignalbox.cluster.acceptable-pause=15s",
          // Pekko resets a connection that a cold node does not set up within five seconds.
          "-Dpekko.io.tcp.register-timeout=60s");

  private final BenchPostgres postgres;
  private final List<BenchCluster> clusters = new ArrayList<>();

  private final List<BenchPostgres.DatabaseHandle> databases = new ArrayList<>();
  private final BenchmarkOptions options;
  private final boolean isQuick;

  /** The callers' measurements, and the number and the processor time of their operations. */
  record LoadResult(
      ClosedLoopLoad.Measurement figures, long operations, ProcessorTime perOperation) {}

  /** Creates a group without nodes. */
  GatewayGroup(BenchPostgres postgres, BenchmarkOptions options) {
    this(postgres, options, options.quick());
  }

  private GatewayGroup(BenchPostgres postgres, BenchmarkOptions options, boolean isQuick) {
    this.postgres = postgres;
    this.options = options;
    this.isQuick = isQuick;
  }

  /** Creates a group that has the optimizing compiler and all callers in the quick form too. */
  static GatewayGroup fullyCompiled(BenchPostgres postgres, BenchmarkOptions options) {
    return new GatewayGroup(postgres, options, false);
  }

  List<BenchPostgres.DatabaseHandle> databases() {
    return List.copyOf(databases);
  }

  ProcessorTime processorTime() {
    return ProcessorTime.soFar(nodes(), postgres);
  }

  /** Connects to a node. Consecutive numbers take the nodes in turn. */
  BenchHttpConnection connect(int number) throws IOException {
    return nodes().get(number % nodes().size()).startServer().connect();
  }

  /** Returns the current metrics of the first node. */
  String metrics() throws IOException {
    RetryPause.of(METRICS_DELAY);
    try (BenchHttpConnection connection = nodes().getFirst().startServer().connect()) {
      return connection.get("/metrics").body();
    }
  }

  /** Starts a cluster with a database of its own. */
  void add(ScratchDirectory scratch, String name, int size, String... extraFlags)
      throws IOException, InterruptedException {
    ProgressLog.print(name + ": " + size + (size == 1 ? " node" : " nodes"));
    List<String> flags = new ArrayList<>(FLAGS);
    flags.addAll(List.of(extraFlags));
    if (isQuick) {
      // The optimizing compiler would use more processor time than the operations.
      flags.add("-XX:TieredStopAtLevel=1");
    }
    databases.add(postgres.createDatabase(name));
    BenchCluster cluster =
        BenchCluster.start(
            scratch.folder().resolve(name), databases.getLast(), flags, classPath(options), size);
    clusters.add(cluster);
    try (BenchHttpConnection connection = cluster.running().getFirst().startServer().connect()) {
      ScaleOperation.deploy(connection);
    }
  }

  /** Returns the class path of the build that is measured. */
  static String classPath(BenchmarkOptions options) {
    return options
        .text("build")
        .map(GatewayProcess::classPath)
        .orElse(GatewayProcess.CURRENT_CLASS_PATH);
  }

  /** Starts gateways of one node each. */
  void addIndependent(ScratchDirectory scratch, String name, int count)
      throws IOException, InterruptedException {
    for (int i = 1; i <= count; i++) {
      add(scratch, name + "_" + count + "_" + i, 1);
    }
  }

  private List<BenchCluster.Node> nodes() {
    return clusters.stream().flatMap(it -> it.running().stream()).toList();
  }

  /**
   * Applies load with callers spread evenly over the nodes. Each caller sends a request as soon as
   * its previous one is answered.
   */
  LoadResult load(ScaleOperation operation, Duration time)
      throws IOException, InterruptedException {
    LongAdder completed = new LongAdder();
    ProcessorTime before = processorTime();
    ClosedLoopLoad.Measurement figures =
        ClosedLoopLoad.run(
            isQuick ? QUICK_CALLERS : CALLERS,
            Duration.ZERO,
            time,
            i -> new OperationCaller(operation, connect(i), completed));
    return new LoadResult(
        figures, completed.sum(), processorTime().since(before, completed.doubleValue()));
  }

  private record OperationCaller(
      ScaleOperation operation, BenchHttpConnection client, LongAdder completed)
      implements ClosedLoopLoad.Caller {
    @Override
    public void call() throws IOException {
      while (!operation.request(client)) {
        RetryPause.of(Duration.ofMillis(50));
      }
      completed.add(operation.perRequest());
    }

    @Override
    public void close() throws IOException {
      client.close();
    }
  }

  /**
   * Applies load until the compilers of all nodes are quiet. Several nodes share the processors
   * with their JIT compilers, so this takes minutes. The quick form only uses every shard.
   */
  void warmUp(ScaleOperation operation, Duration window) throws IOException, InterruptedException {
    if (!isQuick) {
      List<Long> pids = nodes().stream().map(it -> it.startServer().pid()).toList();
      CompilerWarmUp.run(
          operation.label(), pids, window.multipliedBy(MAX_WINDOWS), () -> load(operation, window));
      return;
    }
    long operations = 0;
    for (int i = 0; i < MAX_WINDOWS && operations < MIN_WARM_UP_OPERATIONS; i++) {
      operations += load(operation, window).operations();
    }
  }

  @Override
  public void close() throws IOException {
    for (BenchCluster cluster : clusters) {
      cluster.close();
    }
  }
}
