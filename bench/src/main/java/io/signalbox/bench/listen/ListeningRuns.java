package io.signalbox.bench.listen;

import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.GatewayProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;

/** Runs that each wait for an event that carries their own id. */
record ListeningRuns(GatewayProcess server, BenchPostgres.DatabaseHandle base) {
  private static final int CALLERS = 16;
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final String DEFINITION =
      """
      document: {dsl: '1.0.3', namespace: bench, name: waiting, version: '1.0.0'}
      do:
        - hear:
            listen:
              to:
                one:
                  with: {type: bench.go}
                  correlate: {run: {from: .data.run, expect: '${ .run }'}}
        - tell: {set: {heard: '${ .[0].n }'}}
      """;

  void deploy() throws IOException {
    try (BenchHttpConnection wire = server.connect()) {
      wire.deploy(DEFINITION);
    }
  }

  /** Starts a run for each name and returns when all of them listen. */
  void start(List<String> names) throws IOException, InterruptedException {
    Queue<String> left = new ConcurrentLinkedQueue<>(names);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> callers = new ArrayList<>();
      for (int i = 0; i < CALLERS; i++) {
        callers.add(
            threads.submit(
                () -> {
                  start(left);
                  return true;
                }));
      }
      for (Future<?> caller : callers) {
        caller.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("A run could not be started: " + e.getCause(), e.getCause());
    }
    String count =
        "select count(*) from subscription where run = any ('{%s}')"
            .formatted(String.join(",", names));
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (base.queryLongs(count)[0] < names.size()) {
      if (System.nanoTime() > deadline) {
        throw new IOException("Not all runs started listening in time.");
      }
      LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
    }
  }

  private void start(Queue<String> left) throws IOException {
    try (BenchHttpConnection wire = server.connect()) {
      for (String name = left.poll(); name != null; name = left.poll()) {
        String request =
            "{\"id\": \"%s\", \"workflow\": {\"namespace\": \"bench\", \"name\": \"waiting\"}, \"input\": {\"run\": \"%s\"}}"
                .formatted(name, name);
        expect(201, wire.post("/v1/runs", request, "application/json"));
      }
    }
  }

  static void publish(BenchHttpConnection wire, String name) throws IOException {
    String event =
        "{\"specversion\":\"1.0\",\"id\":\"%s\",\"source\":\"/bench\",\"type\":\"bench.go\",\"data\":{\"run\":\"%s\",\"n\":1}}"
            .formatted(name, name);
    expect(202, wire.post("/v1/events", event, "application/cloudevents+json"));
  }

  /** Fails unless the run has completed. */
  static void requireCompleted(BenchHttpConnection wire, String name) throws IOException {
    BenchHttpConnection.Response answer = wire.get("/v1/runs/" + name);
    expect(200, answer);
    if (!answer.body().contains("\"status\":\"completed\"")) {
      throw new IOException("a run is not completed: " + answer);
    }
  }

  private static void expect(int status, BenchHttpConnection.Response answer) throws IOException {
    if (answer.status() != status) {
      throw new IOException("Expected status " + status + ", but received " + answer);
    }
  }
}
