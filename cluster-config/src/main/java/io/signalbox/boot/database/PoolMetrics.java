package io.signalbox.boot.database;

import com.zaxxer.hikari.metrics.IMetricsTracker;
import java.time.Duration;
import kamon.Kamon;
import kamon.metric.Metric;
import kamon.metric.Timer;

/** Measures the database's latency as the users of one connection pool see it. */
record PoolMetrics(Timer waits, Timer uses) implements IMetricsTracker {
  private static final Metric.Timer WAIT =
      Kamon.timer(
          "signalbox.database.wait.duration", "Time spent waiting for a database connection");
  private static final Metric.Timer USE =
      Kamon.timer(
          "signalbox.database.operation.duration",
          "Time for which a statement or transaction held its connection");

  PoolMetrics(String pool) {
    this(WAIT.withTag("pool", pool), USE.withTag("pool", pool));
  }

  @Override
  public void recordConnectionAcquiredNanos(long nanos) {
    waits.record(nanos);
  }

  @Override
  public void recordConnectionUsageMillis(long millis) {
    uses.record(Duration.ofMillis(millis));
  }
}
