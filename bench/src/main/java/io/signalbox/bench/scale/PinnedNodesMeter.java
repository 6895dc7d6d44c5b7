package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.scale.OperationCostMeter.Cost;
import io.signalbox.bench.scale.PinnedCluster.NodeWork;
import io.signalbox.bench.traffic.TokenPace;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Measures the most turns that one and two pinned nodes serve, and the processor time of a turn on
 * one to four nodes. It warms up two nodes, adds two more, and then removes one after the other, so
 * a larger cluster never has the warmer code.
 */
final class PinnedNodesMeter {
  /** Four nodes serve this rate each without filling two cores. */
  private static final int LIGHT_TURNS_PER_NODE = 8;

  private static final int WARM_UP_CALLERS = 48;
  private static final int MAX_BALANCING_PASSES = 15;
  private static final List<Integer> PREDICTED_NODES = List.of(1, 2, 3, 4, 10);
  private static final ProcessorTime NONE = new ProcessorTime(0, 0, 0);

  /** With this pace, few callers suffice, and the compilers get their share of the cores. */
  private static final TokenPace WARM_UP_PACE =
      new TokenPace(Duration.ofMillis(20), 1, Duration.ofMillis(2));

  private final PinnedCluster cluster;
  private final BenchmarkOptions options;
  private final BiConsumer<String, ObjectNode> report;
  private final int maxNodes;
  private final Duration window;
  private final Duration warmUpLimit;
  private final Map<RoundKind, ProcessorTime> costs = new HashMap<>();

  private enum LoadLevel {
    LIGHT,
    /** The database and the load generator share the nodes' cores. */
    FULL_SHARED,
    /** They have the other cores. */
    FULL_APART
  }

  private record RoundKind(TurnWorkload workload, int nodes, LoadLevel level) {
    ObjectNode row() {
      return Json.object().put("nodes", nodes).put("workload", workload.label());
    }
  }

  /** Applies a round's load, and adds its own figures to the row. */
  private interface RoundLoad {
    void apply(TurnRound round, ObjectNode row) throws IOException, InterruptedException;
  }

  /** {@code report} receives each row with the name of its table. */
  PinnedNodesMeter(
      PinnedCluster cluster,
      int maxNodes,
      BenchmarkOptions options,
      BiConsumer<String, ObjectNode> report) {
    this.cluster = cluster;
    this.maxNodes = Math.clamp(maxNodes, PinnedCluster.COMPILED_NODES, PinnedCluster.MAX_NODES);
    this.options = options;
    this.report = report;
    this.window = Duration.ofSeconds(options.atLeast(1, "seconds", options.quick() ? 2 : 15));
    this.warmUpLimit = Duration.ofSeconds(options.atLeast(0, "warmup", options.quick() ? 0 : 270));
  }

  void run() throws IOException, InterruptedException {
    growTo(PinnedCluster.COMPILED_NODES);
    CompilerWarmUp.run("pinned", cluster.pids(), warmUpLimit, this::warmUp);
    growTo(maxNodes);
    OperationCostMeter meter = measureSize();
    while (cluster.size() > 1) {
      cluster.removeNode();
      meter = measureSize();
    }
    for (TurnWorkload workload : TurnWorkload.values()) {
      predict(workload, meter);
    }
  }

  private void growTo(int size) throws IOException {
    while (cluster.size() < size) {
      cluster.addNode();
    }
  }

  private void warmUp() throws IOException, InterruptedException {
    cluster.setPace(WARM_UP_PACE);
    Duration time = window.dividedBy(4);
    for (TurnWorkload workload : TurnWorkload.values()) {
      int callers = WARM_UP_CALLERS / workload.turnsPerRequest;
      new TurnRound(cluster, workload).saturate(callers, Duration.ZERO, time);
    }
    cluster.setPace(TokenPace.AGENT);
  }

  private void balance() throws IOException, InterruptedException {
    for (int pass = 0; pass < MAX_BALANCING_PASSES; pass++) {
      // The pass after the shards have moved starts the entities in their new places.
      boolean isBalanced = cluster.isBalanced();
      warmUp();
      if (isBalanced) {
        return;
      }
    }
    throw new IOException("The shards were not spread evenly over the nodes.");
  }

  private OperationCostMeter measureSize() throws IOException, InterruptedException {
    ProgressLog.print("pinned: spreading the shards for a cluster of " + cluster.size());
    balance();
    cluster.assignOthers(cluster.nodeCores());
    var meter =
        new OperationCostMeter(
            List.of(cluster.database()),
            cluster::processorTime,
            window.multipliedBy(2).dividedBy(3));
    report.accept(
        "pinnedIdle",
        Json.object()
            .put("nodes", cluster.size())
            .put("statementsPerMinute", meter.idleStatementsPerMinute())
            .put("nodesMsPerSecond", Math.round(meter.idlePerSecond().nodesMs())));
    for (TurnWorkload workload : TurnWorkload.values()) {
      measureLightLoad(workload, meter);
    }
    if (cluster.size() <= PinnedCluster.COMPILED_NODES) {
      measureFullLoad(LoadLevel.FULL_SHARED, cluster.nodeCores(), meter);
      if (cluster.spareCores().bitCount() > 0) {
        measureFullLoad(LoadLevel.FULL_APART, cluster.spareCores(), meter);
      }
    }
    return meter;
  }

  /** A turn costs less on a busier node, so each node has the same rate in every cluster. */
  private void measureLightLoad(TurnWorkload workload, OperationCostMeter meter)
      throws IOException, InterruptedException {
    RoundLoad load =
        (round, row) -> {
          double statements =
              meter.statementsOf(
                  () -> {
                    round.pace(LIGHT_TURNS_PER_NODE * cluster.size(), window);
                    meter.awaitViews();
                    return round.turns();
                  });
          row.put("statements", Math.round(statements * 10) / 10.0);
        };
    report.accept(
        "pinnedLight", measure(new RoundKind(workload, cluster.size(), LoadLevel.LIGHT), load));
  }

