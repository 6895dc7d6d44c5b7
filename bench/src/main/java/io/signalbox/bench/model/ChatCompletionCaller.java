package io.signalbox.bench.model;

import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.LatencyRecorder;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;

/**
 * Requests chat completions from one address. {@code path} maps the number of a call to its path.
 */
record ChatCompletionCaller(
    URI address, String headers, IntFunction<String> path, AtomicInteger callCounter) {
  private static final int CONNECTIONS = 64;

  /** A call that cannot be sent within this time is skipped, which lowers the reported rate. */
  private static final long MAX_SEND_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

  private static final String PROMPT = "Which signal shows green? ".repeat(20);

  ChatCompletionCaller(URI address, String headers) {
    this(address, headers, _ -> "/v1/chat/completions", new AtomicInteger());
  }

  void call(BenchHttpConnection connection) throws IOException {
    int n = callCounter.incrementAndGet();
    BenchHttpConnection.Response response =
        connection.post(
            path.apply(n),
            "{\"model\":\"m\",\"messages\":[{\"role\":\"user\",\"content\":\""
                + PROMPT
                + n
                + "\"}]}",
            "application/json");
    if (response.status() != 200 || !response.body().contains("Line is clear")) {
      throw new IOException(address + " returned an unexpected response: " + response);
    }
  }

  /** Sends calls at a fixed rate and times each from the moment it was due. */
  LatencyRecorder runAtFixedRate(int seconds, int rate) throws IOException, InterruptedException {
    BlockingQueue<BenchHttpConnection> connections = new LinkedBlockingQueue<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < CONNECTIONS; i++) {
        connections.add(BenchHttpConnection.open(address, headers));
      }
      List<Future<OptionalLong>> calls = new ArrayList<>();
      long begin = System.nanoTime();
      for (int i = 0; i < seconds * rate; i++) {
        long due = begin + i * 1_000_000_000L / rate;
        while (System.nanoTime() < due) {
          LockSupport.parkNanos(due - System.nanoTime());
        }
        calls.add(threads.submit(() -> timeCall(connections, due)));
      }
      LatencyRecorder latencies = new LatencyRecorder();
      for (Future<OptionalLong> call : calls) {
        call.get().ifPresent(latencies::add);
      }
      return latencies;
    } catch (ExecutionException e) {
      throw new IOException("A call failed: " + e.getMessage(), e);
    } finally {
      for (BenchHttpConnection connection : connections) {
        connection.close();
      }
    }
  }

  private OptionalLong timeCall(BlockingQueue<BenchHttpConnection> connections, long due)
      throws IOException, InterruptedException {
    BenchHttpConnection connection = connections.poll(MAX_SEND_DELAY_NANOS, TimeUnit.NANOSECONDS);
    if (connection == null) {
      return OptionalLong.empty();
    }
    try {
      call(connection);
      return OptionalLong.of(System.nanoTime() - due);
    } finally {
      connections.add(connection);
    }
  }
}
