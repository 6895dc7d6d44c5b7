package io.signalbox.bench.runs;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Measures runs of five sequential tool calls with 1, 32 and 256 concurrent callers. For comparison
 * it measures the database's commit rate and two other engines in the same session and on the same
 * database.
 */
public final class RunsBench implements Benchmark {
  static final int STEPS = 5;

  /**
   * The durations and concurrency levels. Each engine first runs {@code rounds} unmeasured levels
   * at the highest concurrency, so that all compilers get the same warm-up time.
   */
  record MeasurementPlan(List<Integer> levels, int rounds, Duration warmUp, Duration measure) {
    MeasurementPlan {
      levels = List.copyOf(levels);
    }

    int highest() {
      return Collections.max(levels);
    }

    Duration firstWarmUp() {
      return oneLevel().multipliedBy(rounds);
    }

    Duration oneLevel() {
      return warmUp.plus(measure);
    }
  }

  @Override
  public Set<String> options() {
    return Set.of("seconds", "levels", "rounds", "only", "record");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    MeasurementPlan plan =
        new MeasurementPlan(
            Arrays.stream(options.text("levels").orElse("1,32,256").split(","))
                .map(Integer::valueOf)
                .toList(),
            options.number("rounds", options.quick() ? 3 : 2),
            Duration.ofSeconds(options.quick() ? 8 : 15),
            Duration.ofSeconds(options.number("seconds", options.quick() ? 12 : 30)));
    Set<String> parts =
        Set.of(options.text("only").orElse("limit,ours,dbos-java,restate").split(","));
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    Optional<Path> record = options.text("record").map(Path::of).map(Path::toAbsolutePath);
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres =
            BenchPostgres.start(
                scratch.folder().resolve("postgres"),
                record.isPresent() ? RunCostProfiler.SETTINGS : Map.of())) {
      result.putObject("ours");
      if (parts.contains("ours")) {
        GatewayRunsMeasurement.measure(scratch.folder(), postgres, plan, record, result);
      }
      ObjectNode peers = result.putObject("peers");
      PeerEngineMeasurement.measure(scratch.folder(), postgres, plan, parts, peers);
      limit(scratch.folder(), postgres, plan, parts, result);
    }
    PeerRatios.add(result);
    if (options.json()) {
      System.out.println(result);
    } else {
      System.out.print(RunsResultTable.of(result));
    }
    return 0;
  }

  private static void limit(
      Path folder,
      BenchPostgres postgres,
      MeasurementPlan plan,
      Set<String> parts,
      ObjectNode result)
      throws IOException, InterruptedException {
    ObjectNode limit = result.putObject("limit");
    if (!parts.contains("limit")) {
      return;
    }
    CommitRateProbe commits =
        new CommitRateProbe(postgres.createDatabase("commits"), plan.measure().dividedBy(2));
    result.put("limitTool", commits.tool());
    for (int clients : plan.levels()) {
      limit.put(Integer.toString(clients), Math.round(commits.rowsPerSecond(folder, clients)));
    }
  }
}
