package io.signalbox.bench.scale;

import io.signalbox.bench.agents.AgentScript;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.ClosedLoopLoad;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.traffic.SupportAgent;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * One round of a workload with new sessions. Like a load balancer, it spreads the requests evenly
 * over the nodes, wherever their sessions live. It checks every answer, and counts the failures.
 */
final class TurnRound {
  private static final AtomicLong SESSION_IDS = new AtomicLong(1_000_000);

  private final PinnedCluster cluster;
  private final TurnWorkload workload;
  private final List<Queue<BenchHttpConnection>> idleConnections;
  private final Queue<IdleChat> idleChats = new ConcurrentLinkedQueue<>();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong answered = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong spreadCrews = new AtomicLong();

  private record IdleChat(long session, int turns) {}

  TurnRound(PinnedCluster cluster, TurnWorkload workload) {
    this.cluster = cluster;
    this.workload = workload;
    this.idleConnections =
        Stream.<Queue<BenchHttpConnection>>generate(ConcurrentLinkedQueue::new)
            .limit(cluster.size())
            .toList();
  }

  /**
   * Has each caller send one request after another, and returns the turns per second after the
   * ramp. The callers begin during the first half of the ramp, so that they do not move in step.
   */
  double saturate(int callers, Duration ramp, Duration time)
      throws IOException, InterruptedException {
    ClosedLoopLoad.CallerProvider provider =
        number -> {
          RetryPause.of(ramp.multipliedBy(number).dividedBy(2L * callers));
          return this::send;
        };
    double requests = ClosedLoopLoad.run(callers, ramp, time, provider).perSecond();
    finish();
    return requests * turns() / sent.get();
  }

  /** Starts turns at a fixed rate, and waits for all of them. */
  void pace(int turnsPerSecond, Duration time) throws IOException {
    Duration interval = Duration.ofSeconds(workload.turnsPerRequest).dividedBy(turnsPerSecond);
    long begin = System.nanoTime();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (long i = 0; i < time.dividedBy(interval); i++) {
        long early = begin + i * interval.toNanos() - System.nanoTime();
        RetryPause.of(Duration.ofNanos(Math.max(0, early)));
        threads.execute(this::send);
      }
    }
    finish();
  }

  private void send() {
    int node = (int) (sent.getAndIncrement() % idleConnections.size());
    try {
      BenchHttpConnection idle = idleConnections.get(node).poll();
      BenchHttpConnection connection = idle == null ? cluster.connect(node) : idle;
      try {
        request(connection);
      } catch (IOException e) {
        connection.close();
        throw e;
      }
      idleConnections.get(node).add(connection);
      answered.incrementAndGet();
    } catch (IOException e) {
      if (failed.getAndIncrement() == 0) {
        ProgressLog.print("A request failed: " + e.getMessage());
      }
    }
  }

  private void request(BenchHttpConnection connection) throws IOException {
    if (workload == TurnWorkload.CREW) {
      spreadCrews.addAndGet(cluster.crews().run(connection) > 1 ? 1 : 0);
      return;
    }
    IdleChat chat =
        Objects.requireNonNullElseGet(
            idleChats.poll(), () -> new IdleChat(SESSION_IDS.incrementAndGet(), 0));
    AgentScript.TURN.takeTurn(connection, chat.session(), chat.turns());
    if (chat.turns() + 1 < SupportAgent.TURNS_PER_ORDER) {
      idleChats.add(new IdleChat(chat.session(), chat.turns() + 1));
    }
  }

  private void finish() throws IOException {
    for (Queue<BenchHttpConnection> connections : idleConnections) {
      for (BenchHttpConnection connection : connections) {
        connection.close();
      }
    }
    if (answered.get() == 0) {
      throw new IOException("No request of the workload " + workload.label() + " was answered.");
    }
  }

  long turns() {
    return answered.get() * workload.turnsPerRequest;
  }

  long failedRequests() {
    return failed.get();
  }

  /** Returns the percentage of crews whose members called the model from several nodes. */
  long percentOnSeveralNodes() {
    return Math.round(100.0 * spreadCrews.get() / answered.get());
  }
}
