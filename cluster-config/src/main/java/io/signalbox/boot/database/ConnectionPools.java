package io.signalbox.boot.database;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.metrics.IMetricsTracker;
import io.signalbox.boot.config.DatabaseSettings;
import io.signalbox.protocol.outage.OutageDetector;
import io.signalbox.runtime.storage.StatementBatcher;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import kamon.Kamon;
import kamon.metric.Metric;
import kamon.metric.Timer;
import org.postgresql.ds.PGSimpleDataSource;

/** Creates connection pools. */
public final class ConnectionPools {
  private ConnectionPools() {}

  /** Returns a data source that opens a new connection each time. */
  static DataSource unpooled(StatementBatcher.Connections connections) {
    return new PGSimpleDataSource() {
      @Override
      public Connection getConnection() throws SQLException {
        return connections.open();
      }
    };
  }

  /** Opens a pool of connections to the primary, which follows a failover. */
  public static WatchedPool open(
      String name,
      OutageDetector.Path path,
      PrimaryConnections connections,
      int size,
      DatabaseSettings settings) {
    HikariConfig config = new HikariConfig();
    config.setPoolName(name);
    config.setMetricsTrackerFactory((pool, _) -> new PoolMetrics(pool));
    config.setDataSource(connections.dataSource());
    config.setMaximumPoolSize(size);
    config.setMinimumIdle(1);
    config.setConnectionTimeout(settings.connectionTimeout().toMillis());
    config.setValidationTimeout(Math.min(2_000, settings.connectionTimeout().toMillis()));
    config.setInitializationFailTimeout(-1);
    return new WatchedPool(config, path);
  }

  /** Measures the database's latency as the users of one connection pool see it. */
  private record PoolMetrics(Timer waits, Timer uses) implements IMetricsTracker {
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
}
