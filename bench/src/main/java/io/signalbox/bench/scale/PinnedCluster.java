package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.bench.model.CoreAssignment;
import io.signalbox.bench.model.ProcessUsage;
import io.signalbox.bench.traffic.BudgetedModelAccess;
import io.signalbox.bench.traffic.StandInModelServer;
import io.signalbox.bench.traffic.TokenPace;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * A cluster that grows and shrinks while it runs, and whose nodes each run on one core. Every node
 * has a stand-in model of its own, so a model call shows on which node its session lives.
 */
final class PinnedCluster implements AutoCloseable {
  static final int MAX_NODES = 4;

  /** Two cores cannot warm up more optimizing compilers in minutes, so further nodes have none. */
  static final int COMPILED_NODES = 2;

  private static final int SHARDS = 100;
  private static final List<String> FLAGS =
      List.of(
          "-XX:ActiveProcessorCount=1",
          // A heap that still grows would distort a round.
          "-Xms2g",
          "-Xmx2g",
          "-Dsignalbox.cluster.shards=" + SHARDS,
          // A request to a full or cold node waits instead of failing.
          "-Dsignalbox.http.ask-timeout=30s",
          "-Dsignalbox.http.admission.queue-timeout=60s",
          // A new node gets its shards in one step.
          "-Dpekko.cluster.sharding.least-shard-allocation-strategy.rebalance-relative-limit=1");

  private final CoreAssignment machine = CoreAssignment.ofThisProcess();
  private final int port = BenchCluster.findFreePorts(MAX_NODES);
  private final CrewScript crews = new CrewScript();
  private final List<PinnedNode> nodes = new ArrayList<>();
  private final BenchPostgres postgres;
  private final BenchPostgres.DatabaseHandle database;
  private final Path data;
  private final BenchmarkOptions options;
  private String keyHeader = "";

  private record PinnedNode(
      GatewayProcess process, BigInteger core, StandInModelServer model, LongAdder modelCalls) {}

  /** The work of a node. Its processor time does not include that of its JIT compiler. */
  record NodeWork(double millis, double compilerMillis, long modelCalls) {
    NodeWork since(NodeWork before) {
      return new NodeWork(
          millis - before.millis,
          compilerMillis - before.compilerMillis,
          modelCalls - before.modelCalls);
    }
  }

  /** Creates a cluster without nodes. */
  PinnedCluster(BenchPostgres postgres, ScratchDirectory scratch, BenchmarkOptions options)
      throws IOException {
    this.postgres = postgres;
    this.database = postgres.createDatabase("pinned");
    this.data = scratch.folder().resolve("pinned");
    this.options = options;
  }

  /** Starts a node on the next core. When the cores run out, it begins with the first again. */
  void addNode() throws IOException {
    int index = nodes.size();
    ProgressLog.print("pinned: starting node " + (index + 1));
    LongAdder modelCalls = new LongAdder();
    StandInModelServer model =
        StandInModelServer.start(
            request -> {
              modelCalls.increment();
              return TurnWorkload.choose(request, crews, index);
            });
    List<String> flags = new ArrayList<>(GatewayGroup.FLAGS);
    flags.addAll(FLAGS);
    flags.addAll(BudgetedModelAccess.systemProperties(model.address()));
    if (options.quick() || index >= COMPILED_NODES) {
      flags.add("-XX:TieredStopAtLevel=1");
    }
    String[] arguments = {
      "--port", "" + port, "--nodes", "" + MAX_NODES, "--node-index", "" + (index + 1)
    };
    GatewayProcess process =
        GatewayProcess.start(GatewayGroup.classPath(options), data, database, flags, arguments);
    BigInteger allowed = machine.allowed();
    int[] cores = IntStream.range(0, allowed.bitLength()).filter(allowed::testBit).toArray();
    BigInteger core = BigInteger.ZERO.setBit(cores[index % cores.length]);
    nodes.add(new PinnedNode(process, core, model, modelCalls));
    CoreAssignment.assign(ProcessHandle.of(process.pid()).orElseThrow(), core);
    if (index == 0) {
      try (BenchHttpConnection admin = process.connect()) {
        keyHeader = TurnWorkload.deploy(admin, model.address());
      }
    }
  }

  /** Stops the newest node, which hands its shards to the others. */
  void removeNode() throws IOException {
    PinnedNode node = nodes.removeLast();
    node.process().close();
    node.model().close();
  }

  /** Whether every node has about its share of the sessions' shards. */
  boolean isBalanced() throws IOException {
    try (BenchHttpConnection admin = nodes.getFirst().process().connect()) {
      JsonNode regions = Json.MAPPER.readTree(admin.get("/v1/cluster").body()).path("shards");
      return regions
              .valueStream()
              .filter(it -> it.path("type").asText().equals("session"))
              .filter(it -> it.path("shards").asInt() >= 0.9 * SHARDS / size())
              .count()
          == size();
    }
  }

  /** Returns the cores on which nodes run. */
  BigInteger nodeCores() {
    return nodes.stream().map(PinnedNode::core).reduce(BigInteger.ZERO, BigInteger::or);
  }

  BigInteger spareCores() {
    return machine.allowed().andNot(nodeCores());
  }

  /** Moves the database and this process, which has the callers and the models, to these cores. */
  void assignOthers(BigInteger cores) throws IOException {
    CoreAssignment.assign(ProcessHandle.current(), cores);
    assignDatabase(cores);
  }

  private void assignDatabase(BigInteger cores) throws IOException {
    ProcessHandle server = ProcessHandle.of(postgres.pid()).orElseThrow();
    CoreAssignment.assign(server, cores);
    for (ProcessHandle backend : server.children().toList()) {
      CoreAssignment.assign(backend, cores);
    }
  }

  void setPace(TokenPace pace) {
    nodes.forEach(it -> it.model().setPace(pace));
  }

  int size() {
    return nodes.size();
  }

  List<Long> pids() {
    return nodes.stream().map(it -> it.process().pid()).toList();
  }

  BenchPostgres.DatabaseHandle database() {
    return database;
  }

  CrewScript crews() {
    return crews;
  }

  /** Connects to a node with a member's key. */
  BenchHttpConnection connect(int node) throws IOException {
    return BenchHttpConnection.open(nodes.get(node).process().address(), keyHeader);
  }

  /** Returns what each node has done so far, oldest first. */
  List<NodeWork> work() {
    return nodes.stream().map(it -> workOf(it.process().pid(), it.modelCalls().sum())).toList();
  }

  /** Returns the processor time so far, without that of the JIT compilers. */
  ProcessorTime processorTime() {
    return new ProcessorTime(
        work().stream().mapToDouble(NodeWork::millis).sum(),
        ProcessUsage.of(postgres.pid()).cpuMs(),
        workOf(ProcessHandle.current().pid(), 0).millis());
  }

  private static NodeWork workOf(long pid, long modelCalls) {
    Duration total =
        ProcessHandle.of(pid).flatMap(it -> it.info().totalCpuDuration()).orElseThrow();
    Duration compiler = CompilerWarmUp.compilerTime(pid);
    return new NodeWork(
        total.minus(compiler).toNanos() / 1e6, compiler.toNanos() / 1e6, modelCalls);
  }

  @Override
  public void close() throws IOException {
    try (machine) {
      while (!nodes.isEmpty()) {
        removeNode();
      }
      assignDatabase(machine.allowed());
    }
  }
}
