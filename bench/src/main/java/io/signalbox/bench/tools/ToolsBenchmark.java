package io.signalbox.bench.tools;

import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Measures a gateway with 600 MCP tools: the size of its lists, its queries while idle, and the
 * statements and bytes of an allowed read. Calls are made one at a time, with encryption at rest.
 */
public final class ToolsBenchmark implements Benchmark {
  private static final int SERVERS = 30;
  private static final String CATALOG_READS =
      "select coalesce(sum(calls), 0) from pg_stat_statements where query ~ 'from (mcp_server|resource) '"
          + " and query !~ 'from notification '"; // The outbox's poll joins the channels of due

  // messages.

  /**
   * The statements that a call waits for. The others belong to batches of the views and to timers.
   */
  private static final String ON_REQUEST_PATH =
      " and query ~ 'into event_journal|update action set report|from action.*starts_with|from action.*for update|from (catalog_version|snapshot|api_key|resource|mcp_server) '";

  private static final String STATEMENTS =
      "select left(regexp_replace(query, '\\s+', ' ', 'g'), 110) as name, calls as amount from pg_stat_statements where query !~ 'pg_stat_|pg_class'";
  private static final String SIZES =
      "select relname as name, pg_table_size(oid) as amount from pg_class where relkind in ('r', 'i') and relnamespace = 'public'::regnamespace";
  private static final String UNREAD_ROWS =
      "select count(*) from event_journal_live j, view_offset o where o.name = 'views' and (j.xid, j.ordering) > (o.xid, o.ordering)";

  @Override
  public Set<String> options() {
    return Set.of("calls");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    measure(options.number("calls", options.quick() ? 1_000 : 5_000)).print(options);
    return 0;
  }

  static BenchmarkResults measure(int calls) throws IOException, InterruptedException {
    Map<String, String> settings =
        Map.of("shared_preload_libraries", "pg_stat_statements", "autovacuum", "off");
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres =
            BenchPostgres.start(scratch.folder().resolve("postgres"), settings);
        StandInMcpServer upstream = new StandInMcpServer()) {
      BenchPostgres.DatabaseHandle database = postgres.createDatabase("tools");
      Path key = scratch.folder().resolve("master.key");
      ContentKeyStore.createKeyFile(key);
      List<String> flags = List.of("-D" + EntityKeyExchange.KEY_FILE + "=" + key);
      try (GatewayProcess gateway =
              GatewayProcess.start(scratch.folder().resolve("data"), database, flags);
          BenchHttpConnection http = gateway.connect()) {
        database.execute("create extension pg_stat_statements");
        for (int i = 0; i < SERVERS; i++) {
          http.put(
              "/v1/mcp-servers/s" + i,
              Json.object()
                  .put("transport", "http")
                  .put("url", upstream.url())
                  .put("risk", "read")
                  .toString());
        }
        await(database, "select count(*) from mcp_server where health = 'up'", SERVERS);
        BenchmarkResults results = new BenchmarkResults();
        results.count("listBytes", send(http, "/mcp", "tools/list").length());
        results.count("listBytesWithSearch", send(http, "/mcp?search=true", "tools/list").length());
        call(http, database, calls);
        measureCalls(http, database, calls, results);
        long reads = database.queryLongs(CATALOG_READS)[0];
        Thread.sleep(Duration.ofSeconds(20));
        results.count("catalogReadsWhileIdle", database.queryLongs(CATALOG_READS)[0] - reads);
        return results;
      }
    }
  }

  private static void measureCalls(
      BenchHttpConnection http,
      BenchPostgres.DatabaseHandle database,
      int calls,
      BenchmarkResults results)
      throws IOException, InterruptedException {
    Map<String, Long> sizes = read(database, SIZES);
    Map<String, Long> statements = read(database, STATEMENTS);
    Map<String, Long> own = read(database, STATEMENTS + ON_REQUEST_PATH);
    long start = System.nanoTime();
    call(http, database, calls);
    results.put("millisPerCall", (System.nanoTime() - start) / 1e6 / calls);
    results.put(
        "statementsPerCall", growth(own, read(database, STATEMENTS + ON_REQUEST_PATH), calls));
    results.put(
        "statementsPerCallWithBackground", growth(statements, read(database, STATEMENTS), calls));
    results.put(
        "bytesPerCallBesideContent",
        growth(sizes, read(database, SIZES), calls) - StandInMcpServer.RESULT_BYTES);
  }

  /** Returns the sum of the differences per call, and logs its parts. */
  private static double growth(Map<String, Long> before, Map<String, Long> after, int calls) {
    double sum = 0;
    for (var it : after.entrySet()) {
      double part = (double) (it.getValue() - before.getOrDefault(it.getKey(), 0L)) / calls;
      if (part >= 0.02) {
        ProgressLog.print("%10.2f  %s".formatted(part, it.getKey()));
      }
      sum += part;
    }
    return sum;
  }

  private static void call(
      BenchHttpConnection http, BenchPostgres.DatabaseHandle database, int calls)
      throws IOException, InterruptedException {
    for (int i = 0; i < calls; i++) {
      send(http, "/mcp", "tools/call");
    }
    await(database, UNREAD_ROWS, 0);
  }

  /** Sends an MCP request, which names the first tool of the server {@code s0}. */
  public static String send(BenchHttpConnection http, String path, String method)
      throws IOException {
    String request =
        """
      {"jsonrpc": "2.0", "id": 1, "method": "%s", "params": {"name": "s0_read0", "arguments": {"id": 7}, "_meta": {
      "io.modelcontextprotocol/protocolVersion": "2026-07-28", "io.modelcontextprotocol/clientCapabilities": {}}}}
      """
            .formatted(method);
    String body =
        http.post(
                path,
                request,
                "application/json",
                "MCP-Protocol-Version: 2026-07-28",
                "Mcp-Method: " + method,
                "Mcp-Name: s0_read0")
            .body();
    if (!body.contains("\"result\"") || body.contains("\"isError\":true")) {
      throw new IOException(method + " failed: " + body);
    }
    return body;
  }

  private static void await(BenchPostgres.DatabaseHandle database, String sql, long expected)
      throws IOException, InterruptedException {
    for (int i = 0; database.queryLongs(sql)[0] != expected; i++) {
      if (i == 600) {
        throw new IOException("This query did not reach " + expected + " in two minutes: " + sql);
      }
      Thread.sleep(200);
    }
  }

  private static Map<String, Long> read(BenchPostgres.DatabaseHandle database, String sql)
      throws IOException {
    Map<String, Long> amounts = new TreeMap<>();
    try (Connection connection = database.connect()) {
      Sql.forEach(
          connection,
          sql,
          row -> amounts.merge(row.getString("name"), row.getLong("amount"), Long::sum));
      return amounts;
    } catch (SQLException e) {
      throw new IOException("The statistics cannot be read: " + e.getMessage(), e);
    }
  }
}
