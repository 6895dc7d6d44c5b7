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
final class Beats implements AutoCloseable {
  static final String KEY_HEADER = "Idempotency-Key";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final byte[] ANSWER = "{\"ok\":true}".getBytes(StandardCharsets.UTF_8);

  private final HttpServer server;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, Beat> last = new ConcurrentHashMap<>();
  private final AtomicLong count = new AtomicLong();
  private final AtomicLong leftOut = new AtomicLong();
  private final AtomicLong settledAgain = new AtomicLong();
  private final AtomicLong otherKey = new AtomicLong();
  private final AtomicLong resent = new AtomicLong();
  private volatile long mark = Long.MAX_VALUE;

  /**
   * A run's latest step.
   *
   * @param since when it first called after the mark, or 0
   */
  private record Beat(int step, String key, long since) {}

  Beats() throws IOException {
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
    last.replaceAll((_, beat) -> new Beat(beat.step(), beat.key(), 0));
    mark = moment;
  }

  /** How many runs have called since the mark. */
  long wentOn() {
    return last.values().stream().filter(beat -> beat.since() != 0).count();
  }

  /** When the last of them first called after the mark. */
  long lastWentOn() {
    return last.values().stream().mapToLong(Beat::since).max().orElse(0);
  }

  /** Calls so far. */
  long count() {
    return count.get();
  }

  /** Returns the number of calls that were resent under the same key after an unknown outcome. */
  long resent() {
    return resent.get();
  }

  /** Returns the number of violated guarantees. */
  long broken() {
    return leftOut.get() + settledAgain.get() + otherKey.get();
  }

  String broke() {
    return leftOut
        + " steps left out, "
        + settledAgain
        + " settled ones done again, "
        + otherKey
        + " sent again under another key";
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      long now = System.nanoTime();
      JsonNode sent = JSON.readTree(exchange.getRequestBody().readAllBytes());
      String key = String.valueOf(exchange.getRequestHeaders().getFirst(KEY_HEADER));
      Beat beat = new Beat(sent.path("step").asInt(), key, now > mark ? now : 0);
      last.merge(sent.path("run").asText(), beat, this::follow);
      count.incrementAndGet();
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(200, ANSWER.length);
      exchange.getResponseBody().write(ANSWER);
    }
  }

  private Beat follow(Beat before, Beat now) {
    if (now.step() > before.step() + 1) {
      leftOut.incrementAndGet();
    } else if (now.step() < before.step()) {
      settledAgain.incrementAndGet();
    } else if (now.step() == before.step()) {
      (now.key().equals(before.key()) ? resent : otherKey).incrementAndGet();
    }
    return new Beat(now.step(), now.key(), before.since() == 0 ? now.since() : before.since());
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
