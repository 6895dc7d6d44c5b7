package io.signalbox.bench.governance;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Range;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.governance.PacedCaller.Side;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;

/**
 * Measures the latency that governance adds to a journalled call. Two tools of one server call the
 * same service alternately. One uses a narrow key with a role, policies, schemas, budgets,
 * guardrails and declared trust, and the other uses none of them.
 */
public final class GovernanceBench implements Benchmark {
  private static final byte[] OK = "{\"ok\":true}".getBytes(StandardCharsets.UTF_8);

  /** Under load a compiler that shares two processors with it falls behind: it gets its breaks. */
  private static final Duration LOAD = Duration.ofSeconds(5);

  private static final Duration REST = Duration.ofSeconds(3);

  @Override
  public Set<String> options() {
    return Set.of("rate", "seconds", "warmup", "seed", "record");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    int rate = options.number("rate", 350);
    int seconds = options.number("seconds", options.quick() ? 20 : 60);
    int warmUp = options.number("warmup", options.quick() ? 90 : 150);
    Optional<Path> record = options.text("record").map(Path::of).map(Path::toAbsolutePath);
    Map<Side, CpuTimes> cpuTimes;
    List<PacedCaller.Second> measured;
    List<Range<Instant>> governed;
    HttpServer service = startService();
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"));
        GatewayProcess server =
            GatewayProcess.start(
                scratch.folder().resolve("ours"),
                postgres.createDatabase("governance"),
                GatewayProcess.flightRecorderFlags(record, LatencyAttribution.SETTINGS))) {
      String secret =
          GovernanceFixture.create(server, "http://127.0.0.1:" + service.getAddress().getPort());
      String narrow = "Authorization: Bearer " + secret + "\r\n";
      try (PacedCaller caller =
          new PacedCaller(
              64,
              side ->
                  side == Side.GOVERNED
                      ? BenchHttpConnection.open(server.address(), narrow)
                      : server.connect())) {
        warmUp(caller, server, warmUp);
        ProgressLog.print("processor time of each side");
        cpuTimes = CpuTimes.measure(caller, server, postgres, Math.max(2, seconds / 8), rate / 2);
        ProgressLog.print("both in turn");
        measured = caller.steady(seconds, rate, List.of(Side.values()));
        governed = caller.governed();
      }
    } finally {
      service.stop(0);
    }
    // a recording is written when its server ends
    Map<String, LatencyAttribution.Share> waits =
        record.isPresent() ? LatencyAttribution.read(record.get()).during(governed) : Map.of();
    report(options, rate, cpuTimes, measured, waits);
    return 0;
  }

  private static void warmUp(PacedCaller caller, GatewayProcess server, int seconds)
      throws IOException, InterruptedException {
    caller.steady(3, 20, List.of(Side.values())); // a cold server is not hurried
    CompilerWarmUp.LoadPass pass =
        () -> {
          ProgressLog.print(String.format(Locale.ROOT, "%.0f calls/s", caller.busy(8, LOAD)));
          RetryPause.of(REST);
        };
    CompilerWarmUp.run("signalbox", List.of(server.pid()), Duration.ofSeconds(seconds), pass);
  }

  private static void report(
      BenchmarkOptions options,
      int rate,
      Map<Side, CpuTimes> cpuTimes,
      List<PacedCaller.Second> seconds,
      Map<String, LatencyAttribution.Share> waits) {
    long seed = options.number("seed", 1);
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    result.put("perSecond", rate).put("seconds", seconds.size());
    result.put("calls", seconds.stream().mapToInt(it -> it.governed().size()).sum());
    StringBuilder table = new StringBuilder();
    table.append(
        String.format(
            "%-22s %12s %12s %12s %24s%n",
            "ms a call", "governed", "free", "added", "95 % interval"));
    for (double quantile : new double[] {0.5, 0.9, 0.99}) {
      AddedLatency it = AddedLatency.at(quantile, seconds, seed);
      String name = "p" + Math.round(quantile * 100);
      result
          .putObject(name)
          .put("governedMs", it.governedMs())
          .put("freeMs", it.freeMs())
          .put("addedMs", it.addedMs())
          .put("fromMs", it.fromMs())
          .put("toMs", it.toMs());
      table.append(line(name, it.governedMs(), it.freeMs()));
      table.append(String.format(Locale.ROOT, " %12.2f to %8.2f%n", it.fromMs(), it.toMs()));
    }
    CpuTimes governed = Objects.requireNonNull(cpuTimes.get(Side.GOVERNED));
    CpuTimes free = Objects.requireNonNull(cpuTimes.get(Side.FREE));
    ObjectNode took = result.putObject("processorMs");
    took.putObject("server").put("governed", governed.serverMs()).put("free", free.serverMs());
    took.putObject("database")
        .put("governed", governed.databaseMs())
        .put("free", free.databaseMs());
    took.putObject("client").put("governed", governed.clientMs()).put("free", free.clientMs());
    table.append(line("processor, server", governed.serverMs(), free.serverMs())).append('\n');
    table.append(line("processor, database", governed.databaseMs(), free.databaseMs()));
    table.append('\n');
    table.append(line("processor, client", governed.clientMs(), free.clientMs())).append('\n');
    waits.forEach(
        (what, share) -> {
          result
              .withObject("/waits")
              .putObject(what)
              .put("ofSlowest", share.ofSlowest())
              .put("ofAll", share.ofAll());
          table.append(
              String.format(
                  Locale.ROOT,
                  "%-22s %3.0f %% of the slowest governed calls' time, %4.1f %% of all time%n",
                  what,
                  100 * share.ofSlowest(),
                  100 * share.ofAll()));
        });
    if (options.json()) {
      System.out.println(result);
    } else {
      System.out.print(table);
    }
  }

  private static String line(String name, double governed, double free) {
    return String.format(
        Locale.ROOT, "%-22s %12.2f %12.2f %12.2f", name, governed, free, governed - free);
  }

  private static HttpServer startService() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 256);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, OK.length);
            exchange.getResponseBody().write(OK);
          }
        });
    server.start();
    return server;
  }
}
