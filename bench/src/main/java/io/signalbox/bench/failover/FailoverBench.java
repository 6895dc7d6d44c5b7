package io.signalbox.bench.failover;

import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Measures how long 500 active runs on three nodes take to resume after one node is killed with
 * SIGKILL. Every other kill hits the oldest node. With {@code --pauses}, the nodes are instead
 * paused repeatedly for up to a second, and none may be declared down. The exit code is 1 if a
 * guarantee is violated.
 */
public final class FailoverBench implements Benchmark {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration REST = Duration.ofSeconds(2);
  private static final Duration SETTLE = Duration.ofSeconds(3);
  // what a killed node had sent already arrives within this time
  private static final Duration IN_TRANSIT_GRACE = Duration.ofMillis(100);
  private static final int MAX_PAUSE_MILLIS = 1000;

  @Override
  public Set<String> options() {
    return Set.of("runs", "kills", "minutes", "seed");
  }

  @Override
  public Set<String> flags() {
    return Set.of("pauses");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    int runs = options.number("runs", 500);
    SplittableRandom random = new SplittableRandom(options.number("seed", 1));
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"));
        StepRecorder recorder = new StepRecorder();
        BenchCluster nodes =
            BenchCluster.start(
                scratch.folder().resolve("data"),
                postgres.createDatabase("failover"),
                List.of("-Xms512m", "-Xmn256m"),
                3)) {
      ActiveRuns activeRuns =
          ActiveRuns.start(
              nodes.running().getFirst().startServer(),
              recorder,
              runs,
              options.flag("pauses") ? REST.multipliedBy(3) : REST);
      FailoverResult outcome =
          options.flag("pauses")
              ? pauses(nodes, random, options.number("minutes", options.quick() ? 1 : 30))
              : kills(
                  nodes,
                  activeRuns,
                  recorder,
                  random,
                  options.number("kills", options.quick() ? 4 : 20));
      outcome =
          outcome.withViolations(
              activeRuns.lost(nodes.running().getFirst().startServer()),
              recorder.violations(),
              recorder);
      System.out.print(options.json() ? outcome.json() + "\n" : outcome.text());
      return outcome.passed() ? 0 : 1;
    }
  }

  private static FailoverResult kills(
      BenchCluster nodes,
      ActiveRuns activeRuns,
      StepRecorder recorder,
      SplittableRandom random,
      int kills)
      throws IOException, InterruptedException {
    List<Double> oldest = new ArrayList<>();
    List<Double> others = new ArrayList<>();
    for (int i = 0; i < kills; i++) {
      RetryPause.of(SETTLE);
      boolean first = i % 2 == 0;
      BenchCluster.Node node = nodes.running().get(first ? 0 : 1 + random.nextInt(2));
      nodes.kill(node);
      long killed = System.nanoTime();
      recorder.mark(killed + IN_TRANSIT_GRACE.toNanos());
      boolean all = activeRuns.awaitAllResumed(TIMEOUT);
      double seconds = all ? (recorder.lastResumeTime() - killed) / 1e9 : TIMEOUT.toSeconds();
      (first ? oldest : others).add(seconds);
      ProgressLog.print(
          "kill %d, node %d%s: %.1f s%s"
              .formatted(
                  i + 1,
                  node.index(),
                  first ? " (the oldest)" : "",
                  seconds,
                  all ? "" : ", only " + recorder.resumedRuns() + " runs went on"));
      nodes.restart(node.index());
    }
    return FailoverResult.ofKills(oldest, others);
  }

  private static FailoverResult pauses(BenchCluster nodes, SplittableRandom random, int minutes)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
    int pauses = 0;
    int falseDowns = 0;
    while (System.nanoTime() < end) {
      for (BenchCluster.Node node : nodes.running()) {
        if (!node.startServer().isAlive()) {
          falseDowns++;
          ProgressLog.print("node " + node.index() + " was taken for dead after pause " + pauses);
          nodes.kill(node);
          nodes.restart(node.index());
        }
      }
      BenchCluster.Node node = nodes.running().get(random.nextInt(nodes.running().size()));
      // as long as allowed every other time
      int millis = pauses % 2 == 0 ? MAX_PAUSE_MILLIS : 50 + random.nextInt(MAX_PAUSE_MILLIS - 50);
      node.startServer().signal("STOP");
      RetryPause.of(Duration.ofMillis(millis));
      node.startServer().signal("CONT");
      pauses++;
      RetryPause.of(Duration.ofMillis(random.nextInt(2000)));
    }
    return FailoverResult.ofPauses(minutes, pauses, falseDowns);
  }
}
