package io.signalbox.bench.hostile;

import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Measures a request that reads the database, in turn during two scans of 6 MB and for as long
 * without them. Exits with 1 if the scans more than double its p99.
 */
public final class ScansBenchmark implements Benchmark {
  private static final int DIFF_BYTES = 6_000_000;
  private static final int PAUSE_MILLIS = 5;

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    int rounds = options.quick() ? 2 : 6;
    int warmUps = options.quick() ? 1 : 3;
    LatencyRecorder alone = new LatencyRecorder();
    LatencyRecorder beside = new LatencyRecorder();
    long scanNanos = 0;
    try (ScratchDirectory scratch = ScratchDirectory.create();
        GatewayProcess gateway =
            GatewayProcess.startAsUser(scratch.folder().resolve("data"), List.of());
        BenchHttpConnection client = gateway.connect()) {
      for (int round = -warmUps; round < rounds; round++) {
        String first = scanRequest("first" + round);
        String second = scanRequest("second" + round);
        long began = System.nanoTime();
        var scans = CompletableFuture.allOf(scan(gateway, first), scan(gateway, second));
        LatencyRecorder during = readUntil(client, scans::isDone);
        scans.join();
        long took = System.nanoTime() - began;
        // The views and the collector must not carry the scans' work into the comparison.
        Thread.sleep(1_000);
        long quietSince = System.nanoTime();
        LatencyRecorder after = readUntil(client, () -> System.nanoTime() - quietSince > took);
        if (round >= 0) {
          beside.addAll(during);
          alone.addAll(after);
          scanNanos += took;
        }
      }
    }
    BenchmarkResults results = new BenchmarkResults();
    results.put("seconds for two scans", scanNanos / 1e9 / rounds);
    report("alone", alone, results);
    report("during the scans", beside, results);
    double ratio = beside.quantileMillis(0.99) / alone.quantileMillis(0.99);
    results.put("ratio of the p99s (at most 2)", ratio);
    results.print(options);
    return ratio <= 2 ? 0 : 1;
  }

  private static void report(String phase, LatencyRecorder reads, BenchmarkResults results) {
    results.count("reads " + phase, reads.count());
    results.put("p50 in ms " + phase, reads.quantileMillis(0.5));
    results.put("p99 in ms " + phase, reads.quantileMillis(0.99));
    results.put("maximum in ms " + phase, reads.quantileMillis(1));
  }

  private static LatencyRecorder readUntil(BenchHttpConnection client, BooleanSupplier isOver)
      throws IOException, InterruptedException {
    LatencyRecorder reads = new LatencyRecorder();
    while (!isOver.getAsBoolean()) {
      long began = System.nanoTime();
      var response = client.get("/v1/keys");
      reads.add(System.nanoTime() - began);
      if (response.status() != 200) {
        throw new IOException("A read failed: " + response);
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    return reads;
  }

  private static CompletableFuture<Void> scan(GatewayProcess gateway, String request) {
    return CompletableFuture.runAsync(
        () -> {
          try (BenchHttpConnection client = gateway.connect()) {
            var response = client.post("/v1/tools/policy.scan/call", request, "application/json");
            if (response.status() != 200 || !response.body().contains("\"addedLines\"")) {
              throw new IOException("A scan failed: " + response);
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        Thread::startVirtualThread);
  }

  /** Each diff differs, because the gateway stores equal values only once. */
  private static String scanRequest(String folder) {
    StringBuilder diff = new StringBuilder();
    for (int file = 0; diff.length() < DIFF_BYTES; file++) {
      diff.append(
          "diff --git a/%1$s b/%1$s\n--- a/%1$s\n+++ b/%1$s\n@@ -0,0 +1,500 @@\n"
              .formatted(folder + "/orders" + file + ".js"));
      for (int line = 0; line < 500; line++) {
        diff.append("+  const total")
            .append(line)
            .append(" = order.items.reduce((sum, item) => sum + item.price, ")
            .append(file)
            .append(");\n");
      }
    }
    var request = Json.object();
    request.putObject("arguments").put("diff", diff.toString());
    return request.toString();
  }
}
