package io.signalbox.bench.runs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.AlternatingRounds;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkUsageException;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.JudgedTarget;
import io.signalbox.bench.kit.LoopbackNamespace;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Measures runs of five sequential tool calls with 1, 32 and 256 concurrent callers. Two other
 * engines take turns with Signalbox, and the database's commit rate is measured at the end.
 */
public final class RunsBench implements Benchmark {
  static final int STEPS = 5;
  static final String OURS = "ours";

  private static final String NO_BUDGET = "no-budget";
  private static final String THOUSAND = "thousand";
  private static final String LIMIT = "limit";

  /**
   * What one run of the benchmark measures.
   *
   * @param warmUp the longest time for which an engine gets unmeasured runs
   * @param round how long an engine is measured in a round
   */
  private record MeasurementPlan(
      List<Integer> levels,
      List<String> parts,
      Duration warmUp,
      int rounds,
      Duration round,
      Optional<Path> recording) {
    static MeasurementPlan of(BenchmarkOptions options) {
      String levels = options.text("levels").orElse("1,32,256");
      if (!levels.matches("[1-9][0-9]{0,4}(,[1-9][0-9]{0,4})*")) {
        throw new BenchmarkUsageException(
            "--levels takes numbers of callers, such as 1,256, not '" + levels + "'.");
      }
      return new MeasurementPlan(
          Stream.of(levels.split(",")).map(Integer::valueOf).toList(),
          options.someOf(
              "only",
              List.of(
                  OURS, NO_BUDGET, THOUSAND, PeerEngine.DBOS.id(), PeerEngine.RESTATE.id(), LIMIT)),
          Duration.ofSeconds(options.atLeast(0, "warmup", options.quick() ? 20 : 180)),
          options.atLeast(1, "rounds", options.quick() ? 3 : 5),
          Duration.ofSeconds(options.atLeast(1, "seconds", options.quick() ? 2 : 3)),
          options.text("record").map(it -> Path.of(it).toAbsolutePath()));
    }

    List<PeerEngine> peers() {
      return Stream.of(PeerEngine.values()).filter(it -> parts.contains(it.id())).toList();
    }
  }

