package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.partitions.FaultTraps.Moment;
import io.signalbox.bench.partitions.FaultTraps.Point;
import io.signalbox.bench.promise.ClusterAccess;
import io.signalbox.bench.promise.StandInServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Runs the partition test in a process with its own network, mount and process namespaces, so that
 * nothing remains when it ends.
 */
public final class PartitionTestRunner {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(15);

  private final BenchmarkOptions options;
  private final PartitionTestPlan plan;
  private final Path folder;
  private final PartitionTestReport report;
  private final FaultTraps traps = new FaultTraps();

  private PartitionTestRunner(BenchmarkOptions options) {
    this.options = options;
    this.plan = PartitionTestPlan.of(options);
    this.folder = Path.of(options.text("keep").orElseThrow());
    this.report = new PartitionTestReport(plan.seed(), folder);
  }

  /** Takes the benchmark's options, which include {@code --seed} and {@code --keep}. */
  public static void main(String[] args) throws InterruptedException, IOException {
    System.setProperty("logback.configurationFile", "bench-log.xml");
    PartitionsBench bench = new PartitionsBench();
    BenchmarkOptions options =
        BenchmarkOptions.parse(List.of(args), bench.options(), bench.flags());
    PartitionTestRunner runner = new PartitionTestRunner(options);
    try {
      runner.run();
    } catch (IOException | RuntimeException e) {
      e.printStackTrace(System.err);
      runner.report.addShortfall("The test was aborted: " + e.getMessage());
    }
    System.exit(runner.report.print(options.json())); // Threads and processes are still running.
  }

  private void run() throws IOException, InterruptedException {
    Set<FaultKind> kinds = availableKinds();
    VirtualNetwork.create();
    Optional<String> from = options.text("from");
    NodeBuild first = from.isPresent() ? NodeBuild.in(Path.of(from.get())) : NodeBuild.CURRENT;
    FaultInjectionCluster cluster = new FaultInjectionCluster(folder, plan.nodes(), traps, options);
    ProgressLog.print("starting the nodes from " + first.name());
    cluster.start(first);
    if (!cluster.awaitWhole(START_TIMEOUT)) {
      throw new IOException("The nodes did not start. See their logs for the cause.");
    }
    TestRounds rounds = new TestRounds(workloads(cluster), report);
    if (from.isPresent()) {
      new UpgradeScenario(cluster, rounds, report).run(first, options.flag("rollback"));
    }
    if (plan.length().isPositive()) {
      new FaultCampaign(plan, kinds, cluster, report).run(rounds);
    }
    report.count("nodesStartedAgain", cluster.restartCount());
    cluster
        .client()
        .unexpectedStatuses()
        .forEach((it, n) -> report.count("askedAgainAfter", it, n));
    if (report.kills() < plan.kills().orElse(0)) {
      report.addShortfall("Only %d nodes were killed.".formatted(report.kills()));
    }
  }

  private List<TestRounds.Workload> workloads(FaultInjectionCluster cluster)
      throws IOException, InterruptedException {
    StandInServer standIns =
        StandInServer.start(
            new InetSocketAddress(VirtualHost.OUTSIDE.inetAddress(), 0),
            Optional.empty(),
            (moment, node) ->
                switch (moment) {
                  case BEFORE_EFFECT -> traps.pass(new Moment(Point.BEFORE_EFFECT, node));
                  case AFTER_EFFECT -> traps.pass(new Moment(Point.AFTER_EFFECT, node));
                  case BEFORE_MODEL_ANSWER -> traps.pass(new Moment(Point.MODEL_ANSWER, node));
                });
    ClusterAccess access = new ClusterAccess(cluster::addresses, FaultInjectionCluster.KEY);
    access.separateTeams();
    return List.of(
        new HistoryWorkload(plan, access, standIns, report),
        WorkflowWorkload.deploy(cluster, Math.ceilDiv(plan.callers(), 4), report));
  }

  private Set<FaultKind> availableKinds() throws IOException, InterruptedException {
    Set<FaultKind> kinds = EnumSet.allOf(FaultKind.class);
    plan.only().ifPresent(kinds::retainAll);
    plan.only().ifPresent(named -> named.forEach(report::scheduled));
    if (plan.nodes() == 1) {
      kinds.remove(FaultKind.SPLIT);
    }
    if (FakeNodeClock.library().isEmpty() && kinds.remove(FaultKind.WRONG_CLOCK)) {
      report.leaveOut("wrong clocks: libfaketime is not installed (package faketime)");
    }
    if (!VirtualNetwork.supportsPacketLoss() && kinds.remove(FaultKind.PACKET_LOSS)) {
      report.leaveOut("packet loss: nft is not installed (package nftables)");
    }
    kinds.forEach(it -> report.count("faultsByKind", it.text(), 0));
    return kinds;
  }
}
