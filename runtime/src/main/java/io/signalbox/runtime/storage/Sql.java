package io.signalbox.runtime.storage;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.journal.UnreadableRows;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes the server's SQL statements. Callers read the columns of a result by name.
 *
 * <p>A parameter is any value that the driver accepts, such as a {@code long[]}. In addition, an
 * {@link Instant} is sent as a {@code timestamptz}, a collection of strings as a {@code text[]},
 * and an {@link Optional} as its value or as null. A null has no type, so a statement that only
 * tests it needs a cast, as in {@code ?::text is null}.
 */
public final class Sql {
  /** The fetch size with which {@link #open} fetches the whole result at once. */
  public static final int ALL_ROWS = 0;

  /**
   * Precedes a frequent statement in its text, and returns no row. PostgreSQL then keeps one plan,
   * which uses indexes even if it is made while the tables are empty. The statement must look up
   * each key in a subquery of its own, because a join could still read a whole index.
   */
  public static final String PLAN_ONCE =
      """
      select where set_config('plan_cache_mode', 'force_generic_plan', true) || set_config('jit', 'off', true)
        || set_config('enable_seqscan', 'off', true) || set_config('enable_sort', 'off', true) is null;
      """;

  private Sql() {}

  /** Maps the current row of a result set. */
  @FunctionalInterface
  public interface RowMapper<T> {
    T map(ResultSet row) throws SQLException;
  }

  /** Handles the current row of a result set. */
  @FunctionalInterface
  public interface RowHandler {
    void handle(ResultSet row) throws SQLException;
  }

