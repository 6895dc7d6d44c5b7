package io.signalbox.runtime.thread;

import io.signalbox.protocol.thread.CallLog;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Collects the conditions of a query on one tenant's rows, with their parameters. */
final class SqlConditions {
  private final List<String> conditions = new ArrayList<>();
  private final List<Object> parameters = new ArrayList<>();

  private SqlConditions() {}

  SqlConditions(String tenant) {
    and("tenant = ?", tenant);
  }

  /** Returns the conditions for the rows of those namespaces that the reader may see. */
  static SqlConditions visibleTo(Connection connection, CallLog.Visibility visibility)
      throws SQLException {
    SqlConditions where = new SqlConditions(visibility.tenant());
    if (visibility.namespaces().isEmpty()) {
      return where;
    }
    String sql = "select distinct namespace from model_usage where tenant = ?";
    List<String> all =
        Sql.query(connection, sql, row -> row.getString("namespace"), visibility.tenant());
    List<String> visible = all.stream().filter(visibility.namespaces().get()).toList();
    return where.and("namespace = any (?)", visible);
  }

  SqlConditions and(String condition, Object... values) {
    conditions.add(condition);
    parameters.addAll(Arrays.asList(values));
    return this;
  }

  SqlConditions and(VisibilitySql.Condition condition) {
    return and(condition.sql(), condition.parameters().toArray());
  }

  /** Requires a row of a query whose {@code %s} stands for the other conditions. */
  SqlConditions andExists(String sql, SqlConditions other) {
    return and("exists (" + other.insertInto(sql) + ")", other.parameters.toArray());
  }

  /** Returns whether there is a condition besides the tenant. */
  boolean narrowsTenant() {
    return conditions.size() > 1;
  }

  SqlConditions copy() {
    SqlConditions copy = new SqlConditions();
    copy.conditions.addAll(conditions);
    copy.parameters.addAll(parameters);
    return copy;
  }

  private String insertInto(String sql) {
    return sql.replace("%s", String.join(" and ", conditions));
  }

  /** Adds the parameters of the part of the query that follows the conditions. */
  SqlConditions followedBy(Object... values) {
    parameters.addAll(List.of(values));
    return this;
  }

  SqlConditions andIf(String condition, Optional<?> value) {
    return value.isPresent() ? and(condition, value.get()) : this;
  }

  /** Executes a query whose {@code %s} stands for the conditions, after the leading parameters. */
  <T> List<T> query(Connection connection, String sql, Sql.RowMapper<T> mapper, Object... leading)
      throws SQLException {
    Object[] values = Stream.concat(Stream.of(leading), parameters.stream()).toArray();
    return Sql.query(connection, insertInto(sql), mapper, values);
  }
}
