package io.signalbox.runtime.erasure.retention;

import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.modelcall.store.LoggedCallRemover;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How long a tenant keeps the model calls that ended with one status. That is the shorter of the
 * tenant's choice and the operator's setting. Without either, there is no rule.
 */
record CallRetentionRule(String tenant, String status, Duration keep) {
  /** A call that has become a run is deleted as a run. */
  private static final String EXPIRED =
      """
      select run, thread, run_started_at, run_ended_at as ended_at from model_call c
      where tenant = ? and run_status = ? and run_started_at >= ? and (run_started_at > ? or run > ?)
        and run_started_at < now() - cast(? as interval) and run_ended_at < now() - cast(? as interval)
        and not exists (select from legal_hold where tenant = ? and namespace in ('', '%1$s') and run = '')
        and run not in (select run from legal_hold where tenant = ? and namespace in ('', '%1$s'))
        and (select true from event_journal j
          where j.persistence_id = 'run|' || c.tenant || '|' || c.run limit 1) is null
      order by run_started_at, run limit ?
      """
          .formatted(MessageOrigin.SYSTEM_NAMESPACE);

  /** An expired call, which is also a position in the list of such calls. */
  record ExpiredCall(Instant startedAt, Instant endedAt, LoggedCallRemover.Target target) {}

  /** Returns the rules of all tenants that have made a choice or have logged calls. */
  static List<CallRetentionRule> findAll(Connection connection, RetentionSettings settings)
      throws SQLException {
    List<CallRetentionRule> rules = new ArrayList<>();
    String tenants = "select tenant from call_retention union select tenant from call_chain";
    for (String tenant : Sql.query(connection, tenants, row -> row.getString("tenant"))) {
      rules.addAll(find(connection, settings, tenant));
    }
    return rules;
  }

  static List<CallRetentionRule> find(
      Connection connection, RetentionSettings settings, String tenant) throws SQLException {
    String sql = "select keep_ms from call_retention where tenant = ? and keep_ms is not null";
    Optional<Duration> chosen =
        Sql.first(connection, sql, row -> Duration.ofMillis(row.getLong("keep_ms")), tenant);
    List<CallRetentionRule> rules = new ArrayList<>();
    for (String status : RetentionSettings.STATUSES) {
      Stream.concat(chosen.stream(), settings.keepModelCalls(status).stream())
          .min(Comparator.naturalOrder())
          .ifPresent(keep -> rules.add(new CallRetentionRule(tenant, status, keep)));
    }
    return rules;
  }

  /** Counts the expired calls of these rules, including those that are runs. */
  static RetentionBacklog backlog(Connection connection, List<CallRetentionRule> rules)
      throws SQLException {
    Sql.forceIndexScans(connection);
    RetentionBacklog sum = RetentionBacklog.NONE;
    for (CallRetentionRule rule : rules) {
      rule.choosePlan(connection);
      Object[] parameters = rule.parameters(Optional.empty(), RetentionBacklog.MAX_COUNT);
      sum =
          sum.plus(RetentionBacklog.measure(connection, rule.keep, EXPIRED, parameters))
              .plus(ExpiredRunFinder.backlog(connection, rule));
    }
    return sum;
  }

  /** Returns the next expired calls of the log, oldest first. */
  List<ExpiredCall> findExpired(Connection connection, Optional<ExpiredCall> after, int limit)
      throws SQLException {
    choosePlan(connection);
    Sql.RowMapper<ExpiredCall> mapper =
        row ->
            new ExpiredCall(
                Sql.instant(row, "run_started_at"),
                Sql.instant(row, "ended_at"),
                new LoggedCallRemover.Target(
                    row.getString("run"), Sql.optionalText(row, "thread")));
    return Sql.query(connection, EXPIRED, mapper, parameters(after, limit));
  }

  /** PostgreSQL would sort all completed calls for each batch. The others have a small index. */
  private void choosePlan(Connection connection) throws SQLException {
    Sql.execute(
        connection, "set local enable_sort = " + !status.equals(RunStatus.COMPLETED.text()));
  }

  private Object[] parameters(Optional<ExpiredCall> after, int limit) {
    Instant from = after.map(ExpiredCall::startedAt).orElse(Instant.EPOCH);
    String run = after.map(it -> it.target().run()).orElse("");
    return new Object[] {
      tenant, status, from, from, run, keep.toString(), keep.toString(), tenant, tenant, limit
    };
  }

  String reason() {
    return "%s model calls are kept for %s".formatted(status, keep);
  }
}
