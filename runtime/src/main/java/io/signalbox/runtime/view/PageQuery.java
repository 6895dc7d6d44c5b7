package io.signalbox.runtime.view;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.storage.PageCursor;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.SqlConditions;
import io.signalbox.runtime.storage.VisibilitySql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads one page of a tenant's table, newest first, starting after the end of the previous page.
 */
public final class PageQuery {
  static final int MAX_SIZE = 500;

  private final String table;
  private final List<String> tables = new ArrayList<>();
  private final String timeColumn;
  private final SqlConditions conditions;

  public PageQuery(String table, String timeColumn, String tenant) {
    this.table = table;
    this.timeColumn = timeColumn;
    tables.add(table);
    this.conditions = new SqlConditions(tenant);
  }

  /** Also lists the rows of a relation that has the same columns, under the table's name. */
  void include(String relation) {
    tables.add(relation + " as " + table);
  }

  public void where(String condition, Object... parameters) {
    conditions.and(condition, parameters);
  }

  public void where(VisibilitySql.Condition condition) {
    conditions.and(condition);
  }

  static PageCursor parseCursor(String text) {
    String advice = "is not a cursor of this list; leave it out to start at the newest";
    return PageCursor.parse(text).orElseThrow(() -> invalid("/cursor", advice));
  }

  static RefusalException invalid(String pointer, String message) {
    var errors = List.of(new ValidationError(pointer, message));
    return new RefusalException(new Refusal.Invalid("The list query is invalid.", errors));
  }

  /** Builds the reply from the readable rows, the next cursor and the ids of the other rows. */
  @FunctionalInterface
  public interface PageBuilder<T, R> {
    R build(List<T> items, Optional<String> nextCursor, List<String> unreadable);
  }

  public <T, R> R read(
      Connection connection,
      String columns,
      int limit,
      Optional<String> cursor,
      Sql.RowMapper<T> mapper,
      PageBuilder<T, R> reply)
      throws SQLException {
    cursor
        .map(PageQuery::parseCursor)
        .ifPresent(from -> where("(" + timeColumn + ", id) < (?, ?)", from.at(), from.id()));
    int size = Math.clamp(limit, 1, MAX_SIZE);
    String newest = " order by %s desc, id desc limit %d".formatted(timeColumn, size + 1);
    String where = conditions.insertInto("%s");
    String sql =
        tables.stream()
            .map(
                it ->
                    "(select id, %s, %s from %s where %s%s)"
                        .formatted(timeColumn, columns, it, where, newest))
            .collect(Collectors.joining(" union all ", "select * from (", ") page" + newest));
    List<PageCursor> cursors = new ArrayList<>();
    List<Optional<T>> rows =
        Sql.query(
            connection,
            sql,
            row -> {
              cursors.add(new PageCursor(Sql.instant(row, timeColumn), row.getString("id")));
              return UnreadableRows.read(table, row.getString("id"), () -> mapper.map(row));
            },
            tables.stream().flatMap(_ -> conditions.parameters().stream()).toArray());
    List<T> items = new ArrayList<>();
    List<String> unreadable = new ArrayList<>();
    for (int i = 0; i < Math.min(size, rows.size()); i++) {
      String id = cursors.get(i).id();
      rows.get(i).ifPresentOrElse(items::add, () -> unreadable.add(id));
    }
    Optional<String> next =
        rows.size() <= size ? Optional.empty() : Optional.of(cursors.get(size - 1).encode());
    return reply.build(items, next, unreadable);
  }
}