  private void measureFullLoad(LoadLevel level, BigInteger otherCores, OperationCostMeter meter)
      throws IOException, InterruptedException {
    cluster.assignOthers(otherCores);
    int cores = otherCores.or(cluster.nodeCores()).bitCount();
    for (TurnWorkload workload : TurnWorkload.values()) {
      int callers =
          workload.callersPerCore
              * Math.min(cores, PinnedCluster.COMPILED_NODES)
              / (options.quick() ? 8 : 1);
      RoundLoad load =
          (round, row) -> {
            double perSecond = round.saturate(callers, workload.ramp, window);
            meter.awaitViews();
            row.put("cores", cores).put("perSecond", Math.round(perSecond));
          };
      RoundKind kind = new RoundKind(workload, cluster.size(), level);
      ObjectNode row = measure(kind, load);
      ProcessorTime cost = costOf(kind);
      double totalMs = cost.nodesMs() + cost.databaseMs() + cost.callersMs();
      row.put("nodesLimit", Math.round(kind.nodes() * 1000 / cost.nodesMs()))
          .put("coresLimit", Math.round(cores * 1000 / totalMs));
      report.accept("pinnedFull", row);
    }
  }

  /**
   * Divides all the processor time of a round, from its first request to its last, by its turns.
   */
  private ObjectNode measure(RoundKind kind, RoundLoad load)
      throws IOException, InterruptedException {
    TurnRound round = new TurnRound(cluster, kind.workload());
    ObjectNode row = kind.row();
    List<NodeWork> workBefore = cluster.work();
    ProcessorTime before = cluster.processorTime();
    load.apply(round, row);
    double turns = (double) round.turns();
    ProcessorTime all = cluster.processorTime().since(before, turns);
    List<NodeWork> workAfter = cluster.work();
    List<NodeWork> work =
        IntStream.range(0, cluster.size())
            .mapToObj(i -> workAfter.get(i).since(workBefore.get(i)))
            .toList();
    double nodesMs = compiledMillis(work) / turns;
    costs.put(kind, new ProcessorTime(nodesMs, all.databaseMs(), all.callersMs()));
    row.put("nodesUs", micros(nodesMs))
        .put("databaseUs", micros(all.databaseMs()))
        .put("generatorUs", micros(all.callersMs()))
        .put(
            "compilerUs", micros(work.stream().mapToDouble(NodeWork::compilerMillis).sum() / turns))
        .put("turns", round.turns())
        .put("failed", round.failedRequests());
    if (kind.nodes() > PinnedCluster.COMPILED_NODES) {
      row.put("nodesUsFound", micros(all.nodesMs()));
    }
    if (kind.workload() == TurnWorkload.CREW) {
      row.put("percentOnSeveralNodes", round.percentOnSeveralNodes());
      if (kind.nodes() > 1 && round.percentOnSeveralNodes() == 0) {
        throw new IOException("No crew had members on several nodes: " + row);
      }
    }
    return row;
  }

  /**
   * Returns the processor time that the nodes would have needed with the optimizing compiler. The
   * first node is the elected one. The second stands for the others, by their model calls.
   */
  static double compiledMillis(List<NodeWork> nodes) {
    if (nodes.size() <= PinnedCluster.COMPILED_NODES) {
      return nodes.stream().mapToDouble(NodeWork::millis).sum();
    }
    long otherCalls = nodes.stream().skip(1).mapToLong(NodeWork::modelCalls).sum();
    NodeWork second = nodes.get(1);
    return nodes.getFirst().millis() + second.millis() * otherCalls / second.modelCalls();
  }

  /**
   * Adds the cost of clustering to that of one node with a core to itself. Both the light and the
   * full load show that cost, and the higher one counts.
   */
  private void predict(TurnWorkload workload, OperationCostMeter meter)
      throws IOException, InterruptedException {
    cluster.setPace(WARM_UP_PACE);
    OperationCostMeter.CountedLoad load =
        () -> {
          TurnRound round = new TurnRound(cluster, workload);
          round.saturate(WARM_UP_CALLERS, Duration.ZERO, window.dividedBy(2));
          return round.turns();
        };
    ProcessorTime elected = meter.costOf(load).elected();
    RoundKind alone = new RoundKind(workload, 1, LoadLevel.FULL_APART);
    Cost local = new Cost(costOf(alone).since(elected, 1), elected);
    var light = modelOf(local, new RoundKind(workload, maxNodes, LoadLevel.LIGHT));
    var full =
        modelOf(
            local, new RoundKind(workload, PinnedCluster.COMPILED_NODES, LoadLevel.FULL_SHARED));
    var model = light.nodesLimit(maxNodes) < full.nodesLimit(maxNodes) ? light : full;
    for (int nodes : PREDICTED_NODES) {
      report.accept("pinnedPrediction", model.addTo(alone.row().put("nodes", nodes), nodes));
    }
  }

  private ClusterCostModel modelOf(Cost local, RoundKind clustered) {
    RoundKind single = new RoundKind(clustered.workload(), 1, clustered.level());
    return new ClusterCostModel(
        local,
        new Cost(costOf(clustered), NONE),
        new Cost(costOf(single), NONE),
        clustered.nodes());
  }

  private ProcessorTime costOf(RoundKind kind) {
    return Objects.requireNonNull(costs.get(kind));
  }

  private static long micros(double millis) {
    return Math.round(millis * 1000);
  }
}
