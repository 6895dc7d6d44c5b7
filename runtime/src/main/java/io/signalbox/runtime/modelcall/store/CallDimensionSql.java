package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.UsageQuery;
import io.signalbox.runtime.storage.SqlConditions;
import io.signalbox.runtime.storage.VisibilitySql;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The SQL for the {@link UsageQuery#DIMENSIONS} of calls and totals. Tags are content, so a reader
 * can neither group nor filter by those of calls that it may not read.
 */
record CallDimensionSql(String tenant, Visibility visibility) {
  /** Providers cache no prompt of fewer than 1,024 tokens. */
  private static final String MISSED_CACHE =
      "input_tokens >= 1024 and cached_tokens < input_tokens / 2";

  /** Returns the expression for a dimension, and adds the values of its parameters. */
  String expression(String dimension, List<Object> parameters) {
    return switch (dimension) {
      case "team" -> CallOwnerColumns.TEAM;
      case "key" -> "caller";
      case "person" -> "case when " + CallOwnerColumns.IS_PERSON + " then caller end";
      case "endUser" -> "end_user";
      case "model", "agent", "namespace", "day" -> dimension;
      case "month" -> "to_char(cast(day as timestamp), 'YYYY-MM')";
      case "hour" -> "to_char(hour, 'YYYY-MM-DD\"T\"HH24\":00:00Z\"')";
      case "provider" -> "substring(model from '^([^/]+)/')";
      case "thread" -> "replace(cast(thread as text), '-', '')";
      default -> {
        VisibilitySql.Condition readable = CallOwnerColumns.SQL.readable(visibility);
        parameters.addAll(readable.parameters());
        parameters.add(dimension.substring(UsageQuery.TAG.length()));
        yield "case when " + readable.sql() + " then tags ->> cast(? as text) end";
      }
    };
  }

  /** Adds the conditions for the rows that have all of these values. */
  SqlConditions filter(SqlConditions where, Map<String, String> values) {
    values.forEach((dimension, value) -> filter(where, dimension, value));
    return where;
  }

  private void filter(SqlConditions where, String dimension, String value) {
    if (dimension.equals(CallLog.CallFilter.CACHE)) {
      where.and(MISSED_CACHE);
      return;
    }
    List<Object> parameters = new ArrayList<>();
    String sql;
    if (dimension.equals("thread")) {
      VisibilitySql.Condition readable = CallOwnerColumns.SQL.readable(visibility);
      parameters.add(ColumnArrays.literal(ThreadDigests.parse(value).stream()));
      parameters.addAll(readable.parameters());
      parameters.add(tenant);
      sql =
          "thread = any (cast(? as uuid[]) || array(select id from model_thread where %s and tenant = ? and name = ?))"
              .formatted(readable.sql());
    } else if (Set.of("person", "key").contains(dimension)
        && value.startsWith(Owner.PERSON_PREFIX)
        && value.contains("@")) {
      // Calls are stored under the person's first spelling of the address.
      sql =
          expression("key", parameters)
              + " = any (array(select principal from person where tenant = ? and lower(principal) = lower(?) union select ?::text))";
      parameters.addAll(List.of(tenant, value));
    } else {
      sql = expression(dimension.equals("person") ? "key" : dimension, parameters) + " = ?";
    }
    parameters.add(value);
    where.and(sql, parameters.toArray());
  }
}
