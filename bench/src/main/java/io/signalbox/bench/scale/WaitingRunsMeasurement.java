package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.HeapProbe;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Starts many runs that wait for a day and then a thousand that wait for less than a minute. It
 * measures the cost of the former and how punctually the latter wake up.
 */
final class WaitingRunsMeasurement {
  private static final int CALLERS = 32;
  private static final int SHORT_WAIT_RUNS = 1000;
  private static final int SHORT_SECONDS = 45;
  private static final double MEBIBYTE = 1 << 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final BenchPostgres.DatabaseHandle database;
  private final Path data;

  WaitingRunsMeasurement(BenchPostgres.DatabaseHandle database, Path data) {
    this.database = database;
    this.data = data;
  }

  ObjectNode measure(int runCount) throws IOException, InterruptedException {
    ObjectNode result = JsonNodeFactory.instance.objectNode().put("waiting", runCount);
    Files.createDirectories(data);
    // All runs are passivated quickly, so they are woken from the table of due timers.
    Path settings =
        Files.writeString(
            data.resolve("settings.conf"),
            "signalbox.runtime.runs { idle-timeout = 5 s, keep-awake = 5 s }\n");
    String[] arguments = {"--config", settings.toString()};
    try (GatewayProcess server = GatewayProcess.start(data, database, List.of(), arguments)) {
      deploy(server);
      start(server, "warm", 0, 2000, "far");
      HeapProbe heap = new HeapProbe(server.pid());
      heap.awaitNoInstances("io.signalbox.runtime.run.entity.RunEntity");
      double heapBefore = heap.liveBytes();
      long diskBefore = disk();
      long startedAt = System.nanoTime();
      for (int next = 0; next < runCount; next += 50_000) {
        start(server, "far", next, Math.min(runCount, next + 50_000), "far");
        ProgressLog.print(Math.min(runCount, next + 50_000) + " of " + runCount + " runs wait");
      }
      result.put(
          "startedPerSecond", Math.round(runCount / ((System.nanoTime() - startedAt) / 1e9)));
      heap.awaitNoInstances("io.signalbox.runtime.run.entity.RunEntity");
      result.put("heapGrowthMiB", Math.round((heap.liveBytes() - heapBefore) / MEBIBYTE));
      result.put("diskBytesPerRun", (disk() - diskBefore) / runCount);
    }
    long startedAt = System.nanoTime();
    try (GatewayProcess server = GatewayProcess.start(data, database, List.of(), arguments)) {
      result.put("startMs", Math.round((System.nanoTime() - startedAt) / 1e6));
      start(server, "soon", 0, SHORT_WAIT_RUNS, "soon");
      await();
      long[] late =
          database.queryLongs(
              """
              select percentile_disc(0.5) within group (order by late),
                     percentile_disc(0.99) within group (order by late), max(late)
              from (select max(write_timestamp) - min(write_timestamp) - %d as late
                    from event_journal where persistence_id like 'run|default|soon-%%'
                    group by persistence_id) woken\
              """
                  .formatted(SHORT_SECONDS * 1000));
      result.put("lateP50Ms", late[0]).put("lateP99Ms", late[1]).put("lateMaxMs", late[2]);
    }
    return result;
  }

  private long disk() throws IOException {
    return database.queryLongs("select pg_database_size(current_database())")[0];
  }

  private void await() throws IOException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    String ended =
        "select count(*) from (select persistence_id from event_journal"
            + " where persistence_id like 'run|default|soon-%'"
            + " group by persistence_id having count(*) > 1) woken";
    while (database.queryLongs(ended)[0] < SHORT_WAIT_RUNS) {
      if (System.nanoTime() > end) {
        throw new IOException("not all runs woke up");
      }
      RetryPause.of(Duration.ofSeconds(1));
    }
  }

  private static void deploy(GatewayProcess server) throws IOException {
    try (BenchHttpConnection connection = server.connect()) {
      for (String[] it :
          new String[][] {{"far", "{hours: 24}"}, {"soon", "{seconds: " + SHORT_SECONDS + "}"}}) {
        connection.deploy(
            "document: {dsl: '1.0.3', namespace: bench, name: %s, version: '1.0.0'}\ndo: [{rest: {wait: %s}}]"
                .formatted((Object[]) it));
      }
    }
  }

  private static void start(GatewayProcess server, String name, int from, int to, String workflow)
      throws IOException, InterruptedException {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> callers = new ArrayList<>();
      for (int caller = 0; caller < CALLERS; caller++) {
        int first = from + caller;
        callers.add(
            threads.submit(
                () -> {
                  start(server, name, first, to, workflow, CALLERS);
                  return true;
                }));
      }
      for (Future<?> caller : callers) {
        caller.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("A run could not be started: " + e.getCause(), e.getCause());
    }
  }

  private static void start(
      GatewayProcess server, String name, int from, int to, String workflow, int step)
      throws IOException {
    try (BenchHttpConnection connection = server.connect()) {
      for (int i = from; i < to; i += step) {
        String run =
            "{\"id\": \"%s-%d\", \"workflow\": {\"namespace\": \"bench\", \"name\": \"%s\"}}"
                .formatted(name, i, workflow);
        BenchHttpConnection.Response response =
            connection.post("/v1/runs", run, "application/json");
        while (response.status() == 503) {
          RetryPause.of(Duration.ofSeconds(1));
          response = connection.post("/v1/runs", run, "application/json");
        }
        if (response.status() != 201 && response.status() != 409) {
          throw new IOException("A run request received an unexpected response: " + response);
        }
      }
    }
  }
}
