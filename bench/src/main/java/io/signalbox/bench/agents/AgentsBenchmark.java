package io.signalbox.bench.agents;

import static io.signalbox.bench.agents.AgentSystem.DBOS;
import static io.signalbox.bench.agents.AgentSystem.LANGGRAPH;
import static io.signalbox.bench.agents.AgentSystem.SIGNALBOX;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.crews.SessionMeasurements;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.JudgedTarget;
import io.signalbox.bench.kit.LoopbackNamespace;
import io.signalbox.bench.kit.PeerInstallation;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Measures agents' turns and messages beside LangGraph and DBOS, and then Signalbox's messages in a
 * cluster and the memory of its sessions. Exits with 1 if Signalbox misses a target.
 */
public final class AgentsBenchmark implements Benchmark {
  /**
   * What one run of the benchmark measures.
   *
   * @param systems the systems that are compared, if any part compares them
   * @param warmUp the longest time for which a system gets unmeasured turns
   * @param turns the length of a long session
   */
  record AgentsPlan(
      List<String> parts,
      List<String> systems,
      Duration warmUp,
      int rounds,
      Duration round,
      int callers,
      int turns,
      Optional<Path> recording) {
    static AgentsPlan of(BenchmarkOptions options) {
      boolean quick = options.quick();
      List<String> parts =
          options.someOf(
              "parts", List.of("turns", "protected", "messages", "long", "hops", "memory"));
      List<String> systems = options.someOf("only", List.of(SIGNALBOX, LANGGRAPH, DBOS));
      int rounds = options.atLeast(1, "rounds", 3);
      return new AgentsPlan(
          parts,
          List.of("hops", "memory").containsAll(parts)
              ? List.of()
              : systems.stream().distinct().toList(),
          Duration.ofSeconds(options.atLeast(0, "warmup", quick ? 6 : 180)),
          rounds,
          Duration.ofSeconds(options.atLeast(1, "seconds", quick ? 2 : 4)),
          options.atLeast(1, "callers", quick ? 16 : 64),
          options.atLeast(Math.max(20, 2 * rounds), "turns", quick ? 100 : 500),
          options.text("record").map(it -> Path.of(it).toAbsolutePath()));
    }
  }

  @Override
  public Set<String> options() {
    return Set.of(
        "parts", "only", "warmup", "rounds", "seconds", "callers", "turns", "sessions", "record");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    AgentsPlan plan = AgentsPlan.of(options);
    List<PeerInstallation> peers =
        plan.systems().stream()
            .filter(it -> !it.equals(SIGNALBOX))
            .map(AgentSystem::installationOf)
            .toList();
    OptionalInt exitCode = LoopbackNamespace.rerunInside("agents", options, peers);
    if (exitCode.isPresent()) {
      return exitCode.getAsInt();
    }
    AgentsReport report = AgentsReport.empty();
    BenchmarkResults results = new BenchmarkResults();
    try (ScratchDirectory scratch = ScratchDirectory.create()) {
      new AgentComparison(plan, report).run(scratch.folder());
      if (plan.parts().contains("hops")) {
        report.warmUps().addAll(SessionMeasurements.measureHops(scratch, options, results));
      }
      if (plan.parts().contains("memory")) {
        SessionMeasurements.measureMemory(scratch, options, results);
      }
    }
    if (options.json()) {
      ObjectNode all = results.json().setAll((ObjectNode) Json.tree(report));
      System.out.println(all);
    } else {
      report.lines().forEach(System.out::println);
      results.print(options);
    }
    return JudgedTarget.exitCode(report.targets());
  }
}
