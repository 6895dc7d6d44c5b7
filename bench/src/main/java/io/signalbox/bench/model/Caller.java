package io.signalbox.bench.model;

import io.signalbox.bench.kit.Latencies;
import io.signalbox.bench.kit.Wire;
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
record Caller(URI address, String headers, IntFunction<String> path, AtomicInteger number) {
  private static final int CONNECTIONS = 64;

  /** A call that cannot be sent within this time is skipped, which lowers the reported rate. */
  private static final long TOO_LATE = Duration.ofSeconds(1).toNanos();

  private static final String PROMPT = "Which signal shows green? ".repeat(20);

  Caller(URI address, String headers) {
    this(address, headers, _ -> "/v1/chat/completions", new AtomicInteger());
  }

  void ask(Wire wire) throws IOException {
    int n = number.incrementAndGet();
    Wire.Answer answer =
        wire.post(
            path.apply(n),
            "{\"model\":\"m\",\"messages\":[{\"role\":\"user\",\"content\":\""
                + PROMPT
                + n
                + "\"}]}",
            "application/json");
    if (answer.status() != 200 || !answer.body().contains("Line is clear")) {
      throw new IOException(address + " returned an unexpected response: " + answer);
    }
  }

  /** Sends calls at a fixed rate and times each from the moment it was due. */
  Latencies steady(int seconds, int rate) throws IOException, InterruptedException {
    BlockingQueue<Wire> open = new LinkedBlockingQueue<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < CONNECTIONS; i++) {
        open.add(Wire.open(address, headers));
      }
      List<Future<OptionalLong>> calls = new ArrayList<>();
      long begin = System.nanoTime();
      for (int i = 0; i < seconds * rate; i++) {
        long due = begin + i * 1_000_000_000L / rate;
        while (System.nanoTime() < due) {
          LockSupport.parkNanos(due - System.nanoTime());
        }
        calls.add(threads.submit(() -> timed(open, due)));
      }
      Latencies taken = new Latencies();
      for (Future<OptionalLong> call : calls) {
        call.get().ifPresent(taken::add);
      }
      return taken;
    } catch (ExecutionException e) {
      throw new IOException("A call failed: " + e.getMessage(), e);
    } finally {
      for (Wire wire : open) {
        wire.close();
      }
    }
  }

  private OptionalLong timed(BlockingQueue<Wire> open, long due)
      throws IOException, InterruptedException {
    Wire wire = open.poll(TOO_LATE, TimeUnit.NANOSECONDS);
    if (wire == null) {
      return OptionalLong.empty();
    }
    try {
      ask(wire);
      return OptionalLong.of(System.nanoTime() - due);
    } finally {
      open.add(wire);
    }
  }
}
