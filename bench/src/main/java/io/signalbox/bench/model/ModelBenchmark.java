package io.signalbox.bench.model;

import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.JudgedTarget;
import io.signalbox.bench.kit.LoopbackNamespace;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.bench.traffic.StandInModelServer;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Sends agent traffic to a stand-in model: directly, through Signalbox and through three other
 * gateways. Exits with 1 if Signalbox misses a target.
 */
public final class ModelBenchmark implements Benchmark {

  @Override
  public Set<String> options() {
    return Set.of(
        "workloads",
        "only",
        "rounds",
        "seconds",
        "warmup",
        "agents",
        "streams",
        "old-rate",
        "capacity",
        "pin",
        "settings",
        "record");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    ModelBenchPlan plan = ModelBenchPlan.of(options);
    if (plan.includes(ModelBenchPlan.SIGNALBOX, ModelWorkload.FUNCTION)
        && !LoopbackNamespace.isEntered()) {
      ProtectedFunctionCaller.install();
    }
    OptionalInt exitCode =
        LoopbackNamespace.rerunInside(
            "model", options, plan.peers().stream().map(PeerGateway::installation).toList());
    if (exitCode.isPresent()) {
      return exitCode.getAsInt();
    }
    ModelBenchReport report = measure(plan);
    System.out.print(options.json() ? Json.tree(report) + "\n" : report.toText());
    return JudgedTarget.exitCode(report.targets());
  }

  static ModelBenchReport measure(ModelBenchPlan plan) throws IOException, InterruptedException {
    try (ScratchDirectory scratch = ScratchDirectory.create();
        StandInModelServer model = StandInModelServer.start()) {
      return new ModelBenchRunner(plan, model, scratch.folder()).run();
    }
  }
}
