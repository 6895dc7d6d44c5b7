package io.signalbox.bench.rolling;

import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.BenchmarkUsageException;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.RetryingClusterClient;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.bench.traffic.BudgetedModelAccess;
import io.signalbox.bench.traffic.StandInModelServer;
import io.signalbox.bench.traffic.TokenPace;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Gracefully restarts each of three nodes while long model streams are open. Exits with 1 if a
 * stream breaks or is never answered, or if no stream was open on a node when it was stopped.
 */
public final class RollingStreamsBenchmark implements Benchmark {
  private static final Duration TOKEN_INTERVAL = Duration.ofMillis(200);

  /** The default stop timeout must cover twice the longest call plus ten seconds. */
  private static final int MAX_STREAM_SECONDS = 70;

  @Override
  public Set<String> options() {
    return Set.of("streams", "seconds");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    int streams = options.number("streams", options.quick() ? 12 : 100);
    int seconds = options.number("seconds", options.quick() ? 10 : 60);
    if (streams < 6 || seconds < 1 || seconds > MAX_STREAM_SECONDS) {
      throw new BenchmarkUsageException(
          "--streams must be at least 6 and --seconds between 1 and %d, but they are %d and %d."
              .formatted(MAX_STREAM_SECONDS, streams, seconds));
    }
    Duration length = Duration.ofSeconds(seconds);
    TokenPace pace =
        new TokenPace(TOKEN_INTERVAL, (int) length.dividedBy(TOKEN_INTERVAL), TOKEN_INTERVAL);
    try (ScratchDirectory scratch = ScratchDirectory.create();
        StandInModelServer model = StandInModelServer.start();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"));
        BenchCluster cluster =
            BenchCluster.start(
                scratch.folder().resolve("data"),
                postgres.createDatabase("streams"),
                flags(model, options.quick()),
                3)) {
      model.setPace(pace);
      String headers = BudgetedModelAccess.createKey(RetryingClusterClient.of(cluster));
      BenchmarkResults results = new BenchmarkResults();
      RollingStreamLoad load =
          new RollingStreamLoad(cluster, headers, pace, streams, length.dividedBy(3));
      boolean passed;
      try (load) {
        RetryPause.of(length.dividedBy(2));
        passed = restartAll(cluster, load, length, results);
      }
      for (RollingStreamLoad.StreamOutcome outcome : RollingStreamLoad.StreamOutcome.values()) {
        String name = outcome.name().toLowerCase(Locale.ROOT);
        results.count(name + "OutsideJobs", load.count(false, outcome));
        results.count(name + "InJobs", load.count(true, outcome));
      }
      results.count("callsReceivedByTheModel", model.calls());
      results.put("dollarsSpent", BudgetedModelAccess.spent(RetryingClusterClient.of(cluster)));
      results.print(options);
      return passed && load.allCompleted() ? 0 : 1;
    }
  }

  private static List<String> flags(StandInModelServer model, boolean quick) {
    List<String> flags =
        new ArrayList<>(
            List.of("-Xms512m", "-Xmn256m", "-XX:TieredStopAtLevel=" + (quick ? 1 : 4)));
    // Three nodes that start together overload a small machine and would miss heartbeats.
    // The quick form also shares the machine with other tests.
    flags.add("-Dsignalbox.cluster.acceptable-pause=" + (quick ? "10s" : "3s"));
    flags.addAll(BudgetedModelAccess.systemProperties(model.address()));
    return flags;
  }

  /** Restarts the nodes, oldest first, and returns whether each had streams when it was stopped. */
  private static boolean restartAll(
      BenchCluster cluster, RollingStreamLoad load, Duration length, BenchmarkResults results)
      throws IOException {
    boolean allHadStreams = true;
    for (BenchCluster.Node node : cluster.running()) {
      long deadline = System.nanoTime() + length.multipliedBy(3).toNanos();
      while (load.openStreams(node) == 0 && System.nanoTime() < deadline) {
        RetryPause.of(TOKEN_INTERVAL);
      }
      long open = load.openStreams(node);
      allHadStreams &= open > 0;
      double seconds = cluster.stop(node).toMillis() / 1e3;
      ProgressLog.print(
          "node %d left in %.1f s with %d streams".formatted(node.index(), seconds, open));
      results.count("streamsAtStopOfNode" + node.index(), open);
      results.put("secondsToStopNode" + node.index(), seconds);
      cluster.restart(node.index());
      RetryPause.of(length.dividedBy(3));
    }
    return allHadStreams;
  }
}
