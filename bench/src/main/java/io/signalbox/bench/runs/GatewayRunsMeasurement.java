package io.signalbox.bench.runs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.ClosedLoopLoad;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ProgressLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Measures the gateway. Each step is an authorized, journalled call of the built-in tool {@code
 * echo}.
 */
final class GatewayRunsMeasurement {
  private static final int THOUSAND = 1000;
  private static final String RUN =
      """
      {"workflow": {"namespace": "bench", "name": "five"}, "input": {"order": 17, "note": "x"}}\
      """;

  /** Selects the longest interval between two journal checkpoints after a given checkpoint. */
  private static final String GAP =
      "select coalesce(ceil(max(gap)), 0) from (select 1000 * extract(epoch from at - lag(at) over"
          + " (order by number)) as gap from audit_checkpoint where number > ";

  private final Map<Integer, ObjectNode> levels = new LinkedHashMap<>();

  private final BenchPostgres postgres;
  private final boolean profiled;
  private final List<LevelInterval> intervals = new ArrayList<>();

  /**
   * The interval of one concurrency level, its number of runs, and the database and system counters
   * for it.
   */
  private record LevelInterval(
      int callers, Instant from, Instant to, double runs, Map<String, Long> externalCounts) {}

  private GatewayRunsMeasurement(BenchPostgres postgres, boolean profiled) {
    this.postgres = postgres;
    this.profiled = profiled;
  }

  /** Adds the results for each number of callers, and for the first runs after startup. */
  static void measure(
      Path folder,
      BenchPostgres postgres,
      RunsBench.MeasurementPlan plan,
      Optional<Path> record,
      ObjectNode result)
      throws IOException, InterruptedException {
    GatewayRunsMeasurement measurement = new GatewayRunsMeasurement(postgres, record.isPresent());
    BenchPostgres.DatabaseHandle database = postgres.createDatabase("ours");
    List<String> flags = GatewayProcess.flightRecorderFlags(record, MethodCallCounter.SETTINGS);
    try (GatewayProcess server = GatewayProcess.start(folder.resolve("ours"), database, flags)) {
      deploy(server);
      ObjectNode thousands = result.putObject("thousand");
      thousands.set("first", measureThousand(server, "first"));
      ProgressLog.print("signalbox: warming up");
      // A cold server is too slow for the highest number of callers.
      load(server, 32, Duration.ZERO, Duration.ofSeconds(5));
      load(server, plan.highest(), Duration.ZERO, plan.firstWarmUp());
      for (int callers : plan.levels()) {
        measurement.measureLevel(server, database, callers, plan);
      }
      thousands.set("last", measureThousand(server, "last"));
    }
    if (record.isPresent()) {
      measurement.addPerRunCounts(record.get());
    }
    measurement.levels.forEach(
        (callers, figures) -> result.withObject("/ours").set(callers.toString(), figures));
  }

  /** Measures a thousand sequential runs. */
  private static ObjectNode measureThousand(GatewayProcess server, String which)
      throws IOException {
    LatencyRecorder latencies = new LatencyRecorder();
    long startedAt = System.nanoTime();
    try (Caller caller = new Caller(server.connect())) {
      while (latencies.count() < THOUSAND) {
        long from = System.nanoTime();
        caller.call();
        latencies.add(System.nanoTime() - from);
      }
    }
    ConcurrencyLevelResult level =
        ConcurrencyLevelResult.of(
            new ClosedLoopLoad.Measurement(
                1, THOUSAND, (System.nanoTime() - startedAt) / 1e9, latencies));
    ProgressLog.print(
        String.format(
            Locale.ROOT,
            "signalbox, the %s thousand: %.1f ms a run, p50 %.1f ms",
            which,
            1000 / level.runsPerSecond(),
            level.p50Ms()));
    return level.json();
  }

  private void addPerRunCounts(Path recording) throws IOException {
    for (LevelInterval it : intervals) {
      ObjectNode each = Objects.requireNonNull(levels.get(it.callers())).putObject("perRun");
      Stream.of(RunCostProfiler.ofServer(recording, it.from(), it.to()), it.externalCounts())
          .flatMap(all -> new TreeMap<>(all).entrySet().stream())
          .filter(count -> count.getValue() / it.runs() >= 0.005)
          .forEach(count -> each.put(count.getKey(), hundredth(count.getValue() / it.runs())));
    }
  }

