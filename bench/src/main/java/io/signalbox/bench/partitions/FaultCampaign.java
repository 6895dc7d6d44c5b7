package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.partitions.FaultKind.Severity;
import io.signalbox.bench.partitions.FaultSchedule.ScheduledFault;
import io.signalbox.bench.partitions.VirtualNetwork.Link;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * Applies the schedule in rounds. A step begins when the cluster is whole again, so a slow machine
 * gets fewer faults instead of nodes that never start. The test goes into overtime while it lacks
 * kills or a scheduled kind of fault.
 */
final class FaultCampaign {
  private static final Duration CALM = Duration.ofSeconds(3);
  private static final Duration SELF_STOP_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration DEFAULT_KILL_INTERVAL = Duration.ofSeconds(30);
  private static final Duration MIN_OVERTIME = Duration.ofMinutes(3);

  /** Kills are paced to be complete after this share of the time, in case the machine gets busy. */
  private static final double KILL_PACE = 0.8;

  /** Beyond this backlog, every second kill hits all nodes, whose starts then overlap. */
  private static final int MAX_OVERDUE_KILLS = 8;

  /** Beyond this backlog, every step ends with the death of the nodes that have survived it. */
  private static final int MAX_OVERDUE_KILLS_WITH_SURVIVORS = 16;

  /** A test of at least this length fails unless every kind of fault has fired. */
  private static final Duration COMPLETE_LENGTH = Duration.ofMinutes(30);

  /** A shorter test has time for the long cut from the database only if it names that fault. */
  private static final Duration LONG_CUT_LENGTH = Duration.ofMinutes(10);

  private final PartitionTestPlan plan;
  private final FaultInjectionCluster cluster;
  private final FaultSchedule schedule;
  private final PartitionTestReport report;
  private final Set<FaultKind> kinds;
  private boolean mustCheckMinority;
  private boolean mustCheckLostDatabase;
  private boolean mayKillAll = true;

  FaultCampaign(
      PartitionTestPlan plan,
      Set<FaultKind> kinds,
      FaultInjectionCluster cluster,
      PartitionTestReport report) {
    this.plan = plan;
    this.cluster = cluster;
    this.schedule = new FaultSchedule(plan.seed(), kinds, cluster.hosts());
    this.report = report;
    this.kinds = Set.copyOf(kinds);
    this.mustCheckMinority = kinds.contains(FaultKind.SPLIT);
    this.mustCheckLostDatabase =
        kinds.contains(FaultKind.NO_DATABASE)
            && plan.nodes() > 1
            && (plan.only().isPresent() || plan.length().compareTo(LONG_CUT_LENGTH) >= 0);
  }

  /** Partitions one node from the others, and reports it if the node does not stop itself. */
  private void checkMinorityStops() throws IOException, InterruptedException {
    VirtualHost host = cluster.hosts().get(Math.floorMod(plan.seed(), cluster.hosts().size()));
    List<Link> links = Link.between(host, cluster.hosts().stream());
    int starts = cluster.node(host).startCount();
    Countdown time = Countdown.of(SELF_STOP_TIMEOUT);
    VirtualNetwork.cut(0, links);
    while (cluster.node(host).startCount() == starts && !time.isOver()) {
      Thread.sleep(Duration.ofMillis(100));
    }
    VirtualNetwork.heal(0, links);
    report.fired(FaultKind.SPLIT);
    if (cluster.node(host).startCount() == starts) {
      report.addViolation(
          "a minority stops", host.text() + " was cut off from both others and kept running.");
    } else {
      ProgressLog.print(
          "%s, cut off from both others, stopped itself after %d s"
              .formatted(host.text(), time.elapsed().toSeconds()));
    }
    cluster.requireWhole(report);
  }

  void run(TestRounds rounds) throws IOException, InterruptedException {
    if (plan.length().compareTo(COMPLETE_LENGTH) >= 0) {
      kinds.forEach(report::scheduled);
    }
    Countdown test = Countdown.of(plan.length());
    Countdown withOvertime =
        Countdown.of(plan.length().plus(plan.length().dividedBy(4)).plus(MIN_OVERTIME));
    while (!test.isOver() || (isIncomplete() && !withOvertime.isOver())) {
      Countdown round = Countdown.of(TestRounds.nextLength(plan, test));
      Countdown longest = Countdown.of(plan.round().multipliedBy(3).dividedBy(2));
      rounds.play(
          "faults",
          TestRounds.Builds.ONLY_CURRENT,
          () -> {
            if (mustCheckLostDatabase) {
              mustCheckLostDatabase = false;
              int index = Math.floorMod(plan.seed(), plan.nodes());
              new LostDatabaseCheck(cluster, cluster.hosts().get(index)).run(report);
            }
            if (mustCheckMinority) {
              mustCheckMinority = false;
              checkMinorityStops();
            }
            do {
              Thread.sleep(CALM);
              playStep(test);
            } while (!round.isOver()
                || (test.isOver()
                    && isIncomplete()
                    && !longest.isOver()
                    && !withOvertime.isOver()));
            cluster.traps().releaseHeld();
          });
    }
  }

