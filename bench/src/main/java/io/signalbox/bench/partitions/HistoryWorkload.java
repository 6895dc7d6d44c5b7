package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.partitions.TestRounds.Builds;
import io.signalbox.bench.promise.ClusterAccess;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistoryStory;
import io.signalbox.bench.promise.InputCounts;
import io.signalbox.bench.promise.LiveHistory;
import io.signalbox.bench.promise.PromiseChecker;
import io.signalbox.bench.promise.StandInServer;
import io.signalbox.bench.promise.Violation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Plays the simulator's random histories over HTTP, and judges them by the same four rules. */
final class HistoryWorkload implements TestRounds.Workload {
  /**
   * A history answers its open waits for this long while the faults go on. Many effects follow an
   * approval, and would otherwise never meet a fault.
   */
  private static final Duration EARLY_SETTLE_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration SET_UP_RETRY = Duration.ofSeconds(2);

  private final PartitionTestPlan plan;
  private final ClusterAccess access;
  private final StandInServer standIns;
  private final PartitionTestReport report;
  private final Random seeds;
  private final ClientThreads clients;
  private final Semaphore readers;
  private final Queue<Played> played = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isStopped = new AtomicBoolean();
  private final AtomicInteger keptHistories = new AtomicInteger();

  private record Played(long seed, LiveHistory history) {}

  HistoryWorkload(
      PartitionTestPlan plan,
      ClusterAccess access,
      StandInServer standIns,
      PartitionTestReport report) {
    this.plan = plan;
    this.access = access;
    this.standIns = standIns;
    this.report = report;
    this.seeds = new Random(plan.seed());
    this.clients = new ClientThreads(report);
    this.readers = new Semaphore(plan.callers());
  }

  @Override
  public void start() {
    isStopped.set(false);
    for (int i = 0; i < plan.callers(); i++) {
      clients.start(
          "A player",
          () -> {
            while (!isStopped.get()) {
              play(plan.history().orElseGet(() -> seeds.nextLong(0, 1_000_000_000_000L)));
            }
          });
    }
  }

  private void play(long seed) throws InterruptedException {
    LiveHistory history;
    try {
      history = LiveHistory.setUp(access, standIns, History.of(seed));
    } catch (IOException e) {
      ProgressLog.print("History %d could not be set up: %s".formatted(seed, e.getMessage()));
      report.count("historiesNotSetUp", 1);
      Thread.sleep(SET_UP_RETRY);
      return;
    }
    played.add(new Played(seed, history));
    history.play();
    if (!isStopped.get()) {
      history.settle(EARLY_SETTLE_TIMEOUT);
    }
  }

  @Override
  public void stop() {
    isStopped.set(true);
  }

  @Override
  public void judge(Countdown time, Builds builds) throws InterruptedException {
    clients.join();
    if (builds == Builds.CURRENT_THEN_EARLIER) {
      played.forEach(
          it -> clients.start("The end of history " + it.seed(), () -> finish(it, time)));
      clients.join();
    } else {
      judgeAll(time);
    }
    access.verify().forEach(it -> report.addViolation("verify", it));
  }

  /**
   * After a rollback, the earlier release must finish and read all work. The history is judged in
   * the next round, through this build's readers.
   */
  private void finish(Played one, Countdown time) throws InterruptedException {
    one.history().settle(time.remaining());
    Evidence evidence = limited(() -> one.history().collect(Duration.ZERO));
    Stream.concat(evidence.unfinished().stream(), evidence.reports().problems().stream())
        .forEach(
            it ->
                report.addViolation(
                    "a rollback finishes and reads all work",
                    "%s [history %d]".formatted(it, one.seed())));
  }

  private void judgeAll(Countdown time) throws InterruptedException {
    InputCounts inputs = new InputCounts();
    for (Played one : played) {
      clients.start("The check of history " + one.seed(), () -> judge(one, time, inputs));
    }
    played.clear();
    clients.join();
    inputs.asMap().forEach((name, times) -> report.count("inputs", name, times));
  }

  private void judge(Played one, Countdown time, InputCounts inputs)
      throws IOException, InterruptedException {
    try (LiveHistory history = one.history()) {
      // A limit on readers keeps the check from overloading the nodes. A history that has to wait
      // does so without a permit, and backs off.
      if (!limited(() -> history.settle(Duration.ZERO))) {
        history.settle(time.remaining());
      }
      Evidence evidence = limited(() -> history.collect(Duration.ZERO));
      if (!PromiseChecker.check(evidence).isEmpty()) {
        evidence = history.collect();
      }
      inputs.add(evidence);
      record(one.seed(), evidence);
    }
  }

  private <T> T limited(Supplier<T> reading) throws InterruptedException {
    readers.acquire();
    try {
      return reading.get();
    } finally {
      readers.release();
    }
  }

  private void record(long seed, Evidence evidence) throws IOException {
    report.count("histories", 1);
    report.count("payments", evidence.deliveries().stream().filter(it -> it.paid()).count());
    report.count("modelCalls", evidence.modelCalls().size());
    List<Violation> violations = PromiseChecker.check(evidence);
    if (!violations.isEmpty()) {
      String file =
          report.keep(
              "history-%d-%d".formatted(seed, keptHistories.incrementAndGet()),
              HistoryStory.tell(evidence) + "\n\n" + evidence);
      for (Violation it : violations) {
        report.addViolation(
            it.rule().name().toLowerCase(Locale.ROOT).replace('_', ' ') + " (" + it.name() + ")",
            "%s [history %d, %s]".formatted(it.story(), seed, file));
      }
    }
  }
}
