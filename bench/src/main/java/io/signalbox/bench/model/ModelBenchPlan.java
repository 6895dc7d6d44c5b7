package io.signalbox.bench.model;

import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkUsageException;
import io.signalbox.bench.kit.ProgressLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What one run of the benchmark measures.
 *
 * @param warmUp the longest time for which a system gets unmeasured traffic
 * @param round how long a system is measured in a round; the other durations are multiples of it
 * @param oldRate the calls per second at the old node of {@code join}, which shares the processors
 *     with the new node's warm-up
 * @param settings more configuration for every node, in HOCON
 * @param quick whether the open streams and the long conversation are shortened
 * @param recording the file for a flight recording of Signalbox
 */
record ModelBenchPlan(
    List<ModelWorkload> workloads,
    List<String> gateways,
    Duration warmUp,
    int rounds,
    Duration round,
    int agents,
    int openStreams,
    int oldRate,
    OverloadPlan overload,
    String settings,
    boolean quick,
    Optional<Path> recording) {
  static final String SIGNALBOX = "signalbox";
  static final String DIRECT = "direct";

  /** Released commands name these workloads, which others have replaced. */
  private static final Map<String, String> SUCCESSORS =
      Map.of("small", "support", "large", "coding");

  /** Released commands name this server, which only ran {@code small}. */
  private static final String REFERENCE = "reference";

  /**
   * How the workload {@code overload} is measured.
   *
   * @param capacity the calls per second of a warm node, or 0 if they are measured first
   * @param pinsAtStart whether the node also starts and warms up without the generator's core
   */
  record OverloadPlan(int capacity, boolean pinsAtStart) {
    static OverloadPlan of(BenchmarkOptions options) {
      String pin = options.text("pin").orElse("ready");
      if (!List.of("start", "ready").contains(pin)) {
        throw new BenchmarkUsageException("--pin takes start or ready, not '" + pin + "'.");
      }
      return new OverloadPlan(options.atLeast(0, "capacity", 0), pin.equals("start"));
    }
  }

  static ModelBenchPlan of(BenchmarkOptions options) {
    boolean quick = options.quick();
    List<String> workloads = workloadsOf(options);
    Stream<String> peers = Stream.of(PeerGateway.values()).map(PeerGateway::id);
    if (options.text("only").orElse("").contains(REFERENCE)) {
      ProgressLog.print("The reference server no longer exists, so it is skipped.");
    }
    return new ModelBenchPlan(
        Stream.of(ModelWorkload.values()).filter(it -> workloads.contains(it.id())).toList(),
        options.someOf(
            "only", Stream.concat(Stream.of(SIGNALBOX, REFERENCE, DIRECT), peers).toList()),
        Duration.ofSeconds(options.atLeast(0, "warmup", quick ? 10 : 120)),
        options.atLeast(1, "rounds", quick ? 3 : 5),
        Duration.ofSeconds(options.atLeast(1, "seconds", quick ? 2 : 5)),
        options.atLeast(1, "agents", quick ? 100 : 500),
        options.atLeast(1, "streams", quick ? 200 : 2000),
        options.atLeast(1, "old-rate", WorkloadDriver.COLD_RATE),
        OverloadPlan.of(options),
        options.text("settings").orElse(""),
        quick,
        options.text("record").map(it -> Path.of(it).toAbsolutePath()));
  }

  private static List<String> workloadsOf(BenchmarkOptions options) {
    Stream<String> current = Stream.of(ModelWorkload.values()).map(ModelWorkload::id);
    return options
        .someOf("workloads", Stream.concat(current, SUCCESSORS.keySet().stream().sorted()).toList())
        .stream()
        .map(it -> SUCCESSORS.getOrDefault(it, it))
        .toList();
  }

  /** Whether the gateway is measured under the workload. */
  boolean includes(String gateway, ModelWorkload workload) {
    boolean applies = gateway.equals(SIGNALBOX) || workload.isCompared();
    return applies && gateways.contains(gateway) && workloads.contains(workload);
  }

  /** Whether the gateway is measured under any workload. */
  boolean includes(String gateway) {
    return workloads.stream().anyMatch(it -> includes(gateway, it));
  }

  /** Returns the other gateways that have something to measure. */
  List<PeerGateway> peers() {
    return Stream.of(PeerGateway.values()).filter(it -> includes(it.id())).toList();
  }

  /** A round of agents takes several times as long as the others, so there are half as many. */
  int roundsOf(ModelWorkload workload) {
    return workload == ModelWorkload.AGENTS ? Math.ceilDiv(rounds, 2) : rounds;
  }
}
