package io.signalbox.bench.model;

import com.sun.net.httpserver.HttpServer;
import io.signalbox.bench.Bench;
import io.signalbox.bench.kit.Latencies;
import io.signalbox.bench.kit.Options;
import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.kit.Scratch;
import io.signalbox.bench.kit.Server;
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
public final class ModelBench implements Bench {
  private static final byte[] REPLY =
      """
      {"id":"chatcmpl-1","object":"chat.completion","created":1700000000,"model":"m",\
      "choices":[{"index":0,"finish_reason":"stop","message":{"role":"assistant","content":"Line is clear."}}],\
      "usage":{"prompt_tokens":130,"completion_tokens":4,"total_tokens":134}}\
      """
          .getBytes(StandardCharsets.UTF_8);

  /** A rate in calls per second at which the machine is mostly idle. */
  private static final int GENTLE = 50;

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
  public int run(Options options) throws IOException, InterruptedException {
    HttpServer model = model();
    String address = "http://127.0.0.1:" + model.getAddress().getPort();
    List<Row> rows = new ArrayList<>();
    try (Scratch scratch = Scratch.make()) {
      List<String> flags = new ArrayList<>(Server.recording(options.text("record").map(Path::of)));
      flags.add("-Dsignalbox.agents.models.openai.base-url=" + address + "/v1");
      try (Postgres postgres = Postgres.start(scratch.folder().resolve("postgres"));
          Server server =
              Server.start(scratch.folder().resolve("ours"), postgres.fresh("model"), flags)) {
        String key = "Authorization: Bearer " + server.key() + "\r\n";
        int warmUp = options.number("warmup", options.quick() ? 40 : 120);
        rows.addAll(measure("signalbox", new Caller(server.address(), key), warmUp, options));
        // Use 50 concurrent jobs of 20 calls each.
        rows.addAll(
            measure(
                "signalbox, in jobs",
                new Caller(
                    server.address(),
                    key,
                    n -> "/jobs/" + (n / 1000) + "-" + (n % 50) + "/v1/chat/completions",
                    new AtomicInteger()),
                warmUp / 3,
                options));
      }
      rows.addAll(0, measure("directly", new Caller(URI.create(address), ""), 0, options));
      for (String peer :
          options.flag("alone") ? List.<String>of() : List.of("portkey", "litellm")) {
        try (Proxy proxy = Proxy.start(peer, address + "/v1", scratch.folder())) {
          rows.addAll(measure(peer, proxy.caller(), 20, options));
        }
      }
    } finally {
      model.stop(0);
    }
    tell(options, rows);
    return 0;
  }

  private static List<Row> measure(String name, Caller caller, int warmUp, Options options)
      throws IOException, InterruptedException {
    int rate = options.number("rate", 350);
    int seconds = options.number("seconds", options.quick() ? 10 : 30);
    Progress.say(name + ": warming up for " + warmUp + " s, then measuring");
    for (int done = 0; done < warmUp; done += 10) {
      caller.steady(6, done == 0 ? GENTLE : 2 * rate);
      Thread.sleep(
          4000); // Let the JIT compiler catch up, because it shares two processors with the load.
    }
    List<Row> rows = new ArrayList<>();
    for (int offered : List.of(rate, GENTLE)) {
      Latencies taken = caller.steady(seconds, offered);
      rows.add(
          new Row(name, offered, taken.count() / seconds, taken.millis(0.5), taken.millis(0.99)));
    }
    return rows;
  }

  private static void tell(Options options, List<Row> rows) {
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

  private static HttpServer model() throws IOException {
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
