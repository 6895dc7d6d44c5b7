package io.signalbox.bench.crash;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * One pass of the crash benchmark. It starts all runs at once and repeatedly kills the server after
 * a random number of further rows.
 */
final class CrashScenario {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** The number of runs, steps and kills, and the seed that determines when the kills happen. */
  record Plan(int runs, int steps, int kills, long seed) {
    /** Returns the number of further rows to wait for before each kill. */
    List<Integer> killIntervals() {
      SplittableRandom random = new SplittableRandom(seed);
      List<Integer> intervals = new ArrayList<>();
      for (int i = 0; i < kills; i++) {
        intervals.add(1 + random.nextInt(Math.max(1, runs * steps / kills)));
      }
      return intervals;
    }
  }

  private final Plan plan;
  private final Path data;
  private final BenchPostgres.DatabaseHandle database;
  private final CrashRowSink sink;
  private final List<Integer> unstarted = new ArrayList<>();

  private CrashScenario(
      Plan plan, Path data, BenchPostgres.DatabaseHandle database, CrashRowSink sink) {
    this.plan = plan;
    this.data = data;
    this.database = database;
    this.sink = sink;
    for (int i = 0; i < plan.runs(); i++) {
      unstarted.add(i);
    }
  }

  /**
   * Executes the pass.
   *
   * @param policy the tool's policy for an unknown outcome: idempotent or probe
   */
  static CrashReport execute(Plan plan, String policy, Path folder, BenchPostgres postgres)
      throws IOException, InterruptedException {
    BenchPostgres.DatabaseHandle sinkDatabase = postgres.createDatabase("sink_" + policy);
    BenchPostgres.DatabaseHandle database = postgres.createDatabase("crash_" + policy);
    long startNanos = System.nanoTime();
    try (CrashRowSink sink = new CrashRowSink(sinkDatabase)) {
      CrashScenario pass =
          new CrashScenario(plan, folder.resolve("crash-" + policy), database, sink);
      int completed = pass.run(policy);
      return CrashReport.of(
          plan, policy, completed, sinkDatabase, (System.nanoTime() - startNanos) / 1e9);
    }
  }

  private int run(String policy) throws IOException, InterruptedException {
    try (GatewayProcess first = start()) {
      prepare(first, policy);
    }
    int killed = 0;
    for (int rowsUntilKill : plan.killIntervals()) {
      runUntilKill(rowsUntilKill);
      killed++;
      ProgressLog.print(
          policy + ": kill " + killed + " of " + plan.kills() + " at row " + sink.rows());
    }
    try (GatewayProcess last = start()) {
      startRemainingRuns(last);
      return countCompleted(last);
    }
  }

  /**
   * Runs one server process until the given number of further rows, or all rows, have been written.
   */
  private void runUntilKill(int rowsUntilKill) throws IOException, InterruptedException {
    GatewayProcess server = start();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      long target = Math.min(sink.rows() + rowsUntilKill, (long) plan.runs() * plan.steps());
      Future<?> starting =
          threads.submit(
              () -> {
                startRemainingRuns(server);
                return true;
              });
      try {
        await("row " + target, () -> sink.rows() >= target);
      } finally {
        server.kill();
      }
      starting.get();
    } catch (ExecutionException e) {
      ProgressLog.print("The kill happened while runs were being started: " + e.getCause());
    }
  }

  private GatewayProcess start() throws IOException {
    sink.serverStarted();
    return GatewayProcess.start(data, database, List.of());
  }

  private void prepare(GatewayProcess server, String policy) throws IOException {
    String tool =
        """
        {"kind": "http", "description": "Appends a row", "risk": "write", "timeout": "PT20S",
         "onUnknownOutcome": "%s",
         "config": {"method": "post", "url": "%s", "idempotencyHeader": "%s",
                    "probe": {"url": "%s/{idempotencyKey}"}}}\
        """
            .formatted(policy, sink.url(), CrashRowSink.KEY_HEADER, sink.url());
    StringBuilder yaml =
        new StringBuilder(
            "document: {dsl: '1.0.3', namespace: bench, name: crash, version: '1.0.0'}\ndo:\n");
    for (int step = 1; step <= plan.steps(); step++) {
      yaml.append(
          """
            - step%d:
                call: tool
                with: {tool: append, arguments: {run: '${ $workflow.id }', step: %d}}
          """
              .formatted(step, step));
    }
    try (BenchHttpConnection client = server.connect()) {
      sendWhenReady(() -> client.put("/v1/tools/append", tool), 200, 201);
      sendWhenReady(
          () -> client.post("/v1/workflows", yaml.toString(), "application/yaml"), 200, 201);
    }
  }

  /**
   * Starts the runs that an earlier server process did not start. A duplicate is recognized by its
   * id.
   */
  private void startRemainingRuns(GatewayProcess server) throws IOException {
    try (BenchHttpConnection client = server.connect()) {
      while (!unstarted.isEmpty()) {
        String run =
            "{\"workflow\": {\"namespace\": \"bench\", \"name\": \"crash\"}, \"id\": \"crash-%d\"}"
                .formatted(unstarted.getLast());
        sendWhenReady(() -> client.post("/v1/runs", run, "application/json"), 201, 409);
        unstarted.removeLast();
      }
    }
  }

  /** Waits until every run has ended and returns the number that completed. */
  private int countCompleted(GatewayProcess server) throws IOException {
    int completed = 0;
    try (BenchHttpConnection client = server.connect()) {
      for (int i = 0; i < plan.runs(); i++) {
        String path = "/v1/runs/crash-" + i;
        String[] status = {""};
        await(
            path + " to end",
            () -> {
              JsonNode run = JSON.readTree(client.get(path).body());
              status[0] = run.path("status").asText();
              return List.of("completed", "faulted", "cancelled").contains(status[0]);
            });
        completed += status[0].equals("completed") ? 1 : 0;
      }
    }
    return completed;
  }

  private interface Condition {
    boolean isMet() throws IOException;
  }

  private static void await(String description, Condition condition) throws IOException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.isMet()) {
      if (System.nanoTime() > deadline) {
        throw new IOException("Timed out after " + TIMEOUT + " waiting for " + description + ".");
      }
      RetryPause.of(POLL_INTERVAL);
    }
  }

  private interface Request {
    BenchHttpConnection.Response send() throws IOException;
  }

  /** Retries while the server is not ready yet. */
  private static void sendWhenReady(Request request, Integer... expectedStatuses)
      throws IOException {
    BenchHttpConnection.Response[] response = {request.send()};
    await(
        "the server to become ready",
        () -> {
          if (response[0].status() == 503) {
            response[0] = request.send();
          }
          return response[0].status() != 503;
        });
    if (!List.of(expectedStatuses).contains(response[0].status())) {
      throw new IOException("Unexpected response: " + response[0]);
    }
  }
}
