package io.signalbox.bench;

import io.signalbox.bench.crash.CrashBench;
import io.signalbox.bench.crews.AgentsBench;
import io.signalbox.bench.crews.CrewsBench;
import io.signalbox.bench.failover.FailoverBench;
import io.signalbox.bench.fairness.FairnessBench;
import io.signalbox.bench.governance.GovernanceBench;
import io.signalbox.bench.hostile.HostileBench;
import io.signalbox.bench.kit.Options;
import io.signalbox.bench.kit.WrongUsage;
import io.signalbox.bench.listen.ListenBench;
import io.signalbox.bench.memory.MemoryBench;
import io.signalbox.bench.model.ModelBench;
import io.signalbox.bench.partitions.PartitionsBench;
import io.signalbox.bench.quota.QuotaBench;
import io.signalbox.bench.rolling.RollingBench;
import io.signalbox.bench.runs.RunsBench;
import io.signalbox.bench.scale.ScaleBench;
import io.signalbox.bench.soak.SoakBench;
import io.signalbox.bench.steps.StepsBench;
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
  private static final Map<String, Bench> BENCHES =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("agents", new AgentsBench()),
              Map.entry("crews", new CrewsBench()),
              Map.entry("memory", new MemoryBench()),
              Map.entry("model", new ModelBench()),
              Map.entry("crash", new CrashBench()),
              Map.entry("failover", new FailoverBench()),
              Map.entry("fairness", new FairnessBench()),
              Map.entry("governance", new GovernanceBench()),
              Map.entry("hostile", new HostileBench()),
              Map.entry("listen", new ListenBench()),
              Map.entry("partitions", new PartitionsBench()),
              Map.entry("quota", new QuotaBench()),
              Map.entry("rolling", new RollingBench()),
              Map.entry("runs", new RunsBench()),
              Map.entry("scale", new ScaleBench()),
              Map.entry("soak", new SoakBench()),
              Map.entry("steps", new StepsBench())));

  private Main() {}

  public static void main(String[] arguments) throws InterruptedException {
    // This configures the benchmark's log only. The servers are separate processes.
    System.setProperty("logback.configurationFile", "bench-log.xml");
    System.exit(run(arguments));
  }

  private static int run(String... arguments) throws InterruptedException {
    Bench bench = arguments.length == 0 ? null : BENCHES.get(arguments[0]);
    if (bench == null) {
      System.err.println(
          "signalbox: bench takes one of "
              + String.join(", ", BENCHES.keySet())
              + ", followed by --quick, --json and the benchmark's own options.");
      return 2;
    }
    try {
      List<String> rest = Stream.of(arguments).skip(1).toList();
      return bench.run(Options.of(rest, bench.options(), bench.flags()));
    } catch (WrongUsage e) {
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
