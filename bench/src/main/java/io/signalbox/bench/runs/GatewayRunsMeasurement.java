package io.signalbox.bench.runs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.ClosedLoopLoad;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.RetryingClusterClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Measures the gateway. Each step is an authorized, journalled call of the built-in tool {@code
 * echo}. The callers use a restricted key of a team that has a budget.
 */
final class GatewayRunsMeasurement implements MeasuredEngine {
  private static final int THOUSAND = 1000;
  private static final String RUN =
      """
      {"workflow": {"namespace": "bench", "name": "five"}, "input": {"order": 17, "note": "x"}}\
      """;

  /** Selects the longest interval between two journal checkpoints after a given checkpoint. */
  private static final String GAP =
      "select coalesce(ceil(max(gap)), 0) from (select 1000 * extract(epoch from at - lag(at) over"
          + " (order by number)) as gap from audit_checkpoint where number > ";

  private final GatewayProcess server;
  private final String keyHeader;
  private final BenchPostgres postgres;
  private final BenchPostgres.DatabaseHandle database;
  private final boolean profiled;
  private final List<LevelInterval> intervals = new ArrayList<>();
  private final LongAdder completedRuns = new LongAdder();
  private Duration serverCpu = Duration.ZERO;
  private Duration databaseCpu = Duration.ZERO;
  private long budgetedRuns;
  private long checkpointGapMs;

  /** All rounds of one concurrency level. */
  interface LevelRounds {
    void run() throws IOException, InterruptedException;
  }

  /**
   * The interval of one concurrency level, its number of runs, and the database and system counters
   * for it.
   */
  private record LevelInterval(
      ObjectNode figures,
      Instant from,
      Instant to,
      double runs,
      Map<String, Long> externalCounts) {}

  private GatewayRunsMeasurement(
      GatewayProcess server,
      BenchPostgres postgres,
      BenchPostgres.DatabaseHandle database,
      boolean profiled)
      throws IOException {
    this.server = server;
    admin(server)
        .put("/v1/teams/bench", Map.of("tools", List.of("echo"), "budget", "100000/month"));
    this.keyHeader = createKey(server, "service:bench");
    this.postgres = postgres;
    this.database = database;
    this.profiled = profiled;
  }

  static GatewayRunsMeasurement start(Path folder, BenchPostgres postgres, Optional<Path> recording)
      throws IOException {
    BenchPostgres.DatabaseHandle database = postgres.createDatabase("ours");
    List<String> flags = GatewayProcess.flightRecorderFlags(recording, MethodCallCounter.SETTINGS);
    GatewayProcess server = GatewayProcess.start(folder, database, flags);
    deploy(server);
    return new GatewayRunsMeasurement(server, postgres, database, recording.isPresent());
  }

  /** Returns the header that presents a new key, which may only run workflows that call echo. */
  private static String createKey(GatewayProcess server, String principal) throws IOException {
    List<String> scopes = List.of("run:start", "run:read", "tool:echo:call");
    Map<String, Object> key =
        Map.of("principal", principal, "roles", List.of("member"), "scopes", scopes);
    return "Authorization: Bearer "
        + admin(server).post("/v1/keys", key).path("secret").asText()
        + "\r\n";
  }

  private static RetryingClusterClient admin(GatewayProcess server) {
    return new RetryingClusterClient(() -> List.of(server));
  }

  /** Returns the same gateway with a key that is under no budget, because the peers have none. */
  MeasuredEngine withoutBudget() throws IOException {
    String header = createKey(server, "service:unbudgeted");
    return (callers, ramp, duration) ->
        ConcurrencyLevelResult.of(
            ClosedLoopLoad.run(callers, ramp, duration, _ -> openCaller(header)));
  }

  /** Measures a thousand sequential runs. */
  ConcurrencyLevelResult measureThousand() throws IOException {
    LatencyRecorder latencies = new LatencyRecorder();
    long startedAt = System.nanoTime();
    try (Caller caller = openCaller(keyHeader)) {
      while (latencies.count() < THOUSAND) {
        long from = System.nanoTime();
        caller.call();
        latencies.add(System.nanoTime() - from);
      }
    }
    double seconds = (System.nanoTime() - startedAt) / 1e9;
    ProgressLog.print(String.format(Locale.ROOT, "ours: a thousand runs took %.1f s", seconds));
    return ConcurrencyLevelResult.of(
        new ClosedLoopLoad.Measurement(1, THOUSAND, THOUSAND / seconds, latencies));
  }

