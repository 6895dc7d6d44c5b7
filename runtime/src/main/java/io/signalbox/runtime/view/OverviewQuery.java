package io.signalbox.runtime.view;

import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.view.ViewQuery;
import io.signalbox.protocol.view.ViewQuery.ListDecidable;
import io.signalbox.protocol.view.ViewQuery.Reply;
import io.signalbox.protocol.view.ViewQuery.Spent;
import io.signalbox.protocol.view.ViewQuery.Summarize;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Computes a principal's overview from the views. Each count is bounded. */
final class OverviewQuery {
  private static final Duration RECENT = Duration.ofHours(24);

  /**
   * Counts active runs. The status {@code waiting} comes last, so that the limit affects no other
   * status.
   */
  private static final String ACTIVE =
      """
      select status, namespace, count(*) from (
        select status, namespace from run_view
        where tenant = ? and not hidden and ended_at is null
          and status in ('running', 'suspended', 'waiting')
        order by status limit 200000) as r
      group by status, namespace
      """;

  private static final String FAULTED =
      """
      select 'faulted', namespace, count(*) from run_view
      where tenant = ? and status = 'faulted' and ended_at >= ? and not hidden group by namespace
      """;

  private static final String UNKNOWN_OUTCOMES =
      """
      select 'unknownOutcomes', namespace, count(*) from run_view
      where tenant = ? and jsonb_path_exists(waiting_for, '$[*] ? (@ starts with "outcome ")')
      group by namespace
      """;

  private static final String SPENT =
      """
      select agent, calls, input_tokens, output_tokens, cost_micros from agent_day
      where tenant = ? and day = ? order by cost_micros desc, calls desc, agent limit 100
      """;

  private static final String SPENT_BY_MODEL =
"""
select namespace, model, sum(calls), sum(input_tokens), sum(output_tokens), sum(cost_micros)
from model_usage where tenant = ? and day = ? and calls > 0
group by namespace, model order by 6 desc, 3 desc limit 10000
""";

  private OverviewQuery() {}

  static Reply of(Connection connection, Summarize query) throws SQLException {
    String tenant = query.by().tenant();
    Map<String, Map<String, Long>> runs = new HashMap<>();
    count(connection, ACTIVE, statement -> statement.setString(1, tenant), runs);
    count(connection, UNKNOWN_OUTCOMES, statement -> statement.setString(1, tenant), runs);
    count(
        connection,
        FAULTED,
        statement -> {
          statement.setString(1, tenant);
          statement.setObject(2, query.now().minus(RECENT).atOffset(ZoneOffset.UTC));
        },
        runs);
    ListDecidable decidable =
        new ListDecidable(
            query.by(), query.now(), PageQuery.MAX_SIZE, Optional.empty(), query.replyTo());
    int approvals =
        DecidableApprovalQuery.page(connection, decidable) instanceof Reply.Approvals found
            ? found.items().size()
            : 0;
    return new Reply.Summary(
        approvals, runs, usageToday(connection, query), modelsToday(connection, query));
  }

  private static void count(
      Connection connection,
      String sql,
      ViewRows.Binder binder,
      Map<String, Map<String, Long>> runs)
      throws SQLException {
    ViewRows.forEach(
        connection,
        sql,
        binder,
        row ->
            runs.computeIfAbsent(row.getString(1), _ -> new HashMap<>())
                .put(row.getString(2), row.getLong(3)));
  }

  private static List<Spent> usageToday(Connection connection, Summarize query)
      throws SQLException {
    return ViewRows.query(
        connection,
        SPENT,
        statement -> {
          statement.setString(1, query.by().tenant());
          statement.setObject(2, LocalDate.ofInstant(query.now(), ZoneOffset.UTC));
        },
        row ->
            new Spent(
                row.getString(1),
                new Usage(row.getLong(2), row.getLong(3), row.getLong(4), row.getLong(5))));
  }

  private static List<ViewQuery.ModelSpent> modelsToday(Connection connection, Summarize query)
      throws SQLException {
    Permissions rights = query.by().rights();
    Map<String, Usage> byModel = new TreeMap<>();
    ViewRows.forEach(
        connection,
        SPENT_BY_MODEL,
        statement -> {
          statement.setString(1, query.by().tenant());
          statement.setObject(2, LocalDate.ofInstant(query.now(), ZoneOffset.UTC));
        },
        row -> {
          if (rights.allowsIn(row.getString(1), "usage:read")) {
            byModel.merge(
                row.getString(2),
                new Usage(row.getLong(3), row.getLong(4), row.getLong(5), row.getLong(6)),
                Usage::plus);
          }
        });
    return byModel.entrySet().stream()
        .map(it -> new ViewQuery.ModelSpent(it.getKey(), it.getValue()))
        .sorted(Comparator.comparingLong(it -> -it.usage().costMicros()))
        .toList();
  }
}
