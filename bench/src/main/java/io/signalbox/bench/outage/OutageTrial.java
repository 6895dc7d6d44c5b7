package io.signalbox.bench.outage;

import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.RetryingClusterClient;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Runs one scenario under load, and leaves the cluster with three nodes again. */
final class OutageTrial {
  private static final Duration STEADY = Duration.ofSeconds(5);
  private static final Duration TAKEOVER = Duration.ofSeconds(20);

  private final BenchCluster cluster;
  private final BenchPostgres postgres;
  private final boolean quick;
  private final Map<BenchCluster.Node, NodeTraffic> traffic = new HashMap<>();
  private final Map<BenchCluster.Node, NodeTraffic> survivors = new HashMap<>();

  /** The calls at the nodes that survived. */
  record Calls(int answered, Map<String, Integer> failures, long longestStallMillis) {}

  OutageTrial(BenchCluster cluster, BenchPostgres postgres, boolean quick) {
    this.cluster = cluster;
    this.postgres = postgres;
    this.quick = quick;
  }

  Calls run(OutageScenario scenario, String headers, int rate)
      throws IOException, InterruptedException {
    cluster.running().forEach(it -> traffic.put(it, new NodeTraffic(it, headers, rate)));
    survivors.putAll(traffic);
    try {
      RetryPause.of(STEADY);
      inject(scenario);
      RetryPause.of(STEADY);
    } finally {
      traffic.values().forEach(NodeTraffic::stop);
      for (NodeTraffic it : traffic.values()) {
        it.close();
      }
    }
    // A start takes the processors that all nodes share here, so it is not part of the measurement.
    for (BenchCluster.Node node : traffic.keySet()) {
      if (cluster.running().stream().noneMatch(it -> it.index() == node.index())) {
        cluster.restart(node.index());
      }
    }
    Map<String, Integer> failures = new TreeMap<>();
    survivors
        .values()
        .forEach(
            it ->
                it.totals()
                    .failures()
                    .forEach((reason, count) -> failures.merge(reason, count, Integer::sum)));
    return new Calls(
        survivors.values().stream().mapToInt(it -> it.totals().answered()).sum(),
        failures,
        survivors.values().stream()
            .mapToLong(it -> it.longestStall().toMillis())
            .max()
            .orElseThrow());
  }

  private void inject(OutageScenario scenario) throws IOException, InterruptedException {
    switch (scenario) {
      case KILL_QUOTA, KILL -> {
        cluster.kill(giveUp(scenario == OutageScenario.KILL ? firstSeed() : quotaNode()));
        RetryPause.of(TAKEOVER);
      }
      case FREEZE -> {
        BenchCluster.Node node = giveUp(cluster.running().getFirst());
        node.startServer().signal("STOP");
        RetryPause.of(TAKEOVER.multipliedBy(2));
        node.startServer().signal("CONT");
        RetryPause.of(STEADY);
        cluster.kill(node);
      }
      case RESTART -> {
        postgres.kill();
        RetryPause.of(TAKEOVER);
      }
      case PAUSE -> {
        try {
          postgres.signal("STOP");
          RetryPause.of(Duration.ofSeconds(quick ? 10 : 30));
        } finally {
          postgres.signal("CONT");
        }
      }
      case CONTINUE -> continueWithoutDatabase(Duration.ofSeconds(quick ? 75 : 300));
    }
  }

  /** The outage is longer than a call would wait, so only calls that continue can succeed. */
  private void continueWithoutDatabase(Duration length) throws IOException, InterruptedException {
    RetryingClusterClient.of(cluster)
        .put(
            "/v1/model-routes/gpt-4o",
            Map.of("models", List.of(Map.of("model", "openai/gpt-4o")), "onOutage", "continue"));
    RetryPause.of(STEADY);
    FutureTask<BenchCluster.Node> restart = new FutureTask<>(() -> cluster.restart(1));
    try {
      postgres.signal("STOP");
      RetryPause.of(length.dividedBy(2));
      cluster.kill(giveUp(firstSeed()));
      Thread.startVirtualThread(restart);
      RetryPause.of(length.dividedBy(2));
      for (BenchCluster.Node node : survivors.keySet()) {
        var _ = get(node, "/health/ready");
      }
    } finally {
      postgres.signal("CONT");
    }
    try {
      restart.get();
    } catch (ExecutionException e) {
      throw new IOException("The node that restarted during the outage did not become ready.", e);
    }
  }

  private BenchCluster.Node giveUp(BenchCluster.Node node) {
    Objects.requireNonNull(survivors.remove(node)).stop();
    return node;
  }

  private BenchCluster.Node firstSeed() {
    return cluster.running().stream().filter(it -> it.index() == 1).findFirst().orElseThrow();
  }

  /** Only the node of the quota entity reports what is left of a budget. */
  private BenchCluster.Node quotaNode() throws IOException {
    for (int attempt = 0; attempt < 30; attempt++) {
      List<BenchCluster.Node> found = new ArrayList<>();
      for (BenchCluster.Node node : cluster.running()) {
        if (get(node, "/metrics").contains("\nsignalbox_budget_remaining{")) {
          found.add(node);
        }
      }
      if (found.size() == 1) {
        return found.getFirst();
      }
      RetryPause.of(Duration.ofSeconds(1));
    }
    throw new IOException("The metrics do not show which node has the quota entity.");
  }

  private static String get(BenchCluster.Node node, String path) throws IOException {
    try (BenchHttpConnection connection = node.startServer().connect()) {
      BenchHttpConnection.Response response = connection.get(path);
      if (response.status() != 200) {
        throw new IOException(
            "Node %d answered %s with %s.".formatted(node.index(), path, response));
      }
      return response.body();
    }
  }
}
