package io.signalbox.bench.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The external service that every run calls repeatedly with its step number. It records which runs
 * have resumed since a given time, whether a step was skipped, and whether a settled step was
 * repeated. A step is settled once the next one has arrived.
 */
final class StepRecorder implements AutoCloseable {
  static final String KEY_HEADER = "Idempotency-Key";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final byte[] ANSWER = "{\"ok\":true}".getBytes(StandardCharsets.UTF_8);

  private final HttpServer server;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, RecordedStep> last = new ConcurrentHashMap<>();
  private final AtomicLong skipped = new AtomicLong();
  private final AtomicLong repeated = new AtomicLong();
  private final AtomicLong otherKey = new AtomicLong();
  private final AtomicLong resent = new AtomicLong();
  private volatile long mark = Long.MAX_VALUE;

  /**
   * A run's latest step.
   *
   * @param since when it first called after the mark, or 0
   */
  private record RecordedStep(int step, String key, long since) {}

  StepRecorder() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1024);
    server.setExecutor(threads);
    server.createContext("/beat", this::serve);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/beat";
  }

  /** Starts counting resumed runs from this {@link System#nanoTime} value. */
  void mark(long moment) {
    mark = Long.MAX_VALUE;
    last.replaceAll((_, step) -> new RecordedStep(step.step(), step.key(), 0));
    mark = moment;
  }

  /** Returns the number of runs that have called since the mark. */
  long resumedRuns() {
    return last.values().stream().filter(step -> step.since() != 0).count();
  }

  /** Returns the time at which the last of those runs made its first call after the mark. */
  long lastResumeTime() {
    return last.values().stream().mapToLong(RecordedStep::since).max().orElse(0);
  }

  /** Returns the number of calls that were resent under the same key after an unknown outcome. */
  long resent() {
    return resent.get();
  }

  /** Returns the number of violated guarantees. */
  long violations() {
    return skipped.get() + repeated.get() + otherKey.get();
  }

  String describeViolations() {
    return skipped
        + " steps left out, "
        + repeated
        + " settled ones done again, "
        + otherKey
        + " sent again under another key";
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      long now = System.nanoTime();
      JsonNode sent = JSON.readTree(exchange.getRequestBody().readAllBytes());
      String key = String.valueOf(exchange.getRequestHeaders().getFirst(KEY_HEADER));
      RecordedStep step = new RecordedStep(sent.path("step").asInt(), key, now > mark ? now : 0);
      last.merge(sent.path("run").asText(), step, this::follow);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(200, ANSWER.length);
      exchange.getResponseBody().write(ANSWER);
    }
  }

  private RecordedStep follow(RecordedStep before, RecordedStep now) {
    if (now.step() > before.step() + 1) {
      skipped.incrementAndGet();
    } else if (now.step() < before.step()) {
      repeated.incrementAndGet();
    } else if (now.step() == before.step()) {
      (now.key().equals(before.key()) ? resent : otherKey).incrementAndGet();
    }
    return new RecordedStep(
        now.step(), now.key(), before.since() == 0 ? now.since() : before.since());
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
