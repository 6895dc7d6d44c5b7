package io.signalbox.bench.outage;

import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkUsageException;
import io.signalbox.bench.kit.RetryingClusterClient;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.bench.traffic.BudgetedModelAccess;
import io.signalbox.bench.traffic.StandInModelServer;
import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.encryption.ContentKeyStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Sends budgeted model calls to three nodes while nodes and the database fail. Exits with 1 if a
 * call at a surviving node fails, if a killed node stalls one for more than two seconds, or if
 * usage or the budget differs from the provider's bill by more than the calls that are listed as
 * lost.
 */
public final class OutageBenchmark implements Benchmark {
  private static final long MAX_STALL_MILLIS = 2_000;
  private static final Duration WARM_STALL = Duration.ofMillis(400);
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(90);

  private record ScenarioResult(
      String scenario, boolean passed, OutageTrial.Calls calls, BillComparison bill) {
    String toText() {
      return String.format(
          Locale.ROOT,
          "%-10s %s: %d calls answered, failures %s, longest stall %d ms%n"
              + "           %d calls billed, %d logged, %d lost; bill $%.4f, usage $%.4f, budget $%.4f",
          scenario,
          passed ? "passed" : "FAILED",
          calls.answered(),
          calls.failures(),
          calls.longestStallMillis(),
          bill.billedCalls(),
          bill.loggedCalls(),
          bill.lostCalls(),
          bill.billed() / 1e6,
          bill.usage() / 1e6,
          bill.budget() / 1e6);
    }
  }

  @Override
  public Set<String> options() {
    return Set.of("scenarios", "rate");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    List<OutageScenario> scenarios =
        options
            .text("scenarios")
            .map(OutageScenario::parse)
            .orElse(List.of(OutageScenario.values()));
    int rate = options.number("rate", options.quick() ? 4 : 10);
    if (rate < 1 || rate > 200) {
      throw new BenchmarkUsageException(
          "--rate must be between 1 and 200, but it is " + rate + ".");
    }
    try (ScratchDirectory scratch = ScratchDirectory.create();
        StandInModelServer model = StandInModelServer.start();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"));
        BenchCluster cluster =
            BenchCluster.start(
                scratch.folder().resolve("data"),
                postgres.createDatabase("outage"),
                flags(model, scratch, options.quick()),
                3)) {
      model.setPace(NodeTraffic.PACE);
      RetryingClusterClient admin = RetryingClusterClient.of(cluster);
      String headers = BudgetedModelAccess.createKey(admin);
      List<ScenarioResult> results = new ArrayList<>();
      for (OutageScenario scenario : scenarios) {
        BillComparison before = BillComparison.read(model, admin);
        warmUp(cluster, headers, rate, options.quick() ? 2 : 15);
        OutageTrial.Calls calls =
            new OutageTrial(cluster, postgres, options.quick()).run(scenario, headers, rate);
        BillComparison bill = awaitAgreement(model, admin, before);
        // The quick form may share its machine, so it does not judge times.
        boolean isTimed =
            !options.quick()
                && (scenario == OutageScenario.KILL || scenario == OutageScenario.KILL_QUOTA);
        boolean passed =
            calls.answered() > 0
                && calls.failures().isEmpty()
                && bill.agrees()
                && (!isTimed || calls.longestStallMillis() <= MAX_STALL_MILLIS);
        results.add(new ScenarioResult(scenario.text(), passed, calls, bill));
        if (!options.json()) {
          System.out.println(results.getLast().toText());
        }
      }
      if (options.json()) {
        System.out.println(Json.tree(Map.of("scenarios", results)));
      }
      return results.stream().allMatch(ScenarioResult::passed) ? 0 : 1;
    }
  }

  private static List<String> flags(
      StandInModelServer model, ScratchDirectory scratch, boolean quick) throws IOException {
    Path masterKey = scratch.folder().resolve("content.key");
    ContentKeyStore.createKeyFile(masterKey);
    List<String> flags = new ArrayList<>(BudgetedModelAccess.systemProperties(model.address()));
    flags.addAll(
        List.of("-Xms512m", "-Xmn256m", "-D" + EntityKeyExchange.KEY_FILE + "=" + masterKey));
    if (quick) {
      flags.addAll(List.of("-XX:TieredStopAtLevel=1", "-Dsignalbox.cluster.acceptable-pause=10s"));
    }
    return flags;
  }

  /** A new node compiles for a while on the processors that all share, which is not the fault. */
  private static void warmUp(BenchCluster cluster, String headers, int rate, int maxRounds)
      throws IOException {
    int calmRounds = 0;
    for (int round = 0; round < maxRounds && calmRounds < 2; round++) {
      List<NodeTraffic> traffic =
          cluster.running().stream().map(it -> new NodeTraffic(it, headers, rate)).toList();
      try {
        RetryPause.of(Duration.ofSeconds(3));
      } finally {
        traffic.forEach(NodeTraffic::stop);
        for (NodeTraffic it : traffic) {
          it.close();
        }
      }
      boolean isCalm = traffic.stream().allMatch(it -> it.longestStall().compareTo(WARM_STALL) < 0);
      calmRounds = isCalm ? calmRounds + 1 : 0;
    }
  }

  /** Lost calls and spooled calls are recorded some time after the fault. */
  private static BillComparison awaitAgreement(
      StandInModelServer model, RetryingClusterClient admin, BillComparison before)
      throws IOException {
    long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
    BillComparison previous = before;
    while (true) {
      BillComparison now = BillComparison.read(model, admin);
      if ((now.equals(previous) && now.since(before).agrees())
          || System.nanoTime() - deadline > 0) {
        return now.since(before);
      }
      previous = now;
      RetryPause.of(Duration.ofSeconds(3));
    }
  }
}
