package io.signalbox.bench.actions;

import com.sun.net.httpserver.HttpServer;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchPostgres.DatabaseHandle;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.BenchmarkUsageException;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

/**
 * Compares two gateways whose records have few and many actions. They get the same requests in
 * turn, so a change of the machine's speed affects both alike. With {@code --keep}, the filled
 * databases stay in a folder, and the next run uses them again.
 */
public final class ActionsBenchmark implements Benchmark {
  private static final int FEW = 10_000;
  private static final int ACTIONS_PER_CUSTOMER = 20;
  private static final int WARM_UP_REQUESTS = 100;
  private static final int REQUESTS = 200;
  private static final String JSON = "application/json";

  /** The optimizing compiler would still be at work during the measurement. */
  private static final List<String> FLAGS = List.of("-XX:TieredStopAtLevel=1");

  /** Without a write-ahead log for the new rows, the table is filled much faster. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "shared_preload_libraries", "pg_stat_statements",
          "pg_stat_statements.track_planning", "on",
          "track_io_timing", "on",
          "wal_level", "minimal",
          "max_wal_senders", "0",
          "autovacuum", "off");

  private static final String ACTION_COSTS =
      """
      select (1000 * coalesce(sum(total_plan_time + total_exec_time), 0))::bigint,
        (1000 * coalesce(sum(shared_blk_read_time), 0))::bigint,
        coalesce(sum(shared_blks_hit + shared_blks_read), 0)
      from pg_stat_statements where query ~ '(from|into|update) action\\s' and query !~ 'pg_stat'
        and dbid = (select oid from pg_database where datname = current_database())
      """;

  /** A request whose time is measured. */
  @FunctionalInterface
  private interface Request {
    void send(Shop shop, String customer) throws IOException;
  }

