package io.signalbox.runtime.storage;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.protocol.Json;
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

/** What plain statements have in common. Whole columns are sent as one array each. */
public final class Sql {
  private Sql() {}

  /** One column of the rows, for {@code unnest}. */
  public static <T> Array texts(Connection c, List<T> rows, Function<T, @Nullable Object> column)
      throws SQLException {
    @Nullable Object[] values = new @Nullable Object[rows.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = column.apply(rows.get(i));
    }
    return c.createArrayOf("text", values);
  }

  public static <T> Array integers(Connection c, List<T> rows, Function<T, Integer> column)
      throws SQLException {
    return c.createArrayOf("integer", rows.stream().map(column).toArray());
  }

  /** Parameters from 1 on, arrays or plain values. */
  public static void bind(PreparedStatement statement, Object... parameters) throws SQLException {
    for (int i = 0; i < parameters.length; i++) {
      statement.setObject(i + 1, parameters[i]);
    }
  }

  public static int update(Connection c, String sql, Object... parameters) throws SQLException {
    try (PreparedStatement statement = c.prepareStatement(sql)) {
      bind(statement, parameters);
      return statement.executeUpdate();
    }
  }

  /**
   * Until the transaction ends, each statement is planned for its tables as they are. A plan that
   * was kept from when they were small reads them whole, however they have grown since.
   */
  public static void planAnew(Connection c) throws SQLException {
    update(c, "set local plan_cache_mode = force_custom_plan");
  }

  public static <T> T read(String json, Class<T> type) {
    try {
      return Json.MAPPER.readValue(json, type);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a table holds what is not a " + type, e);
    }
  }

  /** Makes something of the row that a result stands on. */
  @FunctionalInterface
  public interface Row<T> {
    T of(ResultSet row) throws SQLException;
  }

  public static <T> List<T> all(Connection c, String sql, Row<T> read, Object... parameters)
      throws SQLException {
    try (PreparedStatement statement = c.prepareStatement(sql)) {
      bind(statement, parameters);
      try (ResultSet rows = statement.executeQuery()) {
        List<T> all = new ArrayList<>();
        while (rows.next()) {
          all.add(read.of(rows));
        }
        return all;
      }
    }
  }

  public static Optional<Instant> time(ResultSet row, String column) throws SQLException {
    return Optional.ofNullable(row.getObject(column, OffsetDateTime.class))
        .map(OffsetDateTime::toInstant);
  }
}
