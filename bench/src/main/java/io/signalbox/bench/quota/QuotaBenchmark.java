package io.signalbox.bench.quota;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.ClosedLoopLoad;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ScratchDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Measures how many decisions per second one tenant's quota entity makes, and how many journal rows
 * it writes. A reservation and its settlement are one decision each. The load is concurrent runs of
 * twenty parallel calls. The runs execute on the same machine, so the entity alone could do more.
 */
public final class QuotaBenchmark implements Benchmark {
  private static final int CALLS = 20;
  private static final String START_REQUEST =
      """
      {"workflow": {"namespace": "bench", "name": "counted"}}\
      """;

  @Override
  public Set<String> options() {
    return Set.of("callers", "seconds");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    int callers = options.number("callers", 24);
    int seconds = options.number("seconds", options.quick() ? 10 : 30);
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"))) {
      BenchPostgres.DatabaseHandle database = postgres.createDatabase("quota");
      try (GatewayProcess server =
          GatewayProcess.start(scratch.folder().resolve("ours"), database, List.of())) {
        deploy(server);
        load(server, 16, Duration.ofSeconds(5));
        CompilerWarmUp.run(
            "signalbox",
            List.of(server.pid()),
            Duration.ofSeconds(options.quick() ? 5 : 120),
            () -> load(server, callers, CompilerWarmUp.WINDOW));
        long[] before = journalCounts(database);
        long startNanos = System.nanoTime();
        ClosedLoopLoad.Measurement measurement = load(server, callers, Duration.ofSeconds(seconds));
        double elapsedSeconds = (System.nanoTime() - startNanos) / 1e9;
        long[] after = journalCounts(database);
        double decisions = after[1] - before[1];
        ObjectNode result = JsonNodeFactory.instance.objectNode();
        result.put("callers", callers);
        result.put("decisionsPerSecond", Math.round(decisions / elapsedSeconds));
        result.put("journalRowsPerSecond", Math.round((after[0] - before[0]) / elapsedSeconds));
        result.put("decisionsPerRow", Math.round(decisions / (after[0] - before[0]) * 10) / 10.0);
        result.put("runsPerSecond", Math.round(measurement.perSecond() * 10) / 10.0);
        if (options.json()) {
          System.out.println(result);
        } else {
          result
              .properties()
              .forEach(it -> System.out.printf("%-22s %s%n", it.getKey(), it.getValue()));
        }
      }
    }
    return 0;
  }

  /**
   * Returns the number of rows in the quota entity's journal and the number of decisions in them.
   */
  private static long[] journalCounts(BenchPostgres.DatabaseHandle database) throws IOException {
    return database.queryLongs(
        "select count(*), coalesce(sum((select count(*) from regexp_matches("
            + "convert_from(event_payload, 'UTF8'),"
            + " '\"fact\":\"(reserved|settled|returned|kept)\"', 'g'))), 0)"
            + " from event_journal where persistence_id like 'quota|%'");
  }

  private static ClosedLoopLoad.Measurement load(
      GatewayProcess server, int callers, Duration measure)
      throws IOException, InterruptedException {
    return ClosedLoopLoad.run(callers, Duration.ZERO, measure, _ -> new Caller(server.connect()));
  }

  private record Caller(BenchHttpConnection connection) implements ClosedLoopLoad.Caller {
    @Override
    public void call() throws IOException {
      BenchHttpConnection.Response response =
          connection.post("/v1/runs?wait=PT60S", START_REQUEST, "application/json");
      if (response.status() != 201 || !response.body().contains("\"status\":\"completed\"")) {
        throw new IOException("A run request received an unexpected response: " + response);
      }
    }

    @Override
    public void close() throws IOException {
      connection.close();
    }
  }

  private static void deploy(GatewayProcess server) throws IOException {
    StringBuilder yaml =
        new StringBuilder(
            "document: {dsl: '1.0.3', namespace: bench, name: counted, version: '1.0.0'}\n"
                + "do:\n  - all:\n      fork:\n        branches:\n");
    for (int call = 1; call <= CALLS; call++) {
      yaml.append("          - call")
          .append(call)
          .append(": {call: tool, with: {tool: echo, arguments: {n: 1}}}\n");
    }
    try (BenchHttpConnection connection = server.connect()) {
      check(
          connection.put(
              "/v1/budgets/hot",
              """
              {"scope": "tool:echo", "limits": {"calls": 1000000000}, "concurrency": 100000}\
              """));
      check(connection.post("/v1/workflows", yaml.toString(), "application/yaml"));
    }
  }

  private static void check(BenchHttpConnection.Response response) throws IOException {
    if (response.status() >= 300) {
      throw new IOException("The server refused the request: " + response);
    }
  }
}
