package io.signalbox.runtime.storage;

import io.signalbox.protocol.thread.CallLog;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Collects the conditions of a query on one tenant's rows, with their parameters. */
public final class SqlConditions {
  private final List<String> conditions = new ArrayList<>();
  private final List<Object> parameters = new ArrayList<>();

  private SqlConditions() {}

  public SqlConditions(String tenant) {
    and("tenant = ?", tenant);
  }

  /** Returns the conditions for the rows of those namespaces that the reader may see. */
  public static SqlConditions visibleTo(Connection connection, CallLog.Visibility visibility)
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

  public SqlConditions and(String condition, Object... values) {
    conditions.add(condition);
    parameters.addAll(Arrays.asList(values));
    return this;
  }

  public SqlConditions and(VisibilitySql.Condition condition) {
    return and(condition.sql(), condition.parameters().toArray());
  }

  /** Requires a row of a query whose {@code %s} stands for the other conditions. */
  public SqlConditions andExists(String sql, SqlConditions other) {
    return and("exists (" + other.insertInto(sql) + ")", other.parameters.toArray());
  }

  /** Returns whether there is a condition besides the tenant. */
  public boolean narrowsTenant() {
    return conditions.size() > 1;
  }

  public SqlConditions copy() {
    SqlConditions copy = new SqlConditions();
    copy.conditions.addAll(conditions);
    copy.parameters.addAll(parameters);
    return copy;
  }

  public String insertInto(String sql) {
    return sql.replace("%s", String.join(" and ", conditions));
  }

  /** Adds the parameters of the part of the query that follows the conditions. */
  public SqlConditions followedBy(Object... values) {
    parameters.addAll(List.of(values));
    return this;
  }

  public SqlConditions andIf(String condition, Optional<?> value) {
    return value.isPresent() ? and(condition, value.get()) : this;
  }

  /** Executes a query whose {@code %s} stands for the conditions, after the leading parameters. */
  public <T> List<T> query(
      Connection connection, String sql, Sql.RowMapper<T> mapper, Object... leading)
      throws SQLException {
    Object[] values = Stream.concat(Stream.of(leading), parameters.stream()).toArray();
    return Sql.query(connection, insertInto(sql), mapper, values);
  }

  public List<Object> parameters() {
    return parameters;
  }
}
