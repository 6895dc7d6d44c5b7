package io.signalbox.runtime.access;

import io.signalbox.protocol.access.PendingResultStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Keeps pending results in the database for 30 days. */
record JdbcPendingResultStore(AccessLimiter limiter) implements PendingResultStore {
  @Override
  public CompletionStage<?> markPending(String tenant, String call, String run) {
    String sql =
        "insert into owed_answer (tenant, call, run) values (?, ?, ?) on conflict (tenant, call)"
            + " do update set run = excluded.run, since = now()";
    return limiter.call(it -> Sql.update(it, sql, tenant, call, run));
  }

  @Override
  public CompletionStage<Optional<String>> find(String tenant, String call) {
    String sql = "select run from owed_answer where tenant = ? and call = ?";
    return limiter.read(it -> Sql.first(it, sql, row -> row.getString("run"), tenant, call));
  }

  @Override
  public CompletionStage<?> markDelivered(String tenant, String run) {
    return limiter.call(
        it -> Sql.update(it, "delete from owed_answer where tenant = ? and run = ?", tenant, run));
  }

  static int deleteExpired(Connection connection) throws SQLException {
    return Sql.update(
        connection, "delete from owed_answer where since < now() - interval '30 days'");
  }
}
