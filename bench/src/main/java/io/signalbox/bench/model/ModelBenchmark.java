package io.signalbox.bench.model;

import com.sun.net.httpserver.HttpServer;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Times the same call to a stub model that responds immediately: directly, through the gateway,
 * which journals before and after the call, and through other proxies, one at a time.
 */
public final class ModelBenchmark implements Benchmark {
  private static final byte[] REPLY =
      """
      {"id":"chatcmpl-1","object":"chat.completion","created":1700000000,"model":"m",\
      "choices":[{"index":0,"finish_reason":"stop","message":{"role":"assistant","content":"Line is clear."}}],\
      "usage":{"prompt_tokens":130,"completion_tokens":4,"total_tokens":134}}\
      """
          .getBytes(StandardCharsets.UTF_8);

  /** A rate in calls per second at which the machine is mostly idle. */
  private static final int LOW_RATE = 50;

  private record Row(String through, int offered, int answered, double p50Ms, double p99Ms) {}

  @Override
  public Set<String> options() {
    return Set.of("rate", "seconds", "warmup", "record");
  }

  @Override
  public Set<String> flags() {
    return Set.of("alone");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    HttpServer model = startModelStub();
    String address = "http://127.0.0.1:" + model.getAddress().getPort();
    List<Row> rows = new ArrayList<>();
    try (ScratchDirectory scratch = ScratchDirectory.create()) {
      List<String> flags =
          new ArrayList<>(GatewayProcess.flightRecorderFlags(options.text("record").map(Path::of)));
      flags.add("-Dsignalbox.agents.models.openai.base-url=" + address + "/v1");
      try (BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"));
          GatewayProcess server =
              GatewayProcess.start(
                  scratch.folder().resolve("ours"), postgres.createDatabase("model"), flags)) {
        String key = "Authorization: Bearer " + server.key() + "\r\n";
        int warmUp = options.number("warmup", options.quick() ? 40 : 120);
        rows.addAll(
            measure("signalbox", new ChatCompletionCaller(server.address(), key), warmUp, options));
        // Use 50 concurrent jobs of 20 calls each.
        rows.addAll(
            measure(
                "signalbox, in jobs",
                new ChatCompletionCaller(
                    server.address(),
                    key,
                    n -> "/jobs/" + (n / 1000) + "-" + (n % 50) + "/v1/chat/completions",
                    new AtomicInteger()),
                warmUp / 3,
                options));
      }
      rows.addAll(
          0, measure("directly", new ChatCompletionCaller(URI.create(address), ""), 0, options));
      for (String peer :
          options.flag("alone") ? List.<String>of() : List.of("portkey", "litellm")) {
        try (ComparisonProxy proxy =
            ComparisonProxy.start(peer, address + "/v1", scratch.folder())) {
          rows.addAll(measure(peer, proxy.caller(), 20, options));
        }
      }
    } finally {
      model.stop(0);
    }
    printResults(options, rows);
    return 0;
  }

  private static List<Row> measure(
      String name, ChatCompletionCaller caller, int warmUp, BenchmarkOptions options)
      throws IOException, InterruptedException {
    int rate = options.number("rate", 350);
    int seconds = options.number("seconds", options.quick() ? 10 : 30);
    ProgressLog.print(name + ": warming up for " + warmUp + " s, then measuring");
    for (int done = 0; done < warmUp; done += 10) {
      caller.runAtFixedRate(6, done == 0 ? LOW_RATE : 2 * rate);
      // Let the JIT compiler catch up, because it shares two processors with the load.
      Thread.sleep(4000);
    }
    List<Row> rows = new ArrayList<>();
    for (int offered : List.of(rate, LOW_RATE)) {
      LatencyRecorder latencies = caller.runAtFixedRate(seconds, offered);
      rows.add(
          new Row(
              name,
              offered,
              latencies.count() / seconds,
              latencies.quantileMillis(0.5),
              latencies.quantileMillis(0.99)));
    }
    return rows;
  }

  private static void printResults(BenchmarkOptions options, List<Row> rows) {
    if (options.json()) {
      System.out.println(Json.tree(rows));
      return;
    }
    System.out.printf(
        "%-20s %9s %10s %9s %9s %10s %10s%n",
        "", "offered/s", "answered/s", "p50 ms", "p99 ms", "added p50", "added p99");
    for (Row direct : rows.subList(0, 2)) {
      rows.stream()
          .filter(it -> it.offered() == direct.offered())
          .forEach(
              it ->
                  System.out.printf(
                      Locale.ROOT,
                      "%-20s %9d %10d %9.2f %9.2f %10.2f %10.2f%n",
                      it.through(),
                      it.offered(),
                      it.answered(),
                      it.p50Ms(),
                      it.p99Ms(),
                      it.p50Ms() - direct.p50Ms(),
                      it.p99Ms() - direct.p99Ms()));
    }
  }

  private static HttpServer startModelStub() throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 256);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, REPLY.length);
            exchange.getResponseBody().write(REPLY);
          }
        });
    server.start();
    return server;
  }
}
