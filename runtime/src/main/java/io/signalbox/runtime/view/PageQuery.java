package io.signalbox.runtime.view;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.paging.ListTotal;
import io.signalbox.protocol.view.Views.Page;
import io.signalbox.runtime.storage.MatchingRows;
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

/** Reads one page of a tenant's table, starting after the end of the previous page. */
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
    Page<T> page = read(connection, columns, ListRequest.of(limit, cursor), mapper);
    return reply.build(page.items(), page.nextCursor(), page.unreadable());
  }

  /** Reads a page in the order of time, which is newest first unless the request says otherwise. */
  <T> Page<T> read(
      Connection connection, String columns, ListRequest request, Sql.RowMapper<T> mapper)
      throws SQLException {
    String isAfter = "(%s, id) %s (?, ?)".formatted(timeColumn, request.isAscending() ? ">" : "<");
    request.cursor().map(PageQuery::parseCursor).ifPresent(it -> where(isAfter, it.at(), it.id()));
    int size = Math.clamp(request.limit(), 1, MAX_SIZE);
    List<Row<T>> found = select(connection, columns, request.isAscending(), size + 1, mapper);
    List<Row<T>> rows = found.stream().limit(size).toList();
    Optional<String> next =
        found.size() <= size ? Optional.empty() : Optional.of(rows.getLast().position().encode());
    return toPage(
        rows,
        next,
        request.counts()
            ? Optional.of(matches(connection).count(rows.size(), next.isPresent()))
            : Optional.empty());
  }

  /** Reads a page in the order of an SQL expression, if the list is short enough. */
  <T> Page<T> readSorted(
      Connection connection,
      String columns,
      String value,
      ListRequest request,
      Sql.RowMapper<T> mapper)
      throws SQLException {
    MatchingRows.SortedPage page = matches(connection).sort(value, request);
    where("id = any (?)", page.ids());
    Sql.forceCustomPlans(connection);
    List<Row<T>> rows = select(connection, columns, false, MAX_SIZE, mapper);
    return toPage(
        page.arrange(rows, it -> it.position().id()),
        page.nextCursor(),
        Optional.of(page.total()).filter(_ -> request.counts()));
  }

  private MatchingRows matches(Connection connection) {
    MatchingRows matches = new MatchingRows(connection, timeColumn);
    tables.forEach(it -> matches.add(it, conditions));
    return matches;
  }

  private <T> List<Row<T>> select(
      Connection connection,
      String columns,
      boolean isAscending,
      int limit,
      Sql.RowMapper<T> mapper)
      throws SQLException {
    String order =
        " order by %1$s %2$s, id %2$s limit %3$d"
            .formatted(timeColumn, isAscending ? "asc" : "desc", limit);
    String where = conditions.insertInto("%s");
    String sql =
        tables.stream()
            .map(
                it ->
                    "(select id, %s, %s from %s where %s%s)"
                        .formatted(timeColumn, columns, it, where, order))
            .collect(Collectors.joining(" union all ", "select * from (", ") page" + order));
    return Sql.query(
        connection,
        sql,
        row ->
            new Row<>(
                new PageCursor(Sql.instant(row, timeColumn), row.getString("id")),
                UnreadableRows.read(table, row.getString("id"), () -> mapper.map(row))),
        tables.stream().flatMap(_ -> conditions.parameters().stream()).toArray());
  }

  private static <T> Page<T> toPage(
      List<Row<T>> rows, Optional<String> next, Optional<ListTotal> total) {
    return new Page<>(
        rows.stream().flatMap(it -> it.item().stream()).toList(),
        next,
        rows.stream().filter(it -> it.item().isEmpty()).map(it -> it.position().id()).toList(),
        total);
  }

  /** A row has no item if it cannot be read. */
  private record Row<T>(PageCursor position, Optional<T> item) {}
}
