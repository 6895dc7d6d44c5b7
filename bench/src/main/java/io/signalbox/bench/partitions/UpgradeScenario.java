package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.partitions.PartitionTestClient.ApiRequest;
import io.signalbox.bench.partitions.TestRounds.Builds;
import java.io.IOException;
import java.time.Duration;

/**
 * Takes a cluster of an earlier release to this build under traffic, one node at a time, and
 * finalizes the upgrade. Each stage is a round of its own. After a rollback, the earlier release
 * must therefore finish and read the work that this build began.
 */
final class UpgradeScenario {
  /** Traffic runs for this long on each mixture of builds. */
  private static final Duration TRAFFIC = Duration.ofSeconds(15);

  /** Traffic also runs while a node stops and starts, so a single build needs only this long. */
  private static final Duration LEAD_TIME = Duration.ofSeconds(5);

  private static final Duration FINALIZE_TIMEOUT = Duration.ofMinutes(3);

  private final FaultInjectionCluster cluster;
  private final TestRounds rounds;
  private final PartitionTestReport report;

  UpgradeScenario(FaultInjectionCluster cluster, TestRounds rounds, PartitionTestReport report) {
    this.cluster = cluster;
    this.rounds = rounds;
    this.report = report;
  }

  void run(NodeBuild earlier, boolean withRollback) throws IOException, InterruptedException {
    rounds.play("upgrade", Builds.EARLIER_THEN_CURRENT, () -> roll(NodeBuild.CURRENT, "upgrade"));
    if (withRollback) {
      rounds.play("rollback", Builds.CURRENT_THEN_EARLIER, () -> roll(earlier, "rollback"));
      rounds.play(
          "second upgrade", Builds.EARLIER_THEN_CURRENT, () -> roll(NodeBuild.CURRENT, "upgrade"));
    }
    rounds.play("finalize", Builds.ONLY_CURRENT, this::finalizeUpgrade);
    if (report.json().path("historiesNotSetUp").asLong() > 0) {
      report.addShortfall("A history could not be set up, although no fault was injected.");
    }
  }

  private void roll(NodeBuild build, String direction) throws IOException, InterruptedException {
    int plannedRestarts = cluster.restartCount() + cluster.hosts().size();
    Thread.sleep(LEAD_TIME);
    for (VirtualHost host : cluster.hosts()) {
      ProgressLog.print("replacing %s with %s".formatted(host.text(), build.name()));
      if (!cluster.replace(host, build)) {
        report.addViolation("a node stops", host.text() + " did not stop in time and was killed.");
      }
      cluster.requireWhole(report);
      report.count("faultsByKind", direction, 1);
      Thread.sleep(host == cluster.hosts().getLast() ? LEAD_TIME : TRAFFIC);
    }
    if (cluster.restartCount() > plannedRestarts) {
      report.addViolation(
          "no other node stops", "A node stopped itself during the " + direction + ".");
    }
  }

  private void finalizeUpgrade() throws IOException, InterruptedException {
    Thread.sleep(LEAD_TIME);
    Countdown time = Countdown.of(FINALIZE_TIMEOUT);
    cluster
        .client()
        .retryUntil(
            ApiRequest.post("/v1/cluster/upgrade/finalize", "", ""),
            it -> it.status() == 200 && it.body().path("finalized").asBoolean(),
            time::isOver)
        .ifPresentOrElse(
            it -> {
              ProgressLog.print("finalized at format level " + it.body().path("level"));
              report.count("faultsByKind", "finalize", 1);
            },
            () -> report.addViolation("an upgrade ends", "The upgrade could not be finalized."));
    Thread.sleep(TRAFFIC.multipliedBy(2));
  }
}