  /** Executes a statement that returns no rows, and returns the number of changed rows. */
  public static int update(Connection connection, String sql, @Nullable Object... parameters)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, parameters);
      return statement.executeUpdate();
    }
  }

  /** Executes a statement once for each list of parameters, as one batch. */
  public static void batch(Connection connection, String sql, List<? extends List<?>> rows)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (List<?> parameters : rows) {
        bind(statement, parameters.toArray());
        statement.addBatch();
      }
      statement.executeBatch();
    }
  }

  /** Executes statements for their effect, such as a lock, and ignores any rows. */
  public static void execute(Connection connection, String sql, @Nullable Object... parameters)
      throws SQLException {
    forEach(connection, sql, _ -> {}, parameters);
  }

  /** Passes each row to the handler. The text may hold several statements. */
  public static void forEach(
      Connection connection, String sql, RowHandler handler, @Nullable Object... parameters)
      throws SQLException {
    try (Statement statement = create(connection, sql, parameters)) {
      handleResults(statement, send(statement, sql, parameters), handler);
    }
  }

  private static void handleResults(Statement statement, boolean startsWithRows, RowHandler handler)
      throws SQLException {
    boolean hasRows = startsWithRows;
    while (hasRows || statement.getUpdateCount() != -1) {
      if (hasRows) {
        ResultSet row = statement.getResultSet();
        while (row.next()) {
          handler.handle(row);
        }
      }
      hasRows = statement.getMoreResults();
    }
  }

  /** Returns all rows of a query. */
  public static <T> List<T> query(
      Connection connection, String sql, RowMapper<T> mapper, @Nullable Object... parameters)
      throws SQLException {
    List<T> all = new ArrayList<>();
    forEach(connection, sql, row -> all.add(mapper.map(row)), parameters);
    return all;
  }

  /** Like {@link #query}, but cancels the query after a timeout of at least one second. */
  public static <T> List<T> queryWithin(
      Connection connection,
      Duration timeout,
      String sql,
      RowMapper<T> mapper,
      @Nullable Object... parameters)
      throws SQLException {
    try (Statement statement = create(connection, sql, parameters)) {
      statement.setQueryTimeout(Math.clamp(timeout.toSeconds(), 1, Integer.MAX_VALUE));
      List<T> all = new ArrayList<>();
      handleResults(statement, send(statement, sql, parameters), row -> all.add(mapper.map(row)));
      return all;
    }
  }

  /**
   * Like {@link #query}, but skips the rows of this table that the mapper cannot read. The first
   * two columns must identify a row.
   */
  public static <T> List<T> queryReadable(
      Connection connection,
      String table,
      String sql,
      RowMapper<T> mapper,
      @Nullable Object... parameters)
      throws SQLException {
    RowMapper<Optional<T>> tolerant =
        row ->
            UnreadableRows.read(
                table, row.getString(1) + "|" + row.getString(2), () -> mapper.map(row));
    return query(connection, sql, tolerant, parameters).stream().flatMap(Optional::stream).toList();
  }

  /** Returns the first row of a query, if it has one. The mapper must not return null. */
  public static <T> Optional<T> first(
      Connection connection, String sql, RowMapper<T> mapper, @Nullable Object... parameters)
      throws SQLException {
    return query(connection, sql, mapper, parameters).stream().findFirst();
  }

  /** Returns the row of a query that always has one, such as a count. */
  public static <T> T single(
      Connection connection, String sql, RowMapper<T> mapper, @Nullable Object... parameters)
      throws SQLException {
    return query(connection, sql, mapper, parameters).getFirst();
  }

  /** Returns whether a query has any row. */
  public static boolean exists(Connection connection, String sql, @Nullable Object... parameters)
      throws SQLException {
    return !query(connection, sql, _ -> true, parameters).isEmpty();
  }

  /**
   * Opens a result for a caller that may stop early or cannot hold all rows in memory. Inside a
   * transaction, it fetches this many rows at a time. The caller must close it.
   */
  public static ResultSet open(
      Connection connection, int fetchSize, String sql, @Nullable Object... parameters)
      throws SQLException {
    Statement statement = create(connection, sql, parameters);
    try {
      statement.setFetchSize(fetchSize);
      send(statement, sql, parameters);
      statement.closeOnCompletion();
      return statement.getResultSet();
    } catch (SQLException | RuntimeException e) {
      statement.close();
      throw e;
    }
  }

  /**
   * Makes PostgreSQL plan each statement afresh until the transaction ends. A plan that was cached
   * while the tables were small would scan them completely, however much they have grown.
   */
  public static void forceCustomPlans(Connection connection) throws SQLException {
    update(connection, "set local plan_cache_mode = force_custom_plan");
  }

  /**
   * Like {@link #forceCustomPlans}, and also avoids table scans, which PostgreSQL would choose for
   * a statement with thousands of keys.
   */
  public static void forceIndexScans(Connection connection) throws SQLException {
    forceCustomPlans(connection);
    execute(connection, "set local enable_seqscan = off; set local jit = off");
  }

  /** Converts patterns of namespaces to those of {@code like}. */
  public static List<String> toLikePatterns(List<String> namespaces) {
    return namespaces.stream()
        .map(it -> it.replaceAll("[\\\\%_]", "\\\\$0").replace('*', '%'))
        .toList();
  }

  /** Returns one column of the rows as a {@code text[]} parameter, which may hold nulls. */
  public static <T> List<@Nullable String> column(
      Collection<T> rows, Function<T, @Nullable Object> column) {
    List<@Nullable String> values = new ArrayList<>(rows.size());
    for (T row : rows) {
      Object value = column.apply(row);
      values.add(value == null ? null : value.toString());
    }
    return values;
  }

  /** Returns the numbers as a {@code bigint[]} parameter. */
  public static long[] longs(Collection<Long> numbers) {
    return numbers.stream().mapToLong(Long::longValue).toArray();
  }

  public static Instant instant(ResultSet row, String column) throws SQLException {
    return row.getObject(column, OffsetDateTime.class).toInstant();
  }

  public static Optional<Instant> optionalInstant(ResultSet row, String column)
      throws SQLException {
    return Optional.ofNullable(row.getObject(column, OffsetDateTime.class))
        .map(OffsetDateTime::toInstant);
  }

  public static Optional<String> optionalText(ResultSet row, String column) throws SQLException {
    return Optional.ofNullable(row.getString(column));
  }

  /** Reads a {@code text[]} column that is not null and holds no null. */
  public static List<String> texts(ResultSet row, String column) throws SQLException {
    return List.of((String[]) row.getArray(column).getArray());
  }

  /** Reads a JSON column that is not null. */
  public static <T> T json(ResultSet row, String column, Class<T> type) throws SQLException {
    return parseJson(row.getString(column), type);
  }

  public static <T> T parseJson(String json, Class<T> type) {
    try {
      return Json.MAPPER.readValue(json, type);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("A stored value is not a valid " + type + ".", e);
    }
  }

  /**
   * A query without parameters is not prepared. PostgreSQL would keep its first plan, even after
   * {@link #forceCustomPlans}.
   */
  private static Statement create(Connection connection, String sql, @Nullable Object[] parameters)
      throws SQLException {
    return parameters.length == 0 ? connection.createStatement() : connection.prepareStatement(sql);
  }

  private static boolean send(Statement statement, String sql, @Nullable Object[] parameters)
      throws SQLException {
    if (statement instanceof PreparedStatement prepared) {
      bind(prepared, parameters);
      return prepared.execute();
    }
    return statement.execute(sql);
  }

  private static void bind(PreparedStatement statement, @Nullable Object... parameters)
      throws SQLException {
    for (int i = 0; i < parameters.length; i++) {
      Object value = parameters[i] instanceof Optional<?> it ? it.orElse(null) : parameters[i];
      switch (value) {
        case Instant time -> statement.setObject(i + 1, time.atOffset(ZoneOffset.UTC));
        // The driver sends a String array without escaping each element, unlike an Object array.
        case Collection<?> texts ->
            statement.setArray(
                i + 1,
                statement.getConnection().createArrayOf("text", texts.toArray(String[]::new)));
        case null, default -> statement.setObject(i + 1, value);
      }
    }
  }

  /** Waits for the lock with this name, and holds it until the transaction ends. */
  public static void lock(Connection connection, String... name) throws SQLException {
    execute(
        connection, "select pg_advisory_xact_lock(hashtextextended(?, 7))", String.join("|", name));
  }
}
