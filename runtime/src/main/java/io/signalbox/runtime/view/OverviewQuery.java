package io.signalbox.runtime.view;

import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.view.ViewQuery;
import io.signalbox.protocol.view.ViewQuery.ListDecidable;
import io.signalbox.protocol.view.ViewQuery.Reply;
import io.signalbox.protocol.view.ViewQuery.Spent;
import io.signalbox.protocol.view.ViewQuery.Summarize;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import io.signalbox.runtime.thread.CallOwnerColumns;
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
          and status in ('running', 'suspended', 'waiting') and %s
        order by status limit 200000) as r
      group by status, namespace
      """;

  private static final String FAULTED =
      """
      select 'faulted', namespace, count(*) from run_view
      where tenant = ? and status = 'faulted' and ended_at >= ? and not hidden and %s group by namespace
      """;

  private static final String UNKNOWN_OUTCOMES =
      """
      select 'unknownOutcomes', namespace, count(*) from run_view
      where tenant = ? and jsonb_path_exists(waiting_for, '$[*] ? (@ starts with "outcome ")') and %s
      group by namespace
      """;

  private static final String SPENT =
      """
      select agent, calls, input_tokens, output_tokens, cost_micros from agent_day
      where tenant = ? and day = ? order by cost_micros desc, calls desc, agent limit 100
      """;

  private OverviewQuery() {}

  static Reply of(Connection connection, Summarize query) throws SQLException {
    String tenant = query.by().tenant();
    Map<String, Map<String, Long>> runs = new HashMap<>();
    Visibility visibility = Visibility.of(query.by());
    VisibilitySql.Condition listed = OwnerColumns.SQL.listed(visibility);
    count(connection, ACTIVE, listed, runs, tenant);
    count(connection, UNKNOWN_OUTCOMES, listed, runs, tenant);
    count(
        connection,
        FAULTED,
        listed,
        runs,
        tenant,
        query.now().minus(RECENT).atOffset(ZoneOffset.UTC));
    ListDecidable decidable =
        new ListDecidable(
            query.by(), query.now(), PageQuery.MAX_SIZE, Optional.empty(), query.replyTo());
    int approvals =
        DecidableApprovalQuery.page(connection, decidable) instanceof Reply.Approvals found
            ? found.items().size()
            : 0;
    return new Reply.Summary(
        approvals,
        runs,
        visibility.overseesAll() ? usageToday(connection, query) : List.of(),
        modelsToday(connection, query));
  }

  private static void count(
      Connection connection,
      String sql,
      VisibilitySql.Condition listed,
      Map<String, Map<String, Long>> runs,
      Object... parameters)
      throws SQLException {
    ViewRows.forEach(
        connection,
        sql.formatted(listed.sql()),
        statement -> Sql.bind(statement, OwnerColumns.parameters(listed, parameters)),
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
    VisibilitySql.Condition spending = CallOwnerColumns.SQL.spending(Visibility.of(query.by()));
    Map<String, Usage> byModel = new TreeMap<>();
    ViewRows.forEach(
        connection,
        """
        select namespace, model, sum(calls), sum(input_tokens), sum(output_tokens), sum(cost_micros)
        from model_usage where tenant = ? and day = ? and calls > 0 and %s
        group by namespace, model order by 6 desc, 3 desc limit 10000
        """
            .formatted(spending.sql()),
        statement ->
            Sql.bind(
                statement,
                OwnerColumns.parameters(
                    spending,
                    query.by().tenant(),
                    LocalDate.ofInstant(query.now(), ZoneOffset.UTC))),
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
