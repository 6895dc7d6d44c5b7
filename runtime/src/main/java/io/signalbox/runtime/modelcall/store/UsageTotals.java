package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.UsageQuery;
import io.signalbox.runtime.storage.SqlConditions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The SQL that adds calls to usage totals, and the query of those totals. */
final class UsageTotals {
  /**
   * A call that failed without consuming a token counts only as a failed call. A lost call counts
   * as a call, as it does in the budgets.
   */
  private static final String COUNTED =
      "(status = 200 or input_tokens + output_tokens > 0 or (cost_micros is distinct from 0 and status = "
          + ModelCallRecord.LOST_STATUS
          + "))";

  /** The columns of the totals in the order of {@link UsageQuery#TOTALS}, with one call's share. */
  private static final List<Map.Entry<String, String>> TOTALS =
      List.of(
          Map.entry("calls", "cast(" + COUNTED + " as integer)"),
          Map.entry("input_tokens", "input_tokens"),
          Map.entry("cached_tokens", "cached_tokens"),
          Map.entry("output_tokens", "output_tokens"),
          Map.entry("cost_micros", "coalesce(cost_micros, 0)"),
          Map.entry("cache_write_tokens", "cache_write_tokens"),
          Map.entry("reasoning_tokens", "reasoning_tokens"),
          Map.entry("unpriced_calls", "cast(cost_micros is null and " + COUNTED + " as integer)"),
          Map.entry("failed_calls", "cast(not " + COUNTED + " as integer)"),
          Map.entry("estimated_calls", "cast(estimated is true as integer)"));

  private static final String FIRST_GROUP = "caller, namespace, agent, model, tags";
  private static final String GROUP = FIRST_GROUP + ", team, end_user";

  /** Without a team or an end user, a row has the key that earlier versions give it. */
  private static final String OWNER_KEY =
      "case when team is null and end_user is null then '' else cast(row(team, end_user) as text) end";

  private static final String DAY = "cast(started_at at time zone 'UTC' as date)";

  /** The columns of {@code model_call} that {@link #addTo} reads. */
  static final String CALL_COLUMNS =
      "tenant, started_at, status, thread, cost_micros, input_tokens, cached_tokens,"
          + " cache_write_tokens, output_tokens, reasoning_tokens, estimated, "
          + GROUP;

  /** Totals by thread would cost a row or an update per call, so they are read from the log. */
  private static final String BY_THREAD =
      """
      (select tenant, day, thread, %1$s, %2$s from model_thread_usage
        union all select tenant, %3$s, thread, %1$s, %4$s from model_call
        where started_at >= ? and started_at < ?) u
      """
          .formatted(GROUP, eachTotal("%1$s"), DAY, eachTotal("%2$s"));

  /** No totals are kept by hour, so only the calls that are still in the log count. */
  private static final String BY_HOUR =
      """
      (select tenant, %1$s as day, date_trunc('hour', started_at at time zone 'UTC') as hour, thread, %2$s, %3$s
        from model_call where started_at >= ? and started_at < ?) u
      """
          .formatted(DAY, GROUP, eachTotal("%2$s as %1$s"));

  static String eachTotal(String format) {
    return TOTALS.stream()
        .map(it -> format.formatted(it.getKey(), it.getValue()))
        .collect(Collectors.joining(", "));
  }

  /** Returns the statement that adds the calls of a named query to a shard of the daily totals. */
  static String addToShard(String calls, int shard) {
    return addTo(
        "model_usage", calls, "shard", Integer.toString(shard), "", ", shard", "sum(%2$s)");
  }

  /** Returns the statement that keeps the totals by thread of calls that leave the log. */
  static String addToThreads(String calls) {
    return addTo("model_thread_usage", calls, "thread", "thread", ", thread", "", "sum(%2$s)");
  }

  /** Like {@link #addToThreads}, but adds all calls to the totals of calls without a thread. */
  static String addWithoutThread(String calls) {
    return addTo("model_thread_usage", calls, "thread", "cast(null as uuid)", "", "", "sum(%2$s)");
  }