  @Override
  public Set<String> options() {
    return Set.of("seconds", "levels", "rounds", "warmup", "only", "record");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    MeasurementPlan plan = MeasurementPlan.of(options);
    OptionalInt exitCode =
        LoopbackNamespace.rerunInside(
            "runs", options, plan.peers().stream().map(PeerEngine::installation).toList());
    if (exitCode.isPresent()) {
      return exitCode.getAsInt();
    }
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres =
            BenchPostgres.start(
                scratch.folder().resolve("postgres"),
                plan.recording().isPresent() ? RunCostProfiler.SETTINGS : Map.of())) {
      EngineComparison comparison = new EngineComparison(plan, scratch.folder(), postgres);
      ObjectNode result = comparison.run();
      System.out.print(
          options.json() ? result + "\n" : RunsResultTable.of(result, comparison.targets));
      return JudgedTarget.exitCode(comparison.targets);
    }
  }

  /** Starts and warms up each engine once, and lets the engines take turns at each level. */
  private static final class EngineComparison {
    /** All callers start at the same moment, and need this time to spread out. */
    private static final Duration RAMP = Duration.ofSeconds(1);

    /** An engine finishes its postponed work in this time, before the next one is measured. */
    private static final Duration REST = Duration.ofMillis(500);

    /** This includes the seconds in which pgbench connects its clients. */
    private static final Duration COMMIT_PROBE = Duration.ofSeconds(12);

    /** Restate's server is compiled already, and its handler runs on Node.js. */
    private static final Duration FIXED_WARM_UP = Duration.ofSeconds(20);

    /** A cold engine is too slow for more callers. */
    private static final int COLD_CALLERS = 32;

    private final MeasurementPlan plan;
    private final Path scratch;
    private final BenchPostgres postgres;
    private final Map<String, MeasuredEngine> engines = new LinkedHashMap<>();
    private final List<JudgedTarget> targets = new ArrayList<>();
    private final ObjectNode result = Json.object();

    EngineComparison(MeasurementPlan plan, Path scratch, BenchPostgres postgres) {
      this.plan = plan;
      this.scratch = scratch;
      this.postgres = postgres;
    }

    ObjectNode run() throws IOException, InterruptedException {
      Optional<GatewayRunsMeasurement> ours = Optional.empty();
      try {
        if (plan.parts().contains(OURS)) {
          ours = Optional.of(startSignalbox());
        }
        startPeers();
        for (int callers : plan.levels()) {
          if (ours.isPresent()) {
            ours.get().countCosts(callers, figuresOf(OURS, callers), () -> compare(callers));
          } else {
            compare(callers);
          }
        }
      } finally {
        for (MeasuredEngine engine : engines.values()) {
          engine.close();
        }
      }
      if (ours.isPresent() && plan.recording().isPresent()) {
        ours.get().addProfile(plan.recording().get());
      }
      if (plan.parts().contains(LIMIT)) {
        measureCommitLimit();
      }
      return result.set("targets", Json.tree(targets));
    }

    private GatewayRunsMeasurement startSignalbox() throws IOException, InterruptedException {
      GatewayRunsMeasurement ours =
          GatewayRunsMeasurement.start(scratch.resolve(OURS), postgres, plan.recording());
      engines.put(OURS, ours);
      if (plan.parts().contains(THOUSAND)) {
        result.putObject(THOUSAND).set("first", ours.measureThousand().json());
      }
      if (plan.parts().contains(NO_BUDGET)) {
        engines.put(NO_BUDGET, ours.withoutBudget());
      }
      warmUp(OURS, List.copyOf(engines.values()));
      return ours;
    }

    private void startPeers() throws IOException, InterruptedException {
      for (PeerEngine peer : plan.peers()) {
        MeasuredEngine engine;
        try {
          engine = peer.start(scratch, postgres);
        } catch (IOException e) {
          // The report must name the gap in the comparison.
          judge(
              new JudgedTarget(
                  peer.id() + " is measured",
                  JudgedTarget.Verdict.UNDECIDED,
                  String.valueOf(e.getMessage())));
          continue;
        }
        engines.put(peer.id(), engine);
        warmUp(peer.id(), List.of(engine));
      }
    }

    /** Warms up one process, through each of the ways in which it will be called. */
    private void warmUp(String name, List<MeasuredEngine> ways)
        throws IOException, InterruptedException {
      if (plan.warmUp().isZero()) {
        return;
      }
      AtomicInteger maxCallers = new AtomicInteger(COLD_CALLERS);
      CompilerWarmUp.LoadPass pass =
          () -> sendWarmUpPass(ways, maxCallers.getAndSet(Integer.MAX_VALUE));
      OptionalLong jvm = ways.getFirst().jvm();
      if (jvm.isPresent()) {
        CompilerWarmUp warmUp =
            CompilerWarmUp.run(name, List.of(jvm.getAsLong()), plan.warmUp(), pass);
        result.withArrayProperty("warmUps").add(Json.tree(warmUp));
        return;
      }
      ProgressLog.print(name + ": warming up");
      long end = System.nanoTime() + Math.min(plan.warmUp().toNanos(), FIXED_WARM_UP.toNanos());
      while (System.nanoTime() < end) {
        pass.run();
      }
    }

    private void sendWarmUpPass(List<MeasuredEngine> ways, int maxCallers)
        throws IOException, InterruptedException {
      int highest = Math.min(maxCallers, Collections.max(plan.levels()));
      Duration part = CompilerWarmUp.WINDOW.dividedBy(2L * ways.size());
      for (MeasuredEngine engine : ways) {
        engine.measure(highest, Duration.ZERO, part.multipliedBy(2));
        // The compiler catches up while one caller leaves it a processor.
        engine.measure(1, Duration.ZERO, part);
      }
    }

    private void compare(int callers) throws IOException, InterruptedException {
      AlternatingRounds<ConcurrencyLevelResult> rounds =
          AlternatingRounds.run(
              List.copyOf(engines.keySet()),
              plan.rounds(),
              (name, round) -> measure(name, callers, round));
      for (String name : engines.keySet()) {
        figuresOf(name, callers).setAll(ConcurrencyLevelResult.medianOf(rounds, name).json());
      }
      for (String system : List.of(OURS, NO_BUDGET)) {
        for (PeerEngine peer : plan.peers()) {
          String subject = "%s / %s, %d at a time, ".formatted(system, peer.id(), callers);
          rounds
              .ratio(system, peer.id(), ConcurrencyLevelResult::runsPerSecond)
              .ifPresent(it -> addRatio(subject + "runs/s", it));
          rounds
              .ratio(system, peer.id(), ConcurrencyLevelResult::p50Ms)
              .ifPresent(it -> addRatio(subject + "p50", it));
        }
      }
    }

    private ConcurrencyLevelResult measure(String name, int callers, int round)
        throws IOException, InterruptedException {
      ConcurrencyLevelResult level =
          Objects.requireNonNull(engines.get(name)).measure(callers, RAMP, plan.round());
      ProgressLog.print(
          String.format(
              Locale.ROOT,
              "%d at a time, round %d, %s: %.0f runs/s, p50 %.1f ms, p99 %.1f ms",
              callers,
              round,
              name,
              level.runsPerSecond(),
              level.p50Ms(),
              level.p99Ms()));
      Thread.sleep(REST);
      return level;
    }

    private void addRatio(String subject, AlternatingRounds.MedianRange ratio) {
      result.withObjectProperty("ratios").set(subject, Json.tree(ratio));
      ProgressLog.print(subject + ": " + ratio.describe());
    }

    private ObjectNode figuresOf(String name, int callers) {
      ObjectNode engine = result.withObject(name.equals(OURS) ? "/ours" : "/peers/" + name);
      return engine.withObjectProperty(Integer.toString(callers));
    }

    private void judge(JudgedTarget target) {
      targets.add(target);
      ProgressLog.print(target.describe());
    }

    private void measureCommitLimit() throws IOException, InterruptedException {
      CommitRateProbe commits =
          new CommitRateProbe(postgres.createDatabase("commits"), COMMIT_PROBE);
      result.put("limitTool", commits.tool());
      ObjectNode limit = result.putObject(LIMIT);
      for (int clients : plan.levels()) {
        limit.put(Integer.toString(clients), Math.round(commits.rowsPerSecond(scratch, clients)));
      }
    }
  }
}
