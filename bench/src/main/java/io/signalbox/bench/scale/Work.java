package io.signalbox.bench.scale;

import io.signalbox.bench.kit.Nodes;
import io.signalbox.bench.kit.Postgres;
import java.time.Duration;
import java.util.List;

/**
 * The processor time in milliseconds of all nodes, of the database, and of the callers in this
 * process.
 */
record Work(double nodesMs, double databaseMs, double callersMs) {
  static Work soFar(List<Nodes.Node> nodes, Postgres postgres) {
    Duration own = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    return new Work(
        nodes.stream().mapToDouble(it -> millis(it.server().processorTime())).sum(),
        millis(postgres.processorTime()),
        millis(own));
  }

  /** Returns the time per run since an earlier reading. */
  Work since(Work before, long runs) {
    return new Work(
        (nodesMs - before.nodesMs) / runs,
        (databaseMs - before.databaseMs) / runs,
        (callersMs - before.callersMs) / runs);
  }

  private static double millis(Duration time) {
    return time.toNanos() / 1e6;
  }
}
