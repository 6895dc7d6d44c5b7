package io.signalbox.runtime.storage;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sends many rows in one statement. Each column is one text array, which the statement casts. */
public final class BulkRows {

  private final List<@Nullable Object[]> rows = new ArrayList<>();

  /** Adds a row, with its values in column order. An empty {@link Optional} is null. */
  public void add(@Nullable Object... row) {
    rows.add(row);
  }

  /**
   * Executes the statement with {@code %s} replaced by the rows as a table. Does nothing if there
   * are no rows.
   */
  public void execute(Connection connection, String sql) throws SQLException {
    if (rows.isEmpty()) {
      return;
    }
    int width = rows.getFirst().length;
    var casts = IntStream.range(0, width).mapToObj(_ -> "cast(? as text[])");
    String arrays = casts.collect(Collectors.joining(", ", "unnest(", ")"));
    Object[] columns =
        IntStream.range(0, width)
            .mapToObj(column -> Sql.column(rows, row -> storable(row[column])))
            .toArray();
    Sql.update(connection, sql.formatted(arrays), columns);
  }

  /** PostgreSQL cannot store NUL, and one in a title must not stop the views. */
  private static @Nullable String storable(@Nullable Object given) {
    Object value = given instanceof Optional<?> it ? it.orElse(null) : given;
    return value == null ? null : value.toString().replace('\0', '\ufffd');
  }
}
