package io.signalbox.bench.scale;

import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.BenchPostgres;
import java.time.Duration;
import java.util.List;

/**
 * The processor time in milliseconds of all nodes, of the database, and of the callers in this
 * process.
 */
record ProcessorTime(double nodesMs, double databaseMs, double callersMs) {
  static ProcessorTime soFar(List<BenchCluster.Node> nodes, BenchPostgres postgres) {
    Duration own = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    return new ProcessorTime(
        nodes.stream().mapToDouble(it -> millis(it.startServer().cpuTime())).sum(),
        millis(postgres.cpuTime()),
        millis(own));
  }

  /** Returns the time per run since an earlier reading. */
  ProcessorTime since(ProcessorTime before, double runs) {
    return new ProcessorTime(
        (nodesMs - before.nodesMs) / runs,
        (databaseMs - before.databaseMs) / runs,
        (callersMs - before.callersMs) / runs);
  }

  /** Adds what is used at this rate in so many seconds. */
  ProcessorTime plus(ProcessorTime perSecond, double seconds) {
    return new ProcessorTime(
        nodesMs + perSecond.nodesMs * seconds,
        databaseMs + perSecond.databaseMs * seconds,
        callersMs + perSecond.callersMs * seconds);
  }

  private static double millis(Duration time) {
    return time.toNanos() / 1e6;
  }
}