  private void measureLevel(
      GatewayProcess server,
      BenchPostgres.DatabaseHandle database,
      int callers,
      RunsBench.MeasurementPlan plan)
      throws IOException, InterruptedException {
    long[] before = journalTotals(database);
    Map<String, Long> earlier = profiled ? RunCostProfiler.ofDatabase(database) : Map.of();
    LinuxPerfCounters perf =
        profiled ? LinuxPerfCounters.start(server.pid()) : LinuxPerfCounters.NONE;
    Instant from = Instant.now();
    Duration serverBefore = server.cpuTime();
    Duration databaseBefore = postgres.cpuTime();
    long checkpoint =
        database.queryLongs("select coalesce(max(number), 0) from audit_checkpoint")[0];
    long startedAt = System.nanoTime();
    ClosedLoopLoad.Measurement figures = load(server, callers, plan.warmUp(), plan.measure());
    Duration serverCpu = server.cpuTime().minus(serverBefore);
    Duration databaseCpu = postgres.cpuTime().minus(databaseBefore);
    long[] after = journalTotals(database);
    long gap = database.queryLongs(GAP + checkpoint + ") made")[0];
    double runs = Math.max(1, after[2] - before[2]);
    if (profiled) {
      Map<String, Long> more = RunCostProfiler.ofDatabase(database);
      more.replaceAll((name, now) -> now - earlier.getOrDefault(name, 0L));
      more.putAll(perf.counts());
      intervals.add(new LevelInterval(callers, from, Instant.now(), runs, more));
    }
    ConcurrencyLevelResult level = ConcurrencyLevelResult.of(figures);
    ProgressLog.print(
        String.format(
            "signalbox, %d at a time: %.0f runs/s, p50 %.1f ms, p99 %.1f ms; a run took %.2f ms of"
                + " processor time here, %.2f ms in the database; checkpoints at most %d ms apart"
                + " (%.0f s)",
            callers,
            level.runsPerSecond(),
            level.p50Ms(),
            level.p99Ms(),
            serverCpu.toNanos() / 1e6 / runs,
            databaseCpu.toNanos() / 1e6 / runs,
            gap,
            (System.nanoTime() - startedAt) / 1e9));
    levels.put(
        callers,
        level
            .json()
            .put("serverCpuMsPerRun", hundredth(serverCpu.toNanos() / 1e6 / runs))
            .put("databaseCpuMsPerRun", hundredth(databaseCpu.toNanos() / 1e6 / runs))
            .put("checkpointGapMs", gap)
            .put("rowsPerRun", ConcurrencyLevelResult.tenth((after[0] - before[0]) / runs))
            .put("bytesPerRun", Math.round((after[1] - before[1]) / runs)));
  }

  private static ClosedLoopLoad.Measurement load(
      GatewayProcess server, int callers, Duration warmUp, Duration measure)
      throws IOException, InterruptedException {
    return ClosedLoopLoad.run(callers, warmUp, measure, _ -> new Caller(server.connect()));
  }

  private record Caller(BenchHttpConnection connection) implements ClosedLoopLoad.Caller {
    @Override
    public void call() throws IOException {
      BenchHttpConnection.Response response =
          connection.post("/v1/runs?wait=PT60S", RUN, "application/json");
      if (response.status() != 201 || !response.body().contains("\"status\":\"completed\"")) {
        throw new IOException("A run request received an unexpected response: " + response);
      }
    }

    @Override
    public void close() throws IOException {
      connection.close();
    }
  }

  private static double hundredth(double value) {
    return Math.round(value * 100) / 100.0;
  }

  /** Rows, bytes of their payload, and runs in the journal. */
  private static long[] journalTotals(BenchPostgres.DatabaseHandle database) throws IOException {
    return database.queryLongs(
        "select count(*), coalesce(sum(length(event_payload)), 0), count(distinct persistence_id)"
            + " from event_journal where persistence_id like 'run|%'");
  }

  private static void deploy(GatewayProcess server) throws IOException {
    StringBuilder yaml =
        new StringBuilder(
            "document: {dsl: '1.0.3', namespace: bench, name: five, version: '1.0.0'}\ndo:\n");
    for (int step = 1; step <= RunsBench.STEPS; step++) {
      yaml.append("  - step")
          .append(step)
          .append(
              ": {call: tool, with: {tool: echo, arguments: {order: '${ .order }', note: '${ .note"
                  + " }'}}}\n");
    }
    try (BenchHttpConnection connection = server.connect()) {
      connection.deploy(yaml.toString());
    }
  }
}