  @Override
  public OptionalLong jvm() {
    return OptionalLong.of(server.pid());
  }

  @Override
  public ConcurrencyLevelResult measure(int callers, Duration ramp, Duration duration)
      throws IOException, InterruptedException {
    long checkpoint =
        database.queryLongs("select coalesce(max(number), 0) from audit_checkpoint")[0];
    completedRuns.reset();
    Duration serverBefore = server.cpuTime();
    Duration databaseBefore = postgres.cpuTime();
    ClosedLoopLoad.Measurement figures =
        ClosedLoopLoad.run(callers, ramp, duration, _ -> openCaller(keyHeader));
    serverCpu = serverCpu.plus(server.cpuTime().minus(serverBefore));
    databaseCpu = databaseCpu.plus(postgres.cpuTime().minus(databaseBefore));
    budgetedRuns += completedRuns.sum();
    checkpointGapMs =
        Math.max(checkpointGapMs, database.queryLongs(GAP + checkpoint + ") made")[0]);
    return ConcurrencyLevelResult.of(figures);
  }

  /** Runs the rounds of a level, and adds what one of the gateway's runs cost to the figures. */
  void countCosts(int callers, ObjectNode figures, LevelRounds rounds)
      throws IOException, InterruptedException {
    long[] before = journalTotals(database);
    Map<String, Long> earlier = profiled ? RunCostProfiler.ofDatabase(database) : Map.of();
    LinuxPerfCounters perf =
        profiled ? LinuxPerfCounters.start(server.pid()) : LinuxPerfCounters.NONE;
    Instant from = Instant.now();
    serverCpu = Duration.ZERO;
    databaseCpu = Duration.ZERO;
    budgetedRuns = 0;
    checkpointGapMs = 0;
    rounds.run();
    long[] after = journalTotals(database);
    double runs = Math.max(1, after[2] - before[2]);
    if (profiled) {
      Map<String, Long> more = RunCostProfiler.ofDatabase(database);
      more.replaceAll((name, now) -> now - earlier.getOrDefault(name, 0L));
      more.putAll(perf.counts());
      intervals.add(new LevelInterval(figures, from, Instant.now(), runs, more));
    }
    double serverMs = hundredth(serverCpu.toNanos() / 1e6 / Math.max(1, budgetedRuns));
    double databaseMs = hundredth(databaseCpu.toNanos() / 1e6 / Math.max(1, budgetedRuns));
    ProgressLog.print(
        "%d at a time, ours: a run took %s ms of CPU time, and %s ms in the database"
            .formatted(callers, serverMs, databaseMs));
    figures
        .put("serverCpuMsPerRun", serverMs)
        .put("databaseCpuMsPerRun", databaseMs)
        .put("checkpointGapMs", checkpointGapMs)
        .put("rowsPerRun", ConcurrencyLevelResult.tenth((after[0] - before[0]) / runs))
        .put("bytesPerRun", Math.round((after[1] - before[1]) / runs));
  }

  /** Adds the counts per run to each level's figures. The gateway must have stopped. */
  void addProfile(Path recording) throws IOException {
    for (LevelInterval it : intervals) {
      ObjectNode each = it.figures().putObject("perRun");
      Stream.of(RunCostProfiler.ofServer(recording, it.from(), it.to()), it.externalCounts())
          .flatMap(all -> new TreeMap<>(all).entrySet().stream())
          .filter(count -> count.getValue() / it.runs() >= 0.005)
          .forEach(count -> each.put(count.getKey(), hundredth(count.getValue() / it.runs())));
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }

  private Caller openCaller(String header) throws IOException {
    return new Caller(BenchHttpConnection.open(server.address(), header), completedRuns);
  }

  private record Caller(BenchHttpConnection connection, LongAdder completed)
      implements ClosedLoopLoad.Caller {
    @Override
    public void call() throws IOException {
      BenchHttpConnection.Response response =
          connection.post("/v1/runs?wait=PT60S", RUN, "application/json");
      if (response.status() != 201 || !response.body().contains("\"status\":\"completed\"")) {
        throw new IOException("A run request received an unexpected response: " + response);
      }
      completed.increment();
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
