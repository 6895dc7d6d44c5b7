package io.signalbox.bench.steps;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures the time, rows and bytes per step for runs of 10 to 100,000 steps, beyond the cost of an
 * empty run, with a flow directive and with {@code for}. It then kills the server during the
 * longest run and measures the time until that run responds again.
 */
public final class StepsBenchmark implements Benchmark {
  /** The minimum number of steps measured at each level. */
  private static final int MIN_STEPS_PER_LEVEL = 10_000;

  private static final Duration MAX_WARM_UP = Duration.ofMinutes(1);
  private static final int EMPTY_RUNS = 300;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final String DONE = "\"status\":\"completed\"";

  @Override
  public Set<String> options() {
    return Set.of("levels", "loops");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    List<Integer> levels =
        Arrays.stream(
                options
                    .text("levels")
                    .orElse(options.quick() ? "10,100,1000,10000" : "10,100,1000,10000,100000")
                    .split(","))
            .map(Integer::valueOf)
            .toList();
    Set<String> loops = Set.of(options.text("loops").orElse("goto,for").split(","));
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"))) {
      for (LoopStyle loop : LoopStyle.all()) {
        if (loops.contains(loop.text())) {
          BenchPostgres.DatabaseHandle database = postgres.createDatabase("steps_" + loop.text());
          result.set(loop.text(), measure(scratch.folder(), database, loop, levels));
        }
      }
    }
    if (options.json()) {
      System.out.println(result);
    } else {
      System.out.print(StepsReportTable.format(result));
    }
    return 0;
  }

  private static ObjectNode measure(
      Path folder, BenchPostgres.DatabaseHandle database, LoopStyle loop, List<Integer> levels)
      throws IOException, InterruptedException {
    Path data = folder.resolve(loop.text());
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    GatewayProcess server = GatewayProcess.start(data, database, List.of());
    try (BenchHttpConnection connection = server.connect()) {
      loop.deploy(connection);
      AtomicInteger warmUpRuns = new AtomicInteger();
      CompilerWarmUp.LoadPass pass =
          () -> {
            // Warm up both starting runs and executing steps.
            int i = warmUpRuns.getAndIncrement();
            run(connection, database, loop, "warm-" + i, i % 3 == 0 ? 100 : 10);
          };
      CompilerWarmUp.run(loop.text(), List.of(server.pid()), MAX_WARM_UP, pass);
      ObjectNode steps = result.putObject("steps");
      for (int level : levels) {
        int count = Math.max(1, MIN_STEPS_PER_LEVEL / level);
        StepCost empty = averageRunCost(connection, database, loop, 0, EMPTY_RUNS);
        StepCost cost =
            averageRunCost(connection, database, loop, level, count).minus(empty).dividedBy(level);
        steps.set(Integer.toString(level), cost.toJson());
        ProgressLog.print(loop.text() + ", " + level + " steps: " + cost.toJson());
      }
      String longest = "long-" + loop.text();
      startRun(connection, loop, longest, levels.getLast());
      awaitRows(database, longest, levels.getLast() * 9L / 10);
    }
    server.kill();
    result.setAll(measureRecovery(data, database, "long-" + loop.text()));
    return result;
  }

  /** Returns the average cost of a run with the given number of steps. */
  private static StepCost averageRunCost(
      BenchHttpConnection connection,
      BenchPostgres.DatabaseHandle database,
      LoopStyle loop,
      int steps,
      int count)
      throws IOException {
    StepCost before = StepCost.stored(database);
    long startNanos = System.nanoTime();
    for (int i = 0; i < count; i++) {
      run(connection, database, loop, "run-" + steps + "-" + startNanos + "-" + i, steps);
    }
    double millis = (System.nanoTime() - startNanos) / 1e6;
    return StepCost.stored(database).minus(before).withMillis(millis).dividedBy(count);
  }

  private static void run(
      BenchHttpConnection connection,
      BenchPostgres.DatabaseHandle database,
      LoopStyle loop,
      String id,
      int steps)
      throws IOException {
    if (startRun(connection, loop, id, steps).contains(DONE)) {
      return;
    }
    // Poll the view for a long run, because that does not slow the run down.
    String sql = "select count(*) from run_view where status = 'completed' and id = '" + id + "'";
    while (database.queryLongs(sql)[0] == 0) {
      pause();
    }
  }

  /** Starts a run and, if it is short, waits for it to end. */
  private static String startRun(
      BenchHttpConnection connection, LoopStyle loop, String id, int steps) throws IOException {
    String wait = steps <= 1000 ? "?wait=PT60S" : "";
    BenchHttpConnection.Response response =
        connection.post("/v1/runs" + wait, loop.startRequest(id, steps), "application/json");
    if (response.status() != 201) {
      throw new IOException(
          "Starting run " + id + " returned an unexpected response: " + abbreviate(response));
    }
    return response.body();
  }

  private static String abbreviate(BenchHttpConnection.Response response) {
    String body = response.body();
    return response.status() + " " + body.substring(0, Math.min(300, body.length()));
  }

  private static void pause() throws IOException {
    try {
      Thread.sleep(POLL_INTERVAL);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private static void awaitRows(BenchPostgres.DatabaseHandle database, String run, long rows)
      throws IOException {
    String sql =
        "select coalesce(max(sequence_number), 0) from event_journal where persistence_id ="
            + " 'run|default|"
            + run
            + "'";
    while (database.queryLongs(sql)[0] < rows) {
      pause();
    }
  }

  private static ObjectNode measureRecovery(
      Path data, BenchPostgres.DatabaseHandle database, String run)
      throws IOException, InterruptedException {
    long started = System.nanoTime();
    try (GatewayProcess server = GatewayProcess.start(data, database, List.of());
        BenchHttpConnection connection = server.connect()) {
      long up = System.nanoTime();
      // A cold server's first response is slow and must not count as recovery time.
      connection.get("/v1/runs/warm-0");
      long ready = System.nanoTime();
      BenchHttpConnection.Response response = connection.get("/v1/runs/" + run);
      long answered = System.nanoTime();
      if (response.status() != 200) {
        throw new IOException(
            "Reading the recovered run returned an unexpected response: " + abbreviate(response));
      }
      while (!connection.get("/v1/runs/" + run).body().contains(DONE)) {
        pause();
      }
      return JsonNodeFactory.instance
          .objectNode()
          .put("serverStartMs", StepCost.round((up - started) / 1e6))
          .put("firstAnswerMs", StepCost.round((ready - up) / 1e6))
          .put("recoveryMs", StepCost.round((answered - ready) / 1e6));
    }
  }
}
