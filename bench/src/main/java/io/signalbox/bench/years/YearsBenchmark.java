package io.signalbox.bench.years;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.ExternalCommand;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.protocol.Json;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Starts a gateway on a thousand finished runs, and then on a million and a tenth as many deleted
 * ones. It verifies them in the gateway and offline, each in a heap of 512 MiB. Exits with 1 if a
 * verification fails or if the second start scans a table.
 */
public final class YearsBenchmark implements Benchmark {
  private static final List<String> HEAP =
      List.of("-Xmx512m", "-Xms512m", "-Xmn170m", "-XX:+ExitOnOutOfMemoryError");
  private static final int FEW = 1_000;
  private static final int MAX_ROWS_READ = 5_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  /** The background loops make their first rounds in this time. */
  private static final Duration FIRST_ROUNDS = Duration.ofSeconds(12);

  private static final String ROWS_READ =
      """
      select relname, seq_tup_read + coalesce((select sum(idx_tup_read) from pg_stat_user_indexes i
        where i.relid = t.relid), 0) as rows from pg_stat_user_tables t
      """;

  @Override
  public Set<String> options() {
    return Set.of("runs");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    int runs = options.atLeast(10 * FEW, "runs", options.quick() ? 50_000 : 1_000_000);
    BenchmarkResults results = new BenchmarkResults();
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres =
            BenchPostgres.start(
                scratch.folder().resolve("postgres"), Map.of("max_wal_size", "4GB"))) {
      var database = postgres.createDatabase("years");
      try (Connection connection = database.connect()) {
        return new Trial(scratch.folder(), database, connection, results).run(runs) ? 0 : 1;
      }
    } catch (SQLException e) {
      throw new IOException("The runs cannot be loaded: " + e.getMessage(), e);
    } finally {
      results.print(options);
    }
  }

  private record Trial(
      Path folder,
      BenchPostgres.DatabaseHandle database,
      Connection connection,
      BenchmarkResults results) {
    boolean run(int runs) throws IOException, InterruptedException, SQLException {
      createOriginals();
      StoredRunCopier copier = new StoredRunCopier(connection);
      copier.addCopies("finished", FEW);
      copier.rebuildTree();
      measureStart(FEW).close();

      ProgressLog.print("copying the runs");
      String size = "select pg_database_size(current_database())";
      long before = database.queryLongs(size)[0];
      copier.addCopies("deleted", runs / 10);
      results.put(
          "bytes per deleted run, with indexes",
          (database.queryLongs(size)[0] - before) * 10.0 / runs);
      results.count(
          "bytes of its row",
          database
              .queryLongs(
                  "select pg_column_size(j.*) from event_journal j where meta_ser_manifest is not null order by persistence_id limit 1")[
              0]);
      copier.addCopies("finished", runs - FEW);
      copier.rebuildTree();
      Sql.execute(connection, "vacuum analyze");
      Map<String, Long> readBefore = countRowsRead();
      try (GatewayProcess gateway = measureStart(runs);
          BenchHttpConnection client = gateway.connect()) {
        finishRun(client, "last");
        Thread.sleep(FIRST_ROUNDS);
        Map<String, Long> read = countRowsRead();
        read.replaceAll((table, rows) -> rows - readBefore.getOrDefault(table, 0L));
        results.count(
            "rows read by that start and one run",
            read.values().stream().mapToLong(it -> it).sum());
        read.values().removeIf(it -> it < MAX_ROWS_READ);
        read.forEach((table, rows) -> results.count("  from " + table, rows));
        return verify(gateway, runs) && read.isEmpty();
      }
    }

    private void createOriginals() throws IOException, InterruptedException {
      Path key = Files.writeString(folder.resolve("content.key"), "ab".repeat(32));
      Files.writeString(
          folder.resolve("settings.conf"),
          """
          signalbox.warm-up.enabled = false
          signalbox.runtime.erasure.key-file = "%s"
          signalbox.runtime.retention { keep.completed = 3650 d, namespaces.brief.completed = 1 s, check-every = 5 s }
          """
              .formatted(key));
      try (GatewayProcess gateway = start();
          BenchHttpConnection client = gateway.connect()) {
        for (String namespace : List.of("brief", "lasting")) {
          client.deploy(
              "document: {dsl: '1.0.3', namespace: %s, name: one, version: '1.0.0'}\ndo: [{step: {set: {n: 1}}}]"
                  .formatted(namespace));
        }
        finishRun(client, "finished");
        finishRun(client, "deleted");
        await("deletion_record");
      }
    }

    private void finishRun(BenchHttpConnection client, String id)
        throws IOException, InterruptedException {
      var request = Json.object().put("id", id);
      request
          .putObject("workflow")
          .put("namespace", id.equals("deleted") ? "brief" : "lasting")
          .put("name", "one");
      var response = client.post("/v1/runs?wait=PT60S", request.toString(), "application/json");
      if (response.status() != 201) {
        throw new IOException("A run did not start: " + response);
      }
      await("chain_head where persistence_id = 'run|default|" + id + "'");
    }

    private void await(String rows) throws IOException, InterruptedException {
      for (int second = 0; database.queryLongs("select count(*) from " + rows)[0] == 0; second++) {
        if (second == 120) {
          throw new IOException("No row appeared in " + rows + ".");
        }
        Thread.sleep(1_000);
      }
    }

    private GatewayProcess start() throws IOException {
      return GatewayProcess.start(
          folder.resolve("data"),
          database,
          HEAP,
          "--config",
          folder.resolve("settings.conf").toString());
    }

    private GatewayProcess measureStart(int runs) throws IOException {
      ProgressLog.print("starting with " + runs + " runs");
      long began = System.nanoTime();
      GatewayProcess gateway = start();
      results.put("seconds to start with " + runs + " runs", (System.nanoTime() - began) / 1e9);
      results.put(
          "processor seconds to start with " + runs + " runs", gateway.cpuTime().toMillis() / 1e3);
      return gateway;
    }

    private Map<String, Long> countRowsRead() throws SQLException {
      Sql.execute(connection, "select pg_stat_force_next_flush()");
      Map<String, Long> read = new HashMap<>();
      Sql.forEach(
          connection, ROWS_READ, it -> read.put(it.getString("relname"), it.getLong("rows")));
      return read;
    }

    private boolean verify(GatewayProcess gateway, int runs)
        throws IOException, InterruptedException {
      ProgressLog.print("verifying");
      long began = System.nanoTime();
      JsonNode online =
          Json.MAPPER.readTree(download(gateway, "/v1/audit/verify", "result").toFile());
      results.put("seconds to verify in the gateway", (System.nanoTime() - began) / 1e9);
      ProgressLog.print(online.toString());

      Path export = download(gateway, "/v1/audit/checkpoint?with=heads", "checkpoint");
      List<String> command =
          GatewayProcess.javaCommand(
              GatewayProcess.CURRENT_CLASS_PATH, HEAP, "io.signalbox.boot.VerifyAudit");
      command.addAll(List.of(export.toString(), "--db-url", database.gatewayUrl()));
      began = System.nanoTime();
      ProgressLog.print(ExternalCommand.run(folder, TIMEOUT, Map.of(), command));
      results.put("seconds to verify offline", (System.nanoTime() - began) / 1e9);
      return online.path("valid").asBoolean() && online.path("entities").asLong() > runs;
    }

    private Path download(GatewayProcess gateway, String path, String name)
        throws IOException, InterruptedException {
      try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
        var request =
            HttpRequest.newBuilder(gateway.address().resolve(path))
                .header("Authorization", "Bearer " + gateway.key())
                .timeout(TIMEOUT);
        return http.send(request.build(), HttpResponse.BodyHandlers.ofFile(folder.resolve(name)))
            .body();
      }
    }
  }
}
