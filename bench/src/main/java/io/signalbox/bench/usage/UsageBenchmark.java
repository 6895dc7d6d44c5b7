package io.signalbox.bench.usage;

import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.bench.traffic.BudgetedModelAccess;
import io.signalbox.bench.traffic.StandInModelServer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * Measures how fast the call log and the usage report answer when the log has a million calls, for
 * an administrator and for the developers and leads of 40 teams.
 */
public final class UsageBenchmark implements Benchmark {
  private static final int WARM_UP_REQUESTS = 5;
  private static final int REQUESTS = 40;
  private static final int BUSY_DEVELOPER = 1;
  private static final int QUIET_LEAD = (BenchCompany.TEAMS - 1) * BenchCompany.TEAM_SIZE;

  @Override
  public Set<String> options() {
    return Set.of("calls");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    int calls = options.number("calls", options.quick() ? 100_000 : 1_000_000);
    BenchmarkResults results = new BenchmarkResults();
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"))) {
      BenchPostgres.DatabaseHandle database = postgres.createDatabase("calls");
      try (StandInModelServer model = StandInModelServer.start();
          GatewayProcess server =
              GatewayProcess.start(
                  scratch.folder().resolve("ours"),
                  database,
                  BudgetedModelAccess.systemProperties(model.address()))) {
        ProgressLog.print("writing " + calls + " calls");
        CallHistory.write(database, calls);
        ProgressLog.print("creating teams and keys");
        BenchCompany company = new BenchCompany(server, database);
        company.makeCalls(BUSY_DEVELOPER);
        measure(company, "developer", BUSY_DEVELOPER, "/v1/me/keys", results);
        measure(company, "lead", 0, "/v1/keys", results);
        measure(company, "developer of a quiet team", QUIET_LEAD + 1, "/v1/me/keys", results);
        measure(company, "lead of a quiet team", QUIET_LEAD, "/v1/keys", results);
        for (String path : paths()) {
          ProgressLog.print(path);
          results.put(
              "ms at p95: " + path.replaceAll("to=.*", "to=(20 days ago)"),
              p95Millis(server.connect(), path));
        }
      }
    }
    results.print(options);
    return 0;
  }

  private static void measure(
      BenchCompany company, String role, int person, String keys, BenchmarkResults results)
      throws IOException {
    for (String path :
        List.of(
            "/v1/model-calls",
            "/v1/threads",
            "/v1/usage?by=day,model",
            "/v1/usage?by=person",
            "/v1/budgets",
            keys,
            "/v1/runs")) {
      double millis = p95Millis(company.connectAs(person), path);
      ProgressLog.print("%s: %s: %.0f ms".formatted(role, path, millis));
      results.put("ms at p95, " + role + ": " + path, millis);
    }
  }

  /** The filters include those whose matches are rare or old, which an index by time misses. */
  private static List<String> paths() {
    return List.of(
        "/v1/model-calls",
        "/v1/model-calls?key=service:team-0",
        "/v1/model-calls?key=service:team-39",
        "/v1/model-calls?team=team-39",
        "/v1/threads?team=team-39",
        "/v1/model-calls?key=" + CallHistory.RETIRED_KEY,
        "/v1/model-calls?model=route/fast",
        "/v1/model-calls?model=" + CallHistory.RETIRED_MODEL,
        "/v1/model-calls?key=service:team-9&model=openai/model-4&status=429",
        "/v1/model-calls?status=499",
        "/v1/model-calls?to=" + Instant.now().minus(Duration.ofDays(20)),
        "/v1/usage?by=day,model",
        "/v1/usage?by=day,key",
        "/v1/usage?by=tag:team",
        "/v1/usage?by=month,team",
        "/v1/usage?by=key,model,day",
        "/v1/usage?by=key,model,day&format=csv&limit=10000");
  }

  private static double p95Millis(BenchHttpConnection opened, String path) throws IOException {
    LatencyRecorder latencies = new LatencyRecorder();
    try (BenchHttpConnection connection = opened) {
      for (int i = -WARM_UP_REQUESTS; i < REQUESTS; i++) {
        long start = System.nanoTime();
        BenchHttpConnection.Response response = connection.get(path);
        if (i >= 0) {
          latencies.add(System.nanoTime() - start);
        }
        if (response.status() != 200 || response.body().contains("\"items\":[]")) {
          throw new IOException("GET " + path + " returned no items: " + response);
        }
      }
    }
    return latencies.quantileMillis(0.95);
  }
}
