package io.signalbox.bench.model;

import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.bench.traffic.StandInModelServer;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Sends agent traffic to a stand-in model: directly, through Signalbox and through two other
 * gateways. Exits with 1 if Signalbox misses a target.
 */
public final class ModelBenchmark implements Benchmark {
  private static final String MAIN_CLASS = "io.signalbox.bench.Main";

  @Override
  public Set<String> options() {
    return Set.of("workloads", "only", "seconds", "warmup", "agents", "streams", "record");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    ModelBenchPlan plan = ModelBenchPlan.of(options);
    if (!LoopbackNamespace.isEntered()) {
      Optional<String> obstacle = LoopbackNamespace.findObstacle();
      if (obstacle.isEmpty()) {
        install(plan.peers());
        return LoopbackNamespace.run(MAIN_CLASS, arguments(options));
      }
      ProgressLog.print(
          "Network namespaces are not available, so the other gateways are skipped. Install"
              + " util-linux and iproute2, and run as root or allow user namespaces. "
              + obstacle.get());
    }
    ModelBenchReport report = measure(plan);
    System.out.print(options.json() ? Json.tree(report) + "\n" : report.toText());
    return report.targets().stream().anyMatch(it -> it.verdict() == ModelTarget.Verdict.MISSED)
        ? 1
        : 0;
  }

  static ModelBenchReport measure(ModelBenchPlan plan) throws IOException, InterruptedException {
    try (ScratchDirectory scratch = ScratchDirectory.create();
        StandInModelServer model = StandInModelServer.start()) {
      return new ModelBenchRunner(plan, model, scratch.folder()).run();
    }
  }

  private static void install(List<PeerGateway> peers) throws InterruptedException {
    for (PeerGateway peer : peers) {
      try {
        peer.install();
      } catch (IOException e) {
        ProgressLog.print(peer.id() + " cannot be installed and is skipped: " + e.getMessage());
      }
    }
  }

  private static List<String> arguments(BenchmarkOptions options) {
    List<String> arguments = new ArrayList<>(List.of("model"));
    if (options.quick()) {
      arguments.add("--quick");
    }
    if (options.json()) {
      arguments.add("--json");
    }
    options.values().forEach((name, value) -> arguments.addAll(List.of("--" + name, value)));
    return arguments;
  }
}
