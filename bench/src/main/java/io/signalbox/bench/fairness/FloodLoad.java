package io.signalbox.bench.fairness;

import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.FiveStepWorkflow;
import io.signalbox.bench.kit.GatewayProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Callers that each start a new run as soon as their previous one has ended. */
final class FloodLoad {
  private final List<BenchHttpConnection> connections = new ArrayList<>();
  private final AtomicLong done = new AtomicLong();

  /** The work that runs at the same time as the flood. */
  interface Workload {
    void run() throws IOException, InterruptedException;
  }

  FloodLoad(GatewayProcess server, String key, int callers) throws IOException {
    for (int i = 0; i < callers; i++) {
      connections.add(
          BenchHttpConnection.open(server.address(), "Authorization: Bearer " + key + "\r\n"));
    }
    FiveStepWorkflow.deploy(connections.getFirst());
  }

  /** Runs that were answered so far. */
  long done() {
    return done.get();
  }

  /** Floods for as long as the other thing takes. */
  void run(Workload workload) throws IOException, InterruptedException {
    AtomicBoolean running = new AtomicBoolean(true);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> loops = new ArrayList<>();
      for (BenchHttpConnection wire : connections) {
        loops.add(threads.submit(() -> loop(wire, running)));
      }
      try {
        workload.run();
      } finally {
        running.set(false);
      }
      for (Future<?> loop : loops) {
        loop.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("The flood failed: " + e.getMessage(), e);
    }
  }

  /** A request that was turned away is one that was answered. */
  private Void loop(BenchHttpConnection wire, AtomicBoolean running) throws IOException {
    while (running.get()) {
      if (FiveStepWorkflow.run(wire)) {
        done.incrementAndGet();
      }
    }
    return null;
  }
}