  @Override
  public Set<String> options() {
    return Set.of("actions", "keep");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException {
    int many = options.number("actions", options.quick() ? 100_000 : 10_000_000);
    if (many <= FEW) {
      throw new BenchmarkUsageException("--actions takes more than " + FEW + ".");
    }
    if (options.text("keep").isPresent()) {
      Path folder = Path.of(options.text("keep").get()).toAbsolutePath();
      compare(Files.createDirectories(folder), many).print(options);
    } else {
      try (ScratchDirectory scratch = ScratchDirectory.create()) {
        compare(scratch.folder(), many).print(options);
      }
    }
    return 0;
  }

  private static BenchmarkResults compare(Path folder, int many) throws IOException {
    BenchmarkResults results = new BenchmarkResults();
    HttpServer service = startService();
    try (BenchPostgres postgres = BenchPostgres.start(folder.resolve("postgres"), SETTINGS)) {
      DatabaseHandle small = prepare(postgres, folder, FEW);
      DatabaseHandle large = prepare(postgres, folder, many);
      try (var one = GatewayProcess.start(folder.resolve(small.name()), small, FLAGS);
          var other = GatewayProcess.start(folder.resolve(large.name()), large, FLAGS)) {
        int port = service.getAddress().getPort();
        List<Shop> shops =
            List.of(Shop.open(one, small, FEW, port), Shop.open(other, large, many, port));
        measure("refund for a customer", Shop::refund, shops, results);
        measure("refund for the service", (shop, _) -> shop.refund(""), shops, results);
        measure("list of a customer", Shop::list, shops, results);
      }
    } finally {
      service.stop(0);
    }
    return results;
  }

  /** Returns a database with this many actions, which is filled unless an earlier run did so. */
  private static DatabaseHandle prepare(BenchPostgres postgres, Path folder, int actions)
      throws IOException {
    String name = "actions_" + actions;
    Path filled = folder.resolve(name + ".filled");
    if (!Files.exists(filled)) {
      DatabaseHandle database = postgres.createDatabase(name);
      // The gateway creates the tables, and must not wait for their locks during the fill.
      GatewayProcess.start(folder.resolve(name), database, FLAGS).close();
      Shop.fill(database, actions);
      Files.createFile(filled);
    }
    return postgres.database(name);
  }

  private static HttpServer startService() throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    HttpServer service =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            0,
            "/",
            exchange -> {
              try (exchange) {
                exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
                exchange.sendResponseHeaders(204, -1);
              }
            });
    service.start();
    return service;
  }

  private static void measure(
      String name, Request request, List<Shop> shops, BenchmarkResults results) throws IOException {
    ProgressLog.print(name);
    Random random = new Random(name.hashCode());
    send(request, shops, WARM_UP_REQUESTS, random);
    shops.getFirst().database().execute("select pg_stat_statements_reset()");
    List<LatencyRecorder> latencies = send(request, shops, REQUESTS, random);
    for (int i = 0; i < shops.size(); i++) {
      String subject = "%s, %d actions".formatted(name, shops.get(i).actions());
      results.put("ms at p50: " + subject, latencies.get(i).quantileMillis(0.5));
      results.put("ms at p95: " + subject, latencies.get(i).quantileMillis(0.95));
      long[] costs = shops.get(i).database().queryLongs(ACTION_COSTS);
      results.count("mean microseconds in the table: " + subject, costs[0] / REQUESTS);
      results.count("mean microseconds of these in file reads: " + subject, costs[1] / REQUESTS);
      results.count("mean pages: " + subject, costs[2] / REQUESTS);
    }
  }

  private static List<LatencyRecorder> send(
      Request request, List<Shop> shops, int times, Random random) throws IOException {
    List<LatencyRecorder> latencies = shops.stream().map(_ -> new LatencyRecorder()).toList();
    for (int i = 0; i < times * shops.size(); i++) {
      Shop shop = shops.get(i % shops.size());
      String customer = "customer-" + random.nextInt(Shop.customers(shop.actions()));
      long start = System.nanoTime();
      request.send(shop, customer);
      latencies.get(i % shops.size()).add(System.nanoTime() - start);
    }
    return latencies;
  }

  /** A service whose refunds have an identity and a daily limit. */
  private record Shop(GatewayProcess gateway, DatabaseHandle database, int actions, String key) {
    static Shop open(GatewayProcess gateway, DatabaseHandle database, int actions, int port)
        throws IOException {
      try (BenchHttpConnection admin = gateway.connect()) {
        require(admin.put("/v1/access-settings", "{\"separation\": \"teams\"}"));
        require(
            admin.put(
                "/v1/tools/refund",
                """
                {"kind": "http", "description": "Refunds an order.", "risk": "write",
                 "config": {"method": "post", "url": "http://127.0.0.1:%d/", "body": "arguments"},
                 "action": {"identity": ["/orderId"], "amount": "/amount"}}"""
                    .formatted(port)));
        require(
            admin.put(
                "/v1/policies/refunds",
                """
                {"rules": [{"effect": "deny", "tools": ["refund"],
                  "when": "history.sum('refund', duration('24h')) + arguments.amount > 100000000"}]}"""));
        require(admin.put("/v1/teams/shop", "{\"tools\": [\"refund\"]}"));
        String key =
            require(admin.post("/v1/keys", "{\"principal\": \"service:shop/chat\"}", JSON));
        return new Shop(
            gateway, database, actions, Json.MAPPER.readTree(key).path("secret").asText());
      }
    }

    static int customers(int actions) {
      return actions / 10 * 9 / ACTIONS_PER_CUSTOMER;
    }

    /**
     * Writes a year of actions, and builds the table's own indexes afterwards. The tool {@code
     * refund} has 60% of the actions, each with an identity, and 40 other tools share the rest. A
     * tenth belong to the service itself, and the others to customers, in chats of four actions.
     * One action in 50 has failed, and one in 1,000 is unreported.
     */
    static void fill(DatabaseHandle database, int actions) throws IOException {
      ProgressLog.print("writing " + actions + " actions");
      database.execute("create extension pg_stat_statements");
      database.execute(
          """
      do $$
      declare
        indexes text[] := array(select pg_get_indexdef(indexrelid) from pg_index
          where indrelid = 'action'::regclass and not indisprimary);
        primary_key text := (select pg_get_constraintdef(oid) from pg_constraint
          where conname = 'action_pkey');
        item text;
      begin
        set local maintenance_work_mem = '512MB';
        set local max_parallel_maintenance_workers = 0;
        truncate action;
        alter table action drop constraint action_pkey;
        foreach item in array array(select indexrelid::regclass::text from pg_index
            where indrelid = 'action'::regclass) loop
          execute 'drop index ' || item;
        end loop;
        insert into action (tenant, run, call, tool, agent, owner, owner_team, end_user, request,
          conversation, delegates, arguments, identity, amount, state, at, cleared, abandoned,
          seen_row, report)
        select 'default', run, 2, case when pick < 60 then 'refund' else 'tool-' || pick end,
          'support', 'service:shop/chat', 'shop', customer, run,
          'session:support|' || n / 4 || '~' || customer, '{}', digest,
          case when pick < 60 then digest end, 1 + n %% 90,
          case when n %% 50 = 7 then 'failed' else 'succeeded' end,
          now() - interval '1 year' * (1 - n::float8 / %1$d), true, false, 3,
          case when n %% 1000 = 41 then 'unreported' else 'reported' end
        from (select n, lpad(to_hex(n), 36, '0') as run, md5(n::text) as digest,
            (hashint4(n) & 65535) %% 100 as pick,
            case when n / 4 %% 10 > 0 then 'customer-' || (n / 40 * 9 + n / 4 %% 10) %% %2$d end
              as customer
          from (select generate_series(1, %1$d) as n) numbers offset 0) source;
        execute 'alter table action add constraint action_pkey ' || primary_key;
        foreach item in array indexes loop
          execute item;
        end loop;
        analyze action;
      end $$
      """
              .formatted(actions, customers(actions)));
    }

    void refund(String customer) throws IOException {
      String call =
          "{\"arguments\": {\"orderId\": \"%s\", \"amount\": 40}}".formatted(UUID.randomUUID());
      try (BenchHttpConnection http = connect(customer)) {
        require(http.post("/v1/tools/refund/call", call, JSON));
      }
    }

    void list(String customer) throws IOException {
      try (BenchHttpConnection http = connect("")) {
        String page = require(http.get("/v1/actions?endUser=" + customer));
        if (Json.MAPPER.readTree(page).path("items").size() < ACTIONS_PER_CUSTOMER - 1) {
          throw new IOException("The list of %s lacks actions: %s".formatted(customer, page));
        }
      }
    }

    private BenchHttpConnection connect(String customer) throws IOException {
      String endUser = customer.isEmpty() ? "" : "Signalbox-On-Behalf-Of: " + customer + "\r\n";
      return BenchHttpConnection.open(
          gateway.address(), "Authorization: Bearer " + key + "\r\n" + endUser);
    }

    /** A call that waits has the status 202, and is a failure here. */
    private static String require(BenchHttpConnection.Response response) throws IOException {
      if (response.status() != 200 && response.status() != 201) {
        throw new IOException("A request of the benchmark failed: " + response);
      }
      return response.body();
    }
  }
}
