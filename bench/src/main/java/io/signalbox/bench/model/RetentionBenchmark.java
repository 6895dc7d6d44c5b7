package io.signalbox.bench.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.RetryingClusterClient;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.bench.traffic.CallTally;
import io.signalbox.bench.traffic.StandInModelServer;
import io.signalbox.bench.traffic.TrafficGenerator;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Makes unrelated model calls of 1 kB, multiplies them and lets retention delete them. Exits with 1
 * if their size, the time or their remains miss a target.
 */
public final class RetentionBenchmark implements Benchmark {
  private static final int CALLERS = 20;
  private static final int MAX_MADE_CALLS = 25_000;
  private static final int MAX_STORED_BYTES = 2_500;
  private static final int MAX_SECONDS = 60;
  private static final int MAX_LEFT_BYTES = 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  @Override
  public Set<String> options() {
    return Set.of("calls");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    try (ScratchDirectory scratch = ScratchDirectory.create();
        StandInModelServer model = StandInModelServer.start();
        SignalboxUnderTest gateway =
            SignalboxUnderTest.start(
                scratch.folder().resolve("ours"),
                model.address(),
                Optional.empty(),
                "signalbox.runtime.retention.check-every = 1 s")) {
      return measure(gateway, new TrafficGenerator(gateway.target(), model, 1), options) ? 0 : 1;
    }
  }

  private static boolean measure(
      SignalboxUnderTest gateway, TrafficGenerator traffic, BenchmarkOptions options)
      throws IOException, InterruptedException {
    BenchmarkResults results = new BenchmarkResults();
    Map<String, Long> empty = sizesAfter("vacuum full", gateway);
    int wanted = options.number("calls", options.quick() ? 50_000 : 1_000_000);
    long made = makeCalls(gateway, traffic, Math.min(wanted, MAX_MADE_CALLS));
    results.put(
        "bytes stored per call before copying",
        (total(DatabaseGrowth.readSettledSizes(gateway)) - total(empty)) / (double) made);
    int copies = (int) Math.ceilDiv(wanted, made) - 1;
    copyCalls(gateway, copies);
    long calls = made * (copies + 1);
    results.count("calls", calls);
    double stored = report("stored", empty, sizesAfter("vacuum analyze", gateway), calls, results);
    double cpuMs = gateway.databaseCpuMs();
    double seconds = deleteCalls(gateway);
    results.put(
        "processor seconds of the database to delete them",
        (gateway.databaseCpuMs() - cpuMs) / 1000.0);
    results.put("seconds to delete them", seconds);
    results.put(
        "bytes per call that the files keep for reuse",
        (total(sizesAfter("vacuum", gateway)) - total(empty)) / (double) calls);
    double left = report("left", empty, sizesAfter("vacuum full", gateway), calls, results);
    results.print(options);
    JsonNode verdict = admin(gateway).get("/v1/audit/verify");
    if (!verdict.path("valid").asBoolean()) {
      throw new IOException("The audit log fails verification after retention: " + verdict);
    }
    return stored <= MAX_STORED_BYTES && seconds <= MAX_SECONDS && left < MAX_LEFT_BYTES;
  }

  /** Returns the number of stored calls. A call that the gateway refuses under load is replaced. */
  private static long makeCalls(SignalboxUnderTest gateway, TrafficGenerator traffic, int wanted)
      throws IOException, InterruptedException {
    int answered = 0;
    while (answered < wanted) {
      int callsEach = Math.min(500, Math.ceilDiv(wanted - answered, CALLERS));
      CallTally.Totals round = traffic.fill(CALLERS, callsEach, 1_000);
      if (round.answered() == 0) {
        throw new IOException("The gateway answers no calls: " + round.failures());
      }
      answered += round.answered();
      ProgressLog.print(answered + " of " + wanted + " calls");
    }
    return admin(gateway).get("/v1/usage?by=model").at("/items/0/calls").asLong();
  }

  private static void copyCalls(SignalboxUnderTest gateway, int copies) throws IOException {
    ProgressLog.print("copying each call " + copies + " times");
    try (Connection connection = gateway.database().connect()) {
      new StoredCallCopier(connection).addCopies(copies);
    } catch (SQLException e) {
      throw new IOException("The calls cannot be copied: " + e.getMessage(), e);
    }
  }

  /** Returns the seconds from the choice of a retention time until the last chain is dropped. */
  private static double deleteCalls(SignalboxUnderTest gateway)
      throws IOException, InterruptedException {
    ProgressLog.print("deleting the calls");
    long start = System.nanoTime();
    admin(gateway).put("/v1/audit/retention", Map.of("modelCalls", "PT1S"));
    while (gateway.database().queryLongs("select count(*) from call_chain")[0] > 0) {
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new IOException("Retention did not delete the calls within " + TIMEOUT + ".");
      }
      Thread.sleep(250);
    }
    return (System.nanoTime() - start) / 1e9;
  }

  /** Reports the growth per call of all tables and of the larger ones, and returns the former. */
  private static double report(
      String state,
      Map<String, Long> before,
      Map<String, Long> after,
      long calls,
      BenchmarkResults results) {
    double growth = (total(after) - total(before)) / (double) calls;
    results.put("bytes " + state + " per call", growth);
    after.forEach(
        (table, size) -> {
          double share = (size - before.getOrDefault(table, 0L)) / (double) calls;
          if (share >= 1) {
            results.put("  " + state + " in " + table, share);
          }
        });
    return growth;
  }

  private static long total(Map<String, Long> sizes) {
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  private static Map<String, Long> sizesAfter(String vacuum, SignalboxUnderTest gateway)
      throws IOException, InterruptedException {
    gateway.settle();
    gateway.database().execute(vacuum);
    return DatabaseGrowth.readSettledSizes(gateway);
  }

  private static RetryingClusterClient admin(SignalboxUnderTest gateway) {
    return new RetryingClusterClient(() -> List.of(gateway.server()));
  }
}
