package io.signalbox.bench.model;

import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkUsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What one run of the benchmark measures.
 *
 * @param gateways the gateways other than the direct calls, which are always measured
 * @param duration how long each compared workload lasts
 * @param quick whether the open streams and the long conversation are shortened
 * @param recording the file for a flight recording of Signalbox
 */
record ModelBenchPlan(
    List<ModelWorkload> workloads,
    List<String> gateways,
    Duration warmUp,
    Duration duration,
    int agents,
    int openStreams,
    boolean quick,
    Optional<Path> recording) {
  static final String DIRECT = "direct";
  static final String SIGNALBOX = "signalbox";

  static ModelBenchPlan of(BenchmarkOptions options) {
    boolean quick = options.quick();
    List<String> workloads =
        choose(options, "workloads", Stream.of(ModelWorkload.values()).map(ModelWorkload::id));
    return new ModelBenchPlan(
        Stream.of(ModelWorkload.values()).filter(it -> workloads.contains(it.id())).toList(),
        choose(
            options,
            "only",
            Stream.concat(
                Stream.of(SIGNALBOX), Stream.of(PeerGateway.values()).map(PeerGateway::id))),
        Duration.ofSeconds(atLeast(0, options, "warmup", quick ? 10 : 50)),
        Duration.ofSeconds(atLeast(1, options, "seconds", quick ? 6 : 20)),
        atLeast(1, options, "agents", quick ? 100 : 500),
        atLeast(1, options, "streams", quick ? 200 : 2000),
        quick,
        options.text("record").map(it -> Path.of(it).toAbsolutePath()));
  }

  private static int atLeast(int minimum, BenchmarkOptions options, String name, int otherwise) {
    int value = options.number(name, otherwise);
    if (value < minimum) {
      throw new BenchmarkUsageException(
          "--" + name + " must be at least " + minimum + ", but is " + value + ".");
    }
    return value;
  }

  private static List<String> choose(BenchmarkOptions options, String name, Stream<String> known) {
    List<String> all = known.toList();
    List<String> chosen = options.text(name).map(it -> List.of(it.split(",", -1))).orElse(all);
    if (!all.containsAll(chosen)) {
      throw new BenchmarkUsageException(
          "--%s takes some of %s, not '%s'."
              .formatted(name, String.join(",", all), String.join(",", chosen)));
    }
    return chosen;
  }

  List<ModelWorkload> comparedWorkloads() {
    return workloads.stream().filter(ModelWorkload::isCompared).toList();
  }

  /** Returns the other gateways that have something to measure. */
  List<PeerGateway> peers() {
    return Stream.of(PeerGateway.values())
        .filter(it -> gateways.contains(it.id()) && !comparedWorkloads().isEmpty())
        .toList();
  }
}
