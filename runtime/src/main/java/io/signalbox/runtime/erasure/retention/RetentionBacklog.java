package io.signalbox.runtime.erasure.retention;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import kamon.Kamon;

/**
 * The runs or calls that are past their retention time and under no legal hold.
 *
 * @param more whether counting stopped at its limit
 * @param overdueSeconds how long ago the oldest of them expired
 */
record RetentionBacklog(long count, boolean more, long overdueSeconds) {
  static final RetentionBacklog NONE = new RetentionBacklog(0, false, 0);
  static final int MAX_COUNT = 100_000;

  /**
   * Counts the rows of a query that has the column {@code ended_at} and the limit {@link
   * #MAX_COUNT}.
   */
  static RetentionBacklog measure(
      Connection connection, Duration keep, String query, Object... parameters)
      throws SQLException {
    String sql =
        "select count(*), extract(epoch from now() - min(ended_at)) as age from ("
            + query
            + ") expired";
    Sql.RowMapper<RetentionBacklog> mapper =
        row ->
            new RetentionBacklog(
                row.getLong("count"),
                row.getLong("count") == MAX_COUNT,
                Math.max(0, row.getLong("age") - keep.toSeconds()));
    return Sql.queryWithin(connection, Duration.ofSeconds(20), sql, mapper, parameters).getFirst();
  }

  RetentionBacklog plus(RetentionBacklog other) {
    return new RetentionBacklog(
        count + other.count, more || other.more, Math.max(overdueSeconds, other.overdueSeconds));
  }

  /** Sets the gauges of this kind of data. */
  void publish(String kind) {
    var _ =
        Kamon.gauge(
                "signalbox.retention.backlog",
                "Runs or model calls that are past their retention time")
            .withTag("kind", kind)
            .update((double) count);
    var _ =
        Kamon.gauge(
                "signalbox.retention.overdue.seconds",
                "Time since the oldest item of the backlog expired")
            .withTag("kind", kind)
            .update((double) overdueSeconds);
  }
}
