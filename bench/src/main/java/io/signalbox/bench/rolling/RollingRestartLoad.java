package io.signalbox.bench.rolling;

import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Sends requests at a fixed rate, each of which starts a run and waits for its end. Like a
 * well-behaved client, a caller that is refused or disconnected retries on another node with the
 * same Idempotency-Key.
 */
final class RollingRestartLoad implements AutoCloseable {
  /** The phase of the benchmark relative to the restarts. */
  enum Phase {
    BEFORE,
    DURING,
    AFTER
  }

  /** The measurements of one phase. */
  static final class PhaseStats {
    final LatencyRecorder latencies = new LatencyRecorder();
    int failed;
    int retried;
  }

  private static final int CALLERS = 64;
  private static final int MAX_ATTEMPTS = 100;
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final String START_REQUEST =
      "{\"workflow\": {\"namespace\": \"bench\", \"name\": \"brief\"}}";

  private final BenchCluster cluster;
  private final double rate;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<Map<Phase, PhaseStats>>> loops = new ArrayList<>();
  private volatile Phase phase = Phase.BEFORE;
  private volatile boolean stopped;

  RollingRestartLoad(BenchCluster cluster, int rate) {
    this.cluster = cluster;
    this.rate = rate;
    long startNanos = System.nanoTime();
    for (int i = 0; i < CALLERS; i++) {
      int number = i;
      loops.add(threads.submit(() -> loop(startNanos, number)));
    }
  }

  void setPhase(Phase next) {
    phase = next;
  }

  /** Stops the callers and returns their combined measurements. */
  Map<Phase, PhaseStats> stop() throws IOException, InterruptedException {
    stopped = true;
    Map<Phase, PhaseStats> merged = new EnumMap<>(Phase.class);
    try {
      for (Future<Map<Phase, PhaseStats>> loop : loops) {
        loop.get()
            .forEach(
                (statsPhase, stats) -> merged.merge(statsPhase, stats, RollingRestartLoad::merge));
      }
    } catch (ExecutionException e) {
      throw new IOException("A caller failed.", e.getCause());
    }
    return merged;
  }

  private static PhaseStats merge(PhaseStats one, PhaseStats other) {
    one.latencies.addAll(other.latencies);
    one.failed += other.failed;
    one.retried += other.retried;
    return one;
  }

  /** Times each request from the moment it was due, even if the caller is late. */
  private Map<Phase, PhaseStats> loop(long startNanos, int number) throws IOException {
    Map<Phase, PhaseStats> stats = new EnumMap<>(Phase.class);
    Map<BenchCluster.Node, BenchHttpConnection> connections = new HashMap<>();
    for (long k = 0; !stopped; k++) {
      long due = startNanos + (long) ((k * CALLERS + number) * 1e9 / rate);
      long early = due - System.nanoTime();
      if (early > 0) {
        RetryPause.of(Duration.ofNanos(early));
      }
      PhaseStats current = stats.computeIfAbsent(phase, _ -> new PhaseStats());
      int attempts = send(connections, UUID.randomUUID().toString(), (int) k + number);
      current.latencies.add(System.nanoTime() - due);
      current.retried += attempts > 1 ? 1 : 0;
      current.failed += attempts > MAX_ATTEMPTS ? 1 : 0;
    }
    for (BenchHttpConnection connection : connections.values()) {
      connection.close();
    }
    return stats;
  }

  /** Returns the number of attempts, or one more than the maximum if all failed. */
  private int send(Map<BenchCluster.Node, BenchHttpConnection> connections, String key, int first)
      throws IOException {
    Set<String> failures = new LinkedHashSet<>();
    for (int attempts = 1; attempts <= MAX_ATTEMPTS; attempts++) {
      List<BenchCluster.Node> available = cluster.running();
      if (!available.isEmpty()) {
        BenchCluster.Node node = available.get(Math.floorMod(first + attempts, available.size()));
        Optional<String> failure = send(connections, node, key);
        if (failure.isEmpty()) {
          return attempts;
        }
        failures.add("node " + node.index() + ": " + failure.get());
      }
      if (attempts % 3 == 0) {
        RetryPause.of(PAUSE);
      }
    }
    ProgressLog.print("A request failed. The responses were:\n  " + String.join("\n  ", failures));
    return MAX_ATTEMPTS + 1;
  }

  /** Returns a description of the failure, or empty if the run completed. */
  private static Optional<String> send(
      Map<BenchCluster.Node, BenchHttpConnection> connections, BenchCluster.Node node, String key)
      throws IOException {
    try {
      BenchHttpConnection connection = connections.get(node);
      if (connection == null) {
        connection = node.startServer().connect();
        connections.put(node, connection);
      }
      BenchHttpConnection.Response response =
          connection.post(
              "/v1/runs?wait=PT20S", START_REQUEST, "application/json", "Idempotency-Key: " + key);
      return response.status() == 201 && response.body().contains("\"completed\"")
          ? Optional.empty()
          : Optional.of(response.toString());
    } catch (IOException disconnect) {
      BenchHttpConnection broken = connections.remove(node);
      if (broken != null) {
        broken.close();
      }
      return Optional.of(disconnect.toString());
    }
  }

  @Override
  public void close() {
    stopped = true;
    threads.close();
  }
}