  /** Returns the statement that subtracts the calls of a named query in a shard of the totals. */
  static String subtractInShard(String calls, int shard) {
    return addTo(
        "model_usage", calls, "shard", Integer.toString(shard), "", ", shard", "-sum(%2$s)");
  }

  /** Rows are written in the order of their keys, so that two writers cannot deadlock. */
  private static String addTo(
      String table,
      String calls,
      String column,
      String value,
      String moreGroup,
      String moreKey,
      String sum) {
    return """
    insert into %s as u (tenant, day, dimensions, %s, %s, %s)
    select tenant, %s,
      cast(encode(substr(sha256(convert_to(%s, 'UTF8')), 1, 16), 'hex') as uuid),
      %s, %s, %s
    from %s group by 1, 2, %s order by 1, 2, 3
    on conflict (tenant, day, dimensions%s) do update set %s
    """
        .formatted(
            table,
            column,
            GROUP,
            eachTotal("%1$s"),
            DAY,
            "cast(row(%s) as text) || %s".formatted(FIRST_GROUP + moreGroup, OWNER_KEY),
            value,
            GROUP,
            eachTotal(sum),
            calls,
            GROUP + moreGroup,
            moreKey,
            eachTotal("%1$s = u.%1$s + excluded.%1$s"));
  }

  static CallLog.Page query(
      Connection connection,
      CallLog.Visibility visibility,
      UsageQuery query,
      CallLog.PageRequest page)
      throws SQLException {
    if (page.cursor().filter(it -> !it.matches("\\d{1,9}")).isPresent()) {
      throw CallLogPages.invalidCursor();
    }
    long offset = page.cursor().map(Long::parseLong).orElse(0L);
    List<Object> parameters = new ArrayList<>();
    CallDimensionSql dimensions = new CallDimensionSql(visibility.tenant(), visibility.owners());
    StringBuilder groups = new StringBuilder();
    for (int i = 0; i < query.by().size(); i++) {
      groups.append(dimensions.expression(query.by().get(i), parameters) + " as by_" + i + ", ");
    }
    boolean byThread = query.by().contains("thread") || query.values().containsKey("thread");
    boolean byHour = query.by().contains("hour");
    if (byThread || byHour) {
      parameters.add(query.firstDay().atStartOfDay().atOffset(ZoneOffset.UTC));
      parameters.add(query.lastDay().plusDays(1).atStartOfDay().atOffset(ZoneOffset.UTC));
    }
    var numbers = IntStream.rangeClosed(1, query.by().size()).mapToObj(Integer::toString);
    String positions = numbers.collect(Collectors.joining(", "));
    String sql =
        "select "
            + groups
            + eachTotal("coalesce(sum(%1$s), 0) as %1$s")
            + " from "
            + (byHour ? BY_HOUR : byThread ? BY_THREAD : "model_usage")
            + " where %s"
            + (positions.isEmpty() ? "" : " group by " + positions + " order by " + positions)
            + " limit %d offset %d".formatted(page.limit() + 1, offset);
    List<ObjectNode> rows =
        dimensions
            .filter(SqlConditions.visibleTo(connection, visibility), query.values())
            .and(CallOwnerColumns.SQL.spending(visibility.owners()))
            .and("day between ? and ?", query.firstDay(), query.lastDay())
            .query(connection, sql, row -> toItem(query, row), parameters.toArray());
    return new CallLog.Page(
        rows.subList(0, Math.min(rows.size(), page.limit())),
        Optional.of(Long.toString(offset + page.limit())).filter(_ -> rows.size() > page.limit()));
  }

  private static ObjectNode toItem(UsageQuery query, ResultSet row) throws SQLException {
    ObjectNode item = Json.object();
    for (int i = 0; i < query.by().size(); i++) {
      item.put(query.by().get(i), row.getString("by_" + i));
    }
    for (int i = 0; i < TOTALS.size(); i++) {
      item.put(UsageQuery.TOTALS.get(i), row.getBigDecimal(TOTALS.get(i).getKey()).toBigInteger());
    }
    return item;
  }
}
