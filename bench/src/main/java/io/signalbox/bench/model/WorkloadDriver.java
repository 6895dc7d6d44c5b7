package io.signalbox.bench.model;

import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.traffic.CallTally;
import io.signalbox.bench.traffic.ExternalAgentSession;
import io.signalbox.bench.traffic.StandInModelServer;
import io.signalbox.bench.traffic.TokenPace;
import io.signalbox.bench.traffic.TrafficGenerator;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** Sends the workloads to one gateway and measures their cost. All gateways get the same calls. */
final class WorkloadDriver {
  static final int SATURATING_CALLERS = 64;
  static final int MANY_CALLERS = 1_000;

  /** The approximate length of one pass of the warm-up. */
  static final Duration WARM_UP_PASS = Duration.ofSeconds(10);

  private static final int SMALL_BYTES = 1_000;
  private static final int LARGE_BYTES = 100_000;
  private static final int SUPPORT_CALLERS = 16;
  private static final int CODING_CALLERS = 8;
  static final int COLD_RATE = 150;
  private static final int SUSTAINED_RATE = 1_000;
  private static final int WARM_UP_CALLERS = 4;
  private static final int WARM_UP_AGENTS = 80;
  private static final Duration REST = Duration.ofSeconds(1);
  private static final TokenPace WARM_UP_PACE =
      new TokenPace(Duration.ofMillis(100), 100, Duration.ofMillis(5));

  private final String name;
  private final MeasuredGateway gateway;
  private final StandInModelServer model;
  private final ModelBenchPlan plan;
  private final SplittableRandom warmUpSeeds = new SplittableRandom(0);

  private interface TimedLoad {
    CallTally.Totals send(TrafficGenerator traffic) throws IOException, InterruptedException;
  }

  WorkloadDriver(
      String name, MeasuredGateway gateway, StandInModelServer model, ModelBenchPlan plan) {
    this.name = name;
    this.gateway = gateway;
    this.model = model;
    this.plan = plan;
  }

  /**
   * Sends the kinds of call that will be measured, and returns the number of failures. Calls follow
   * each other without a pause, because a JIT compiler needs many thousands.
   */
  int sendWarmUpPass() throws IOException, InterruptedException {
    Duration part = WARM_UP_PASS.dividedBy(5);
    List<CallTally.Totals> sent = new ArrayList<>();
    List<ModelWorkload> planned =
        plan.workloads().stream().filter(it -> plan.includes(name, it)).toList();
    for (ModelWorkload workload : planned) {
      if (workload.playsSessions()) {
        TrafficGenerator traffic = trafficFor(workload, warmUpSeeds.nextLong());
        try (Closeable _ = gateway.protect(workload)) {
          sent.add(playSessions(workload, traffic, WARM_UP_CALLERS, part));
        }
      } else if (workload == ModelWorkload.FUNCTION) {
        sent.add(ProtectedFunctionCaller.call(gateway.target(), part));
      }
    }
    TrafficGenerator warmUpTraffic =
        new TrafficGenerator(gateway.target(), model, warmUpSeeds.nextLong());
    if (!planned.stream().allMatch(it -> it.playsSessions() || it == ModelWorkload.FUNCTION)) {
      sent.add(warmUpTraffic.saturate(WARM_UP_CALLERS, SMALL_BYTES, part.multipliedBy(2)));
    }
    if (plan.includes(name, ModelWorkload.OVERLOAD)) {
      sent.add(warmUpTraffic.saturate(SATURATING_CALLERS, SMALL_BYTES, part));
    }
    if (plan.includes(name, ModelWorkload.AGENTS) || plan.includes(name, ModelWorkload.OPEN)) {
      sent.add(warmUpTraffic.agents(WARM_UP_AGENTS, LARGE_BYTES, WARM_UP_PACE, part));
    }
    // The compiler shares the processors with the load, and catches up in the break.
    Thread.sleep(REST);
    return sent.stream().mapToInt(CallTally.Totals::failed).sum();
  }

  /** Measures callers that each send their next call when they have an answer. */
  WorkloadResult measureCallers(int callers, int round) throws IOException, InterruptedException {
    Duration duration = rounds(callers == MANY_CALLERS ? 4 : 2);
    return measureCalls(
        ModelWorkload.OVERLOAD, round, it -> it.saturate(callers, SMALL_BYTES, duration));
  }

  /** Offers twice as many calls per second as the gateway can answer. */
  WorkloadResult measureOverload(int capacity) throws IOException, InterruptedException {
    return measureCalls(
        ModelWorkload.OVERLOAD, 4, it -> it.fixedRate(2 * capacity, SMALL_BYTES, rounds(4)));
  }

  /** Sends the calls of {@code join} to the old node for as long as the new one is starting. */
  CallTally.Totals serveWhile(BooleanSupplier starting) throws IOException, InterruptedException {
    return new TrafficGenerator(gateway.target(), model, -2)
        .fixedRate(plan.oldRate(), SMALL_BYTES, Duration.ZERO, starting);
  }

