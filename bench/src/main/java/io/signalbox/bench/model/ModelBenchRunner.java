package io.signalbox.bench.model;

import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.traffic.CallTally;
import io.signalbox.bench.traffic.ChatTrafficClient;
import io.signalbox.bench.traffic.StandInModelServer;
import io.signalbox.bench.traffic.TokenPace;
import io.signalbox.bench.traffic.TrafficGenerator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Measures the direct calls and then one gateway at a time, each with the same traffic. */
final class ModelBenchRunner {
  private static final int SMALL_BYTES = 1_000;
  private static final int LARGE_BYTES = 100_000;
  private static final int SMALL_RATE = 350;
  private static final int LARGE_RATE = 50;
  private static final int COLD_RATE = 150;
  private static final int SUSTAINED_RATE = 1_000;
  private static final int SATURATING_CALLERS = 64;
  private static final long SEED = 1;
  private static final Duration REST = Duration.ofSeconds(1);
  private static final TokenPace WARM_UP_PACE =
      new TokenPace(Duration.ofMillis(100), 100, Duration.ofMillis(5));

  private final ModelBenchPlan plan;
  private final StandInModelServer model;
  private final Path scratch;
  private final List<WorkloadResult> results = new ArrayList<>();
  private final List<DatabaseGrowth> growths = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private int capacity;

  ModelBenchRunner(ModelBenchPlan plan, StandInModelServer model, Path scratch) {
    this.plan = plan;
    this.model = model;
    this.scratch = scratch;
  }

  ModelBenchReport run() throws IOException, InterruptedException {
    measureDirect();
    List<ModelTarget> targets = new ArrayList<>();
    if (plan.gateways().contains(ModelBenchPlan.SIGNALBOX)) {
      try {
        measureSignalbox();
      } catch (IOException e) {
        targets.add(
            new ModelTarget(
                "Signalbox completes the benchmark", ModelTarget.Verdict.MISSED, e.toString()));
      }
    }
    for (PeerGateway peer : plan.peers()) {
      try (MeasuredGateway gateway = peer.start(model.address(), scratch)) {
        measure(peer.id(), gateway, plan.comparedWorkloads());
      } catch (IOException e) {
        notes.add(peer.id() + " was not measured. " + e.getMessage());
      }
    }
    targets.addAll(ModelTarget.judge(results, growths));
    return new ModelBenchReport(results, growths, targets, notes);
  }

  private void measureDirect() throws IOException, InterruptedException {
    if (plan.comparedWorkloads().isEmpty()) {
      return;
    }
    TrafficGenerator traffic =
        new TrafficGenerator(new ChatTrafficClient.Target(model.address(), ""), model, SEED);
    // This warms up the clients and the stand-in model.
    warmUp(ModelBenchPlan.DIRECT, traffic, plan.warmUp().dividedBy(3));
    for (ModelWorkload workload : plan.comparedWorkloads()) {
      TimedLoad load = send(ModelBenchPlan.DIRECT, workload, traffic);
      results.add(
          new WorkloadResult(
              workload.id(), ModelBenchPlan.DIRECT, load.calls(), 0, 0, null, load.cores()));
    }
  }

  private void measureSignalbox() throws IOException, InterruptedException {
    List<ModelWorkload> loads =
        plan.workloads().stream().filter(it -> !it.measuresGrowth()).toList();
    if (loads.contains(ModelWorkload.COLD)) {
      // This start creates the key, so that the next one is measured from its first request.
      SignalboxUnderTest.start(scratch.resolve("load"), model.address(), Optional.empty()).close();
    }
    if (!loads.isEmpty()) {
      try (SignalboxUnderTest gateway =
          SignalboxUnderTest.start(scratch.resolve("load"), model.address(), plan.recording())) {
        notes.add("signalbox ran with " + gateway.jvmOptions() + ".");
        measure(ModelBenchPlan.SIGNALBOX, gateway, loads);
        double spent = gateway.spent();
        if (spent <= 0) {
          throw new IOException("The budget counted no money, so it did not apply to the calls.");
        }
        notes.add(String.format(Locale.ROOT, "signalbox counted $%.2f against the budget.", spent));
      }
    }
    if (plan.workloads().stream().anyMatch(ModelWorkload::measuresGrowth)) {
      // A new database has no free space from earlier load that could hide growth.
      try (SignalboxUnderTest gateway =
          SignalboxUnderTest.start(
              scratch.resolve("turns"),
              model.address(),
              plan.recording().filter(_ -> loads.isEmpty()))) {
        TrafficGenerator traffic = new TrafficGenerator(gateway.target(), model, SEED);
        growths.addAll(DatabaseGrowth.measure(gateway, traffic, plan));
      }
    }
  }

  private void measure(String name, MeasuredGateway gateway, List<ModelWorkload> workloads)
      throws IOException, InterruptedException {
    TrafficGenerator traffic = new TrafficGenerator(gateway.target(), model, SEED + 1);
    if (workloads.contains(ModelWorkload.COLD)) {
      measure(name, gateway, ModelWorkload.COLD, traffic);
    }
    warmUp(name, traffic, plan.warmUp());
    gateway.settle();
    // The number of warm-up rounds may differ, and the measured traffic must not.
    traffic = new TrafficGenerator(gateway.target(), model, SEED + 2);
    for (ModelWorkload workload : workloads) {
      if (workload == ModelWorkload.OVERLOAD) {
        capacity = traffic.capacity(SATURATING_CALLERS, SMALL_BYTES, plan.duration().dividedBy(2));
        notes.add(
            "%s answered %d calls/s for %d callers.".formatted(name, capacity, SATURATING_CALLERS));
      }
      if (workload != ModelWorkload.COLD) {
        measure(name, gateway, workload, traffic);
      }
    }
  }

