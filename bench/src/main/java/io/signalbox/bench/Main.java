package io.signalbox.bench;

import io.signalbox.bench.actions.ActionsBenchmark;
import io.signalbox.bench.agents.AgentsBenchmark;
import io.signalbox.bench.conversations.ConversationsBenchmark;
import io.signalbox.bench.crash.CrashBenchmark;
import io.signalbox.bench.crews.CrewsBenchmark;
import io.signalbox.bench.failover.FailoverBench;
import io.signalbox.bench.fairness.FairnessBench;
import io.signalbox.bench.governance.GovernanceBench;
import io.signalbox.bench.hostile.HostileBench;
import io.signalbox.bench.hostile.ScansBenchmark;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkUsageException;
import io.signalbox.bench.knowledge.KnowledgeBenchmark;
import io.signalbox.bench.listen.ListenBench;
import io.signalbox.bench.memory.MemoryBenchmark;
import io.signalbox.bench.model.ModelBenchmark;
import io.signalbox.bench.model.RetentionBenchmark;
import io.signalbox.bench.outage.OutageBenchmark;
import io.signalbox.bench.partitions.PartitionsBench;
import io.signalbox.bench.quota.QuotaBenchmark;
import io.signalbox.bench.rolling.RollingRestartBenchmark;
import io.signalbox.bench.rolling.RollingStreamsBenchmark;
import io.signalbox.bench.runs.RunsBench;
import io.signalbox.bench.scale.ScaleBench;
import io.signalbox.bench.soak.SoakBenchmark;
import io.signalbox.bench.steps.StepsBenchmark;
import io.signalbox.bench.suites.SuitesBenchmark;
import io.signalbox.bench.tools.ToolsBenchmark;
import io.signalbox.bench.transcript.TranscriptBenchmark;
import io.signalbox.bench.usage.CostsBenchmark;
import io.signalbox.bench.usage.UsageBenchmark;
import io.signalbox.bench.years.YearsBenchmark;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The entry point of the benchmarks: {@code NAME [--quick] [--json]}. It exits with 0 on success, 2
 * for a usage error and 1 for any other failure.
 */
public final class Main {
  private static final Map<String, Benchmark> BENCHMARKS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("actions", new ActionsBenchmark()),
              Map.entry("agents", new AgentsBenchmark()),
              Map.entry("crews", new CrewsBenchmark()),
              Map.entry("memory", new MemoryBenchmark()),
              Map.entry("knowledge", new KnowledgeBenchmark()),
              Map.entry("model", new ModelBenchmark()),
              Map.entry("conversations", new ConversationsBenchmark()),
              Map.entry("costs", new CostsBenchmark()),
              Map.entry("crash", new CrashBenchmark()),
              Map.entry("failover", new FailoverBench()),
              Map.entry("fairness", new FairnessBench()),
              Map.entry("governance", new GovernanceBench()),
              Map.entry("hostile", new HostileBench()),
              Map.entry("listen", new ListenBench()),
              Map.entry("outage", new OutageBenchmark()),
              Map.entry("partitions", new PartitionsBench()),
              Map.entry("quota", new QuotaBenchmark()),
              Map.entry("retention", new RetentionBenchmark()),
              Map.entry("rolling", new RollingRestartBenchmark()),
              Map.entry("runs", new RunsBench()),
              Map.entry("scale", new ScaleBench()),
              Map.entry("scans", new ScansBenchmark()),
              Map.entry("soak", new SoakBenchmark()),
              Map.entry("steps", new StepsBenchmark()),
              Map.entry("streams", new RollingStreamsBenchmark()),
              Map.entry("suites", new SuitesBenchmark()),
              Map.entry("tools", new ToolsBenchmark()),
              Map.entry("transcript", new TranscriptBenchmark()),
              Map.entry("usage", new UsageBenchmark()),
              Map.entry("years", new YearsBenchmark())));

  private Main() {}

  public static void main(String[] arguments) throws InterruptedException {
    // This configures the benchmark's log only. The servers are separate processes.
    System.setProperty("logback.configurationFile", "bench-log.xml");
    System.exit(run(arguments));
  }

  private static int run(String... arguments) throws InterruptedException {
    Benchmark benchmark = arguments.length == 0 ? null : BENCHMARKS.get(arguments[0]);
    if (benchmark == null) {
      System.err.println(
          "signalbox: bench takes one of "
              + String.join(", ", BENCHMARKS.keySet())
              + ", followed by --quick, --json and the benchmark's own options.");
      return 2;
    }
    try {
      List<String> rest = Stream.of(arguments).skip(1).toList();
      return benchmark.run(BenchmarkOptions.parse(rest, benchmark.options(), benchmark.flags()));
    } catch (BenchmarkUsageException e) {
      System.err.println("signalbox: bench " + arguments[0] + ": " + e.getMessage());
      return 2;
    } catch (IOException e) {
      System.err.println(
          "signalbox: bench " + Arrays.toString(arguments) + " failed: " + e.getMessage());
      e.printStackTrace(System.err);
      return 1;
    }
  }
}