  WorkloadResult measure(ModelWorkload workload, int round)
      throws IOException, InterruptedException {
    return measure(workload, round, () -> false);
  }

  /** Measures a workload. The calls after a start last at least as long as the old node runs. */
  WorkloadResult measure(ModelWorkload workload, int round, BooleanSupplier oldNodeRuns)
      throws IOException, InterruptedException {
    return measureCalls(workload, round, it -> send(workload, it, oldNodeRuns));
  }

  private WorkloadResult measureCalls(ModelWorkload workload, int round, TimedLoad load)
      throws IOException, InterruptedException {
    // No conversation is repeated, because the seed depends on the workload and the round.
    long seed = (long) workload.id().hashCode() << Integer.SIZE | round;
    TrafficGenerator traffic = trafficFor(workload, seed);
    ProcessUsage before = gateway.usage();
    double databaseBefore = gateway.databaseCpuMs();
    Duration ownBefore = ownCpuTime();
    long begin = System.nanoTime();
    CallTally.Totals calls = load.send(traffic);
    double seconds = (System.nanoTime() - begin) / 1e9;
    double generatorCores = ownCpuTime().minus(ownBefore).toMillis() / 1e3 / seconds;
    double residentMiB = gateway.usage().residentMiB();
    // Work that a gateway postpones until after its answers belongs to their cost.
    Thread.sleep(REST);
    gateway.settle();
    int answered = Math.max(1, calls.answered());
    boolean streams = workload == ModelWorkload.AGENTS || workload == ModelWorkload.OPEN;
    WorkloadResult result =
        new WorkloadResult(
            calls,
            seconds,
            streams ? (double) TokenPace.AGENT.firstToken().toMillis() : 0,
            new WorkloadResult.CallCost(
                (gateway.usage().cpuMs() - before.cpuMs()) / answered,
                (gateway.databaseCpuMs() - databaseBefore) / answered,
                residentMiB),
            generatorCores);
    ProgressLog.print(
        String.format(
            Locale.ROOT,
            "%s, round %d, %s: %d answered, %d failed, p50 %.1f ms, p99 %.1f ms, CPU %.2f + %.2f ms",
            workload.id(),
            round,
            name,
            calls.answered(),
            calls.failed(),
            result.p50Ms(),
            result.p99Ms(),
            result.cost().cpuMs(),
            result.cost().databaseCpuMs()));
    return result;
  }

  private CallTally.Totals send(
      ModelWorkload workload, TrafficGenerator traffic, BooleanSupplier oldNodeRuns)
      throws IOException, InterruptedException {
    return switch (workload) {
      case COLD, JOIN -> traffic.fixedRate(COLD_RATE, SMALL_BYTES, rounds(2), oldNodeRuns);
      case SUSTAINED -> traffic.fixedRate(SUSTAINED_RATE, SMALL_BYTES, rounds(12));
      case FUNCTION -> ProtectedFunctionCaller.call(gateway.target(), rounds(4));
      case LONE -> playSessions(workload, traffic, 1, plan.round());
      case SUPPORT, SUPPORT_PROTECTED ->
          playSessions(workload, traffic, SUPPORT_CALLERS, plan.round());
      case CODING, CODING_PROTECTED ->
          playSessions(workload, traffic, CODING_CALLERS, plan.round());
      case AGENTS ->
          traffic.agents(
              plan.agents(), LARGE_BYTES, TokenPace.AGENT, rounds(2).plus(TokenPace.AGENT.total()));
      case OPEN ->
          traffic.openStreams(
              plan.openStreams(),
              LARGE_BYTES,
              TokenPace.slow(plan.quick() ? 10 : 30),
              Duration.ofSeconds(plan.quick() ? 4 : 20));
      case IDLE, OVERLOAD, STORAGE, TURNS ->
          throw new IllegalArgumentException(workload.id() + " has no fixed load.");
    };
  }

  private TrafficGenerator trafficFor(ModelWorkload workload, long seed) {
    return new TrafficGenerator(
        workload.isCoding() ? gateway.codingTarget() : gateway.target(), model, seed);
  }

  private CallTally.Totals playSessions(
      ModelWorkload workload, TrafficGenerator traffic, int callers, Duration duration) {
    return traffic.sessions(
        callers,
        workload.isCoding()
            ? seed -> ExternalAgentSession.ofCoding(seed, gateway.codingFormat())
            : ExternalAgentSession::ofSupport,
        duration);
  }

  /** Turns on the workload's protections until the result is closed. */
  Closeable protect(ModelWorkload workload) throws IOException {
    return gateway.protect(workload);
  }

  private Duration rounds(int count) {
    return plan.round().multipliedBy(count);
  }

  private static Duration ownCpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }
}