  private void playStep(Countdown test) throws IOException, InterruptedException {
    Map<SupervisedNode, Integer> starts =
        cluster.hosts().stream()
            .map(cluster::node)
            .collect(Collectors.toMap(it -> it, SupervisedNode::startCount));
    applyStep(nextStep(test));
    report.count("kills", cluster.killCount() - report.kills());
    if (kinds.contains(FaultKind.KILL_ALL) && isBehind(test, MAX_OVERDUE_KILLS_WITH_SURVIVORS)) {
      killSurvivors(starts);
    }
    Countdown healing = Countdown.of(Duration.ZERO);
    cluster.requireWhole(report);
    ProgressLog.print(
        "the cluster was whole after %d s; %d kills in %d s"
            .formatted(healing.elapsed().toSeconds(), report.kills(), test.elapsed().toSeconds()));
  }

  /** A node that is only starting has no work to lose, so it is left alone. */
  private void killSurvivors(Map<SupervisedNode, Integer> starts) throws InterruptedException {
    int kills = 0;
    for (Map.Entry<SupervisedNode, Integer> node : starts.entrySet()) {
      if (node.getKey().startCount() == node.getValue() && node.getKey().kill(Duration.ZERO)) {
        kills++;
      }
    }
    if (kills > 0) {
      ProgressLog.print("the kills are far behind, so the remaining nodes were killed too");
      report.count("kills", kills);
      report.fired(FaultKind.KILL_ALL);
    }
  }

  private boolean isIncomplete() {
    return !report.neverFired().isEmpty() || report.kills() < plan.kills().orElse(0);
  }

  private List<ScheduledFault> nextStep(Countdown test) {
    if (mayKillAll && isBehind(test, MAX_OVERDUE_KILLS)) {
      schedule.putNext(FaultKind.KILL_ALL);
    }
    // Near the end, a kind that has never fired takes precedence over the kills.
    boolean mustEndanger =
        reserveLeft(test) < 1
            && report.neverFired().stream().anyMatch(it -> it.severity() == Severity.ENDANGERS);
    List<ScheduledFault> step =
        schedule.nextStep(!mustEndanger && (overdueKills(test) > 0 || test.isOver()));
    mayKillAll =
        step.stream()
            .map(ScheduledFault::kind)
            .anyMatch(it -> it.severity() == Severity.KILLS && it != FaultKind.KILL_ALL);
    return step;
  }

  /** Once all required kills are due, the tolerated backlog shrinks to none at the test's end. */
  private boolean isBehind(Countdown test, int tolerated) {
    return overdueKills(test) > tolerated * (plan.kills().isPresent() ? reserveLeft(test) : 1);
  }

  /** Returns the unused share of the time that follows {@link #KILL_PACE}, from 1 down to 0. */
  private static double reserveLeft(Countdown test) {
    return Math.min(1, ratio(test.remaining(), test.length()) / (1 - KILL_PACE));
  }

  private double overdueKills(Countdown test) {
    double share = ratio(test.elapsed(), test.length());
    double due =
        plan.kills()
            .map(it -> it * Math.min(1, share / KILL_PACE))
            .orElse(share < 1 ? ratio(test.elapsed(), DEFAULT_KILL_INTERVAL) : 0);
    return due - report.kills();
  }

  private static double ratio(Duration one, Duration other) {
    return (double) one.toMillis() / other.toMillis();
  }

  private void applyStep(List<ScheduledFault> step) throws InterruptedException {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Boolean>> results =
          threads.invokeAll(
              step.stream()
                  .<Callable<Boolean>>map(it -> new FaultInjector(cluster, it)::inject)
                  .toList());
      for (int i = 0; i < step.size(); i++) {
        FaultKind kind = step.get(i).kind();
        report.scheduled(kind);
        if (results.get(i).state() == Future.State.FAILED) {
          report.addFailure("The fault " + kind.text(), results.get(i).exceptionNow());
        } else if (results.get(i).resultNow()) {
          report.fired(kind);
        } else {
          ProgressLog.print(kind.text() + " found no moment to strike");
          if (report.neverFired().contains(kind)) {
            schedule.putNext(kind);
          }
        }
      }
    }
  }
}
