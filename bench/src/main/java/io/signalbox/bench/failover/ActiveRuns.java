package io.signalbox.bench.failover;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/** A set of runs that call an external service repeatedly, with a short wait between calls. */
final class ActiveRuns {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final int CALLERS = 16;
  private static final String TOOL =
      """
      {"kind": "http", "description": "Takes a step", "risk": "write", "timeout": "PT10S",
       "onUnknownOutcome": "idempotent",
       "config": {"method": "post", "url": "URL", "idempotencyHeader": "KEY"}}\
      """;
  private static final String WORKFLOW =
      """
      document: {dsl: '1.0.3', namespace: bench, name: beat, version: '1.0.0'}
      do:
        - forever:
            for: {each: n, in: '[range(500)]'}
            do:
              - beat:
                  call: tool
                  with: {tool: beat, arguments: {run: '${ $workflow.id }', step: '${ $n }'}}
              - rest: {wait: {milliseconds: REST}}
      """;

  private final StepRecorder recorder;
  private final int size;

  private ActiveRuns(StepRecorder recorder, int size) {
    this.recorder = recorder;
    this.size = size;
  }

  /** Starts the runs, and returns once each has called the service. */
  static ActiveRuns start(GatewayProcess server, StepRecorder recorder, int size, Duration rest)
      throws IOException, InterruptedException {
    recorder.mark(System.nanoTime());
    try (BenchHttpConnection wire = server.connect()) {
      send(
          wire,
          "PUT",
          "/v1/tools/beat",
          TOOL.replace("URL", recorder.url()).replace("KEY", StepRecorder.KEY_HEADER));
      send(wire, "POST", "/v1/workflows", WORKFLOW.replace("REST", Long.toString(rest.toMillis())));
    }
    begin(server, size);
    ActiveRuns activeRuns = new ActiveRuns(recorder, size);
    activeRuns.awaitAllResumed(Duration.ofSeconds(60));
    ProgressLog.print(size + " runs are active");
    return activeRuns;
  }

  private static void begin(GatewayProcess server, int size)
      throws IOException, InterruptedException {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Boolean>> callers = new ArrayList<>();
      for (int i = 0; i < CALLERS; i++) {
        int first = i;
        callers.add(threads.submit(() -> begin(server, first, size)));
      }
      for (Future<Boolean> caller : callers) {
        caller.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("The runs could not be started.", e.getCause());
    }
  }

  private static boolean begin(GatewayProcess server, int first, int size) throws IOException {
    try (BenchHttpConnection wire = server.connect()) {
      for (int i = first; i < size; i += CALLERS) {
        send(
            wire,
            "POST",
            "/v1/runs",
            "{\"workflow\": {\"namespace\": \"bench\", \"name\": \"beat\"}, \"id\": \"%s\"}"
                .formatted(id(i)));
      }
      return true;
    }
  }

  private static String id(int number) {
    return "beat-" + number;
  }

  /**
   * Waits until every run has called the service since the recorder's last mark. Returns false if
   * the timeout passes first.
   */
  boolean awaitAllResumed(Duration timeout) throws IOException {
    return within(timeout, () -> recorder.resumedRuns() >= size);
  }

  static boolean within(Duration timeout, BooleanSupplier condition) throws IOException {
    long end = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        return false;
      }
      RetryPause.of(POLL_INTERVAL);
    }
    return true;
  }

  /** Counts the runs that are no longer active, although none of them can have finished. */
  int lost(GatewayProcess server) throws IOException {
    int lost = 0;
    try (BenchHttpConnection wire = server.connect()) {
      for (int i = 0; i < size; i++) {
        BenchHttpConnection.Response answer = wire.get("/v1/runs/" + id(i));
        for (int tries = 0; answer.status() == 503 && tries < 100; tries++) {
          // The run is moving to the node that has just restarted.
          RetryPause.of(Duration.ofMillis(100));
          answer = wire.get("/v1/runs/" + id(i));
        }
        String status = JSON.readTree(answer.body()).path("status").asText();
        if (!List.of("running", "waiting").contains(status)) {
          lost++;
          ProgressLog.print(id(i) + " is no longer active: " + answer.body());
        }
      }
    }
    return lost;
  }

  private static void send(BenchHttpConnection wire, String method, String path, String body)
      throws IOException {
    for (int tries = 0; ; tries++) {
      BenchHttpConnection.Response answer =
          method.equals("PUT")
              ? wire.put(path, body)
              : wire.post(
                  path, body, body.startsWith("{") ? "application/json" : "application/yaml");
      // Status 409 means that an earlier request started the run, but its response timed out.
      if (answer.status() < 300 || answer.status() == 409) {
        return;
      }
      if (answer.status() != 503 || tries == 100) {
        throw new IOException(method + " " + path + ": " + answer);
      }
      RetryPause.of(Duration.ofMillis(100));
    }
  }
}
