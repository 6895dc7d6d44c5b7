package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.ProgressLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Divides a test into rounds. Each round is judged and then forgotten, so a violation shows within
 * minutes and the memory does not grow.
 */
final class TestRounds {
  /**
   * All work must end within this time after the last fault. It covers the lease of a lost call and
   * a timer that was set by a wrong clock.
   */
  private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(6);

  private final List<Workload> workloads;
  private final PartitionTestReport report;
  private int number;

  /** The builds that serve during a round. */
  enum Builds {
    ONLY_CURRENT,
    EARLIER_THEN_CURRENT,
    CURRENT_THEN_EARLIER
  }

  /** Clients that work during a round and add their findings to the report. */
  interface Workload {
    /** Starts the clients. */
    void start();

    /** Lets the clients begin nothing new. It returns at once. */
    void stop();

    /** Waits until the round's work has ended or the time is over, and judges it. */
    void judge(Countdown time, Builds builds) throws IOException, InterruptedException;
  }

  /** What happens to the cluster during a round. It returns when no fault remains. */
  @FunctionalInterface
  interface Events {
    void happen() throws IOException, InterruptedException;
  }

  TestRounds(List<Workload> workloads, PartitionTestReport report) {
    this.workloads = List.copyOf(workloads);
    this.report = report;
  }

  /** Returns the length of the next round. The last one takes up a short remainder. */
  static Duration nextLength(PartitionTestPlan plan, Countdown test) {
    Duration remaining = test.remaining();
    return remaining.compareTo(plan.round().multipliedBy(3).dividedBy(2)) < 0
        ? remaining
        : plan.round();
  }

  void play(String name, Builds builds, Events events) throws IOException, InterruptedException {
    ProgressLog.print("round %d: %s".formatted(++number, name));
    workloads.forEach(Workload::start);
    events.happen();
    workloads.forEach(Workload::stop);
    ProgressLog.print("waiting for all work to end");
    Countdown time = Countdown.of(SETTLE_TIMEOUT);
    for (Workload workload : workloads) {
      try {
        workload.judge(time, builds);
      } catch (IOException | RuntimeException e) {
        report.addFailure("The check of round " + number, e);
      }
    }
    report.count("rounds", 1);
    report.save();
    ProgressLog.print(
        "round %d was judged in %d s; %s"
            .formatted(number, time.elapsed().toSeconds(), report.summary()));
  }
}