  private void measure(
      String name, MeasuredGateway gateway, ModelWorkload workload, TrafficGenerator traffic)
      throws IOException, InterruptedException {
    ProcessUsage before = gateway.usage();
    double databaseBefore = databaseCpuMs(gateway);
    TimedLoad load = send(name, workload, traffic);
    double residentMiB = gateway.usage().residentMiB();
    // Work that a gateway postpones until after its answers belongs to their cost.
    Thread.sleep(REST);
    gateway.settle();
    CallTally.Totals calls = load.calls();
    int answered = Math.max(1, calls.answered());
    Optional<CallTally.Totals> direct =
        results.stream()
            .filter(it -> it.workload().equals(workload.id()))
            .filter(it -> it.gateway().equals(ModelBenchPlan.DIRECT))
            .map(WorkloadResult::calls)
            .findFirst();
    // The open streams have no direct calls, so the model's own delay is subtracted.
    double delayMs =
        workload == ModelWorkload.OPEN ? (double) TokenPace.AGENT.firstToken().toMillis() : 0;
    results.add(
        new WorkloadResult(
            workload.id(),
            name,
            calls,
            calls.p50Ms() - direct.map(CallTally.Totals::p50Ms).orElse(delayMs),
            calls.p99Ms() - direct.map(CallTally.Totals::p99Ms).orElse(delayMs),
            new WorkloadResult.CallCost(
                (gateway.usage().cpuMs() - before.cpuMs()) / answered,
                (databaseCpuMs(gateway) - databaseBefore) / answered,
                residentMiB),
            load.cores()));
  }

  private static double databaseCpuMs(MeasuredGateway gateway) throws IOException {
    return gateway.databaseUsage().map(ProcessUsage::cpuMs).orElse(0.0);
  }

  /** Sends rounds of about ten seconds with every kind of call, and notes the failures. */
  private void warmUp(String name, TrafficGenerator traffic, Duration duration)
      throws IOException, InterruptedException {
    ProgressLog.print(name + ": warming up for " + duration.toSeconds() + " s");
    List<CallTally.Totals> rounds = new ArrayList<>();
    long end = System.nanoTime() + duration.toNanos();
    for (int round = 0; round * 10L < duration.toSeconds() && System.nanoTime() < end; round++) {
      int share = round == 0 ? 4 : 1;
      rounds.add(traffic.fixedRate(SMALL_RATE / share, SMALL_BYTES, Duration.ofSeconds(4)));
      rounds.add(traffic.fixedRate(LARGE_RATE / share, LARGE_BYTES, Duration.ofSeconds(2)));
      rounds.add(traffic.agents(80 / share, LARGE_BYTES, WARM_UP_PACE, Duration.ofSeconds(2)));
      // A JIT compiler shares the processors with the load, and catches up in the break.
      Thread.sleep(REST);
    }
    int failed = rounds.stream().mapToInt(CallTally.Totals::failed).sum();
    if (failed > 0) {
      int answered = rounds.stream().mapToInt(CallTally.Totals::answered).sum();
      notes.add(
          "%s failed %d of %d calls of the warm-up.".formatted(name, failed, failed + answered));
    }
  }

  private record TimedLoad(CallTally.Totals calls, double cores) {}

  private TimedLoad send(String name, ModelWorkload workload, TrafficGenerator traffic)
      throws IOException, InterruptedException {
    ProgressLog.print(name + ": " + workload.id());
    long begin = System.nanoTime();
    Duration cpuBefore = ownCpuTime();
    int rampSeconds = plan.quick() ? 4 : 20;
    CallTally.Totals calls =
        switch (workload) {
          case COLD -> traffic.fixedRate(COLD_RATE, SMALL_BYTES, plan.duration());
          case SUSTAINED ->
              traffic.fixedRate(SUSTAINED_RATE, SMALL_BYTES, plan.duration().multipliedBy(3));
          case OVERLOAD -> traffic.fixedRate(2 * capacity, SMALL_BYTES, plan.duration());
          case SMALL -> traffic.fixedRate(SMALL_RATE, SMALL_BYTES, plan.duration());
          case LARGE -> traffic.fixedRate(LARGE_RATE, LARGE_BYTES, plan.duration());
          case AGENTS ->
              traffic.agents(
                  plan.agents(),
                  LARGE_BYTES,
                  TokenPace.AGENT,
                  plan.duration().plus(TokenPace.AGENT.total()));
          case OPEN ->
              traffic.openStreams(
                  plan.openStreams(),
                  LARGE_BYTES,
                  TokenPace.slow(plan.quick() ? 10 : 30),
                  Duration.ofSeconds(rampSeconds));
          case STORAGE, TURNS ->
              throw new IllegalArgumentException(workload.id() + " is not a timed load.");
        };
    double cpuNanos = (double) ownCpuTime().minus(cpuBefore).toNanos();
    return new TimedLoad(calls, cpuNanos / (System.nanoTime() - begin));
  }

  private static Duration ownCpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }
}
