package io.signalbox.runtime.storage;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.journal.UnreadableRows;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Functions for plain JDBC statements. Whole columns are sent as one array each. */
public final class Sql {
  private Sql() {}

  /** Returns one column of the rows as an array for {@code unnest}. */
  public static <T> Array textArray(
      Connection connection, List<T> rows, Function<T, @Nullable Object> column)
      throws SQLException {
    @Nullable Object[] values = new @Nullable Object[rows.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = column.apply(rows.get(i));
    }
    return connection.createArrayOf("text", values);
  }

  public static <T> Array intArray(Connection connection, List<T> rows, Function<T, Integer> column)
      throws SQLException {
    return connection.createArrayOf("integer", rows.stream().map(column).toArray());
  }

  /** Binds arrays or plain values to the parameters, starting at 1. */
  public static void bind(PreparedStatement statement, Object... parameters) throws SQLException {
    for (int i = 0; i < parameters.length; i++) {
      statement.setObject(i + 1, parameters[i]);
    }
  }

  public static int update(Connection connection, String sql, Object... parameters)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, parameters);
      return statement.executeUpdate();
    }
  }

  /**
   * Makes PostgreSQL plan each statement afresh until the transaction ends. A plan that was cached
   * while the tables were small would scan them completely, however much they have grown.
   */
  public static void forceCustomPlans(Connection connection) throws SQLException {
    update(connection, "set local plan_cache_mode = force_custom_plan");
  }

  public static <T> T parseJson(String json, Class<T> type) {
    try {
      return Json.MAPPER.readValue(json, type);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("A stored value is not a valid " + type + ".", e);
    }
  }

  /** Maps the current row of a result set. */
  @FunctionalInterface
  public interface RowMapper<T> {
    T map(ResultSet row) throws SQLException;
  }

  public static <T> List<T> query(
      Connection connection, String sql, RowMapper<T> mapper, Object... parameters)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, parameters);
      try (ResultSet rows = statement.executeQuery()) {
        List<T> all = new ArrayList<>();
        while (rows.next()) {
          all.add(mapper.map(rows));
        }
        return all;
      }
    }
  }

  public static Optional<Instant> optionalInstant(ResultSet row, String column)
      throws SQLException {
    return Optional.ofNullable(row.getObject(column, OffsetDateTime.class))
        .map(OffsetDateTime::toInstant);
  }

  /**
   * Like {@link #query}, but skips the rows of this table that the mapper cannot read. The first
   * two columns must identify a row.
   */
  public static <T> List<T> queryReadable(
      Connection connection, String table, String sql, RowMapper<T> mapper, Object... parameters)
      throws SQLException {
    RowMapper<Optional<T>> tolerant =
        row ->
            UnreadableRows.read(
                table, row.getString(1) + "|" + row.getString(2), () -> mapper.map(row));
    return query(connection, sql, tolerant, parameters).stream().flatMap(Optional::stream).toList();
  }
}
