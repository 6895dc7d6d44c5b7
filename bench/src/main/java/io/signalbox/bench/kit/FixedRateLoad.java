package io.signalbox.bench.kit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;

/** Starts runs at a fixed rate and times each from the moment it was due. */
public final class FixedRateLoad {
  private static final int CONNECTIONS = 16;

  private final BlockingQueue<BenchHttpConnection> connections = new LinkedBlockingQueue<>();

  /** Prepares load for the tenant of the API key. */
  public FixedRateLoad(GatewayProcess server, String key) throws IOException {
    for (int i = 0; i < CONNECTIONS; i++) {
      connections.add(
          BenchHttpConnection.open(server.address(), "Authorization: Bearer " + key + "\r\n"));
    }
    FiveStepWorkflow.deploy(connections.element());
  }

  /** Starts {@code rate} runs per second and returns the latency of each in nanoseconds. */
  public List<Long> run(int seconds, int rate) throws IOException, InterruptedException {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Long>> calls = new ArrayList<>();
      long begin = System.nanoTime();
      for (int i = 0; i < seconds * rate; i++) {
        long due = begin + i * 1_000_000_000L / rate;
        while (System.nanoTime() < due) {
          LockSupport.parkNanos(due - System.nanoTime());
        }
        calls.add(threads.submit(() -> timeRun(due)));
      }
      List<Long> latencies = new ArrayList<>();
      for (Future<Long> call : calls) {
        latencies.add(call.get());
      }
      return latencies;
    } catch (ExecutionException e) {
      throw new IOException("A run failed: " + e.getMessage(), e);
    }
  }

  private long timeRun(long due) throws IOException, InterruptedException {
    BenchHttpConnection connection = connections.take();
    try {
      if (!FiveStepWorkflow.run(connection)) {
        throw new IOException("The server was too busy to accept a run.");
      }
      return System.nanoTime() - due;
    } finally {
      connections.add(connection);
    }
  }
}
