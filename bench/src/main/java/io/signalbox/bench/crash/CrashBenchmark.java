package io.signalbox.bench.crash;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkUsageException;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Starts 200 concurrent runs of ten steps, each of which writes a row to an external table, and
 * kills the server at 20 random moments. Every run must complete and no step may be missing. A
 * duplicate row must have the same key as the original, with a kill between them. A second pass
 * uses a tool that can be probed and allows no duplicates. Exits with 1 if a guarantee is violated.
 */
public final class CrashBenchmark implements Benchmark {
  @Override
  public Set<String> options() {
    return Set.of("runs", "kills", "seed", "only");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    CrashScenario.Plan plan =
        new CrashScenario.Plan(
            options.number("runs", options.quick() ? 50 : 200),
            10,
            options.number("kills", options.quick() ? 4 : 20),
            seed(options));
    ProgressLog.print("seed " + plan.seed());
    List<CrashReport> verdicts = new ArrayList<>();
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"))) {
      for (String policy : options.text("only").orElse("idempotent,probe").split(",", -1)) {
        verdicts.add(CrashScenario.execute(plan, policy, scratch.folder(), postgres));
      }
    }
    if (options.json()) {
      ObjectNode result = JsonNodeFactory.instance.objectNode();
      ArrayNode passes = result.putArray("passes");
      verdicts.forEach(it -> passes.add(it.toJson()));
      System.out.println(result);
    } else {
      verdicts.forEach(it -> System.out.print(it.toLine()));
    }
    return verdicts.stream().allMatch(it -> it.violations().isEmpty()) ? 0 : 1;
  }

  private static long seed(BenchmarkOptions options) {
    try {
      return options.text("seed").map(Long::parseLong).orElseGet(System::nanoTime);
    } catch (NumberFormatException e) {
      throw new BenchmarkUsageException("--seed takes a number.");
    }
  }
}
