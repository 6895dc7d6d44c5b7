package io.signalbox.bench.runs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.Latencies;
import io.signalbox.bench.kit.Load;
import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.kit.Server;
import io.signalbox.bench.kit.Wire;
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
final class Ours {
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

  private final Postgres postgres;
  private final boolean counted;
  private final List<Stretch> stretches = new ArrayList<>();

  /**
   * The interval of one concurrency level, its number of runs, and the database and system counters
   * for it.
   */
  private record Stretch(
      int callers, Instant from, Instant to, double runs, Map<String, Long> outside) {}

  private Ours(Postgres postgres, boolean counted) {
    this.postgres = postgres;
    this.counted = counted;
  }

  /** Adds the results for each number of callers, and for the first runs after startup. */
  static void measure(
      Path folder, Postgres postgres, RunsBench.Plan plan, Optional<Path> record, ObjectNode result)
      throws IOException, InterruptedException {
    Ours ours = new Ours(postgres, record.isPresent());
    Postgres.Base base = postgres.fresh("ours");
    List<String> flags = Server.recording(record, Calls.SETTINGS);
    try (Server server = Server.start(folder.resolve("ours"), base, flags)) {
      deploy(server);
      ObjectNode thousands = result.putObject("thousand");
      thousands.set("first", thousand(server, "first"));
      Progress.say("signalbox: warming up");
      load(
          server,
          32,
          Duration.ZERO,
          Duration.ofSeconds(5)); // A cold server is too slow for the highest number of callers.
      load(server, plan.highest(), Duration.ZERO, plan.oneLevel());
      for (int callers : plan.levels()) {
        ours.level(server, base, callers, plan);
      }
      thousands.set("last", thousand(server, "last"));
    }
    if (record.isPresent()) {
      ours.count(record.get());
    }
    ours.levels.forEach(
        (callers, figures) -> result.withObject("/ours").set(callers.toString(), figures));
  }

  /** Measures a thousand sequential runs. */
  private static ObjectNode thousand(Server server, String which) throws IOException {
    Latencies taken = new Latencies();
    long begun = System.nanoTime();
    try (Caller caller = new Caller(server.connect())) {
      while (taken.count() < THOUSAND) {
        long from = System.nanoTime();
        caller.call();
        taken.add(System.nanoTime() - from);
      }
    }
    Level level = Level.of(new Load.Figures(1, THOUSAND, (System.nanoTime() - begun) / 1e9, taken));
    Progress.say(
        String.format(
            Locale.ROOT,
            "signalbox, the %s thousand: %.1f ms a run, p50 %.1f ms",
            which,
            1000 / level.runsPerSecond(),
            level.p50Ms()));
    return level.json();
  }

  private void count(Path recording) throws IOException {
    for (Stretch it : stretches) {
      ObjectNode each = Objects.requireNonNull(levels.get(it.callers())).putObject("perRun");
      Stream.of(Counts.ofServer(recording, it.from(), it.to()), it.outside())
          .flatMap(all -> new TreeMap<>(all).entrySet().stream())
          .filter(count -> count.getValue() / it.runs() >= 0.005)
          .forEach(count -> each.put(count.getKey(), hundredth(count.getValue() / it.runs())));
    }
  }

  private void level(Server server, Postgres.Base base, int callers, RunsBench.Plan plan)
      throws IOException, InterruptedException {
    long[] before = journal(base);
    Map<String, Long> earlier = counted ? Counts.ofDatabase(base) : Map.of();
    Perf perf = counted ? Perf.watch(server.pid()) : Perf.NONE;
    Instant from = Instant.now();
    Duration serverBefore = server.processorTime();
    Duration databaseBefore = postgres.processorTime();
    long checkpoint = base.numbers("select coalesce(max(number), 0) from audit_checkpoint")[0];
    long begun = System.nanoTime();
    Load.Figures figures = load(server, callers, plan.warmUp(), plan.measure());
    Duration serverTook = server.processorTime().minus(serverBefore);
    Duration databaseTook = postgres.processorTime().minus(databaseBefore);
    long[] after = journal(base);
    long gap = base.numbers(GAP + checkpoint + ") made")[0];
    double runs = Math.max(1, after[2] - before[2]);
    if (counted) {
      Map<String, Long> more = Counts.ofDatabase(base);
      more.replaceAll((name, now) -> now - earlier.getOrDefault(name, 0L));
      more.putAll(perf.counts());
      stretches.add(new Stretch(callers, from, Instant.now(), runs, more));
    }
    Level level = Level.of(figures);
    Progress.say(
        String.format(
            "signalbox, %d at a time: %.0f runs/s, p50 %.1f ms, p99 %.1f ms; a run took %.2f ms of"
                + " processor time here, %.2f ms in the database; checkpoints at most %d ms apart"
                + " (%.0f s)",
            callers,
            level.runsPerSecond(),
            level.p50Ms(),
            level.p99Ms(),
            serverTook.toNanos() / 1e6 / runs,
            databaseTook.toNanos() / 1e6 / runs,
            gap,
            (System.nanoTime() - begun) / 1e9));
    levels.put(
        callers,
        level
            .json()
            .put("serverCpuMsPerRun", hundredth(serverTook.toNanos() / 1e6 / runs))
            .put("databaseCpuMsPerRun", hundredth(databaseTook.toNanos() / 1e6 / runs))
            .put("checkpointGapMs", gap)
            .put("rowsPerRun", Level.tenth((after[0] - before[0]) / runs))
            .put("bytesPerRun", Math.round((after[1] - before[1]) / runs)));
  }

  private static Load.Figures load(Server server, int callers, Duration warmUp, Duration measure)
      throws IOException, InterruptedException {
    return Load.run(callers, warmUp, measure, _ -> new Caller(server.connect()));
  }

  private record Caller(Wire wire) implements Load.Caller {
    @Override
    public void call() throws IOException {
      Wire.Answer answer = wire.post("/v1/runs?wait=PT60S", RUN, "application/json");
      if (answer.status() != 201 || !answer.body().contains("\"status\":\"completed\"")) {
        throw new IOException("a run was answered " + answer);
      }
    }

    @Override
    public void close() throws IOException {
      wire.close();
    }
  }

  private static double hundredth(double value) {
    return Math.round(value * 100) / 100.0;
  }

  /** Rows, bytes of their payload, and runs in the journal. */
  private static long[] journal(Postgres.Base base) throws IOException {
    return base.numbers(
        "select count(*), coalesce(sum(length(event_payload)), 0), count(distinct persistence_id)"
            + " from event_journal where persistence_id like 'run|%'");
  }

  private static void deploy(Server server) throws IOException {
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
    try (Wire wire = server.connect()) {
      wire.deploy(yaml.toString());
    }
  }
}
