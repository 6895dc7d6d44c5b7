package io.signalbox.runtime.storage;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.paging.ListTotal;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Counts all matches of a list, or sorts them by a value that has no index. Both stop at a number
 * of rows and at a time, so their cost does not grow with the table.
 */
public final class MatchingRows {
  /** The most rows that are counted or sorted. */
  public static final int MAX_ROWS = 10_000;

  /** A filter without an index may read many rows for each match. */
  private static final Duration MAX_COUNT_TIME = Duration.ofSeconds(1);

  private static final Duration MAX_SORT_TIME = Duration.ofSeconds(3);
  private static final String TIMED_OUT = "57014";
  private static final Pattern CURSOR = Pattern.compile("(-?\\d{1,18}) (.+)");

  private final Connection connection;
  private final String timeColumn;
  private final List<String> sources = new ArrayList<>();
  private final List<Object> parameters = new ArrayList<>();

  /** The ids of a page, in their order. */
  public record SortedPage(List<String> ids, Optional<String> nextCursor, ListTotal total) {
    /** Puts the page's rows in its order. */
    public <T> List<T> arrange(List<T> rows, Function<T, String> id) {
      return rows.stream()
          .sorted(Comparator.comparingInt(it -> ids.indexOf(id.apply(it))))
          .toList();
    }
  }

  private record Position(long value, String id) {}

  /** The rows are read in the order of the time column, so that the list's own index serves. */
  public MatchingRows(Connection connection, String timeColumn) {
    this.connection = connection;
    this.timeColumn = timeColumn;
  }

  /** Adds the rows of a relation, none of which may have been added before. */
  public void add(String relation, SqlConditions where) {
    sources.add(relation + where.insertInto(" where %s"));
    parameters.addAll(where.parameters());
  }

  /**
   * Counts the rows. The last page needs no query, and a count that takes too long reports only the
   * rows of its page.
   */
  public ListTotal count(int onPage, boolean hasMore) throws SQLException {
    if (!hasMore) {
      return new ListTotal(onPage, true);
    }
    String sql = "select count(*) as total from (" + select("0") + ") matches";
    return query(sql, row -> row.getInt("total"), MAX_COUNT_TIME)
        .map(List::getFirst)
        .map(it -> new ListTotal(Math.min(it, MAX_ROWS), it <= MAX_ROWS))
        .orElse(new ListTotal(onPage, false));
  }

  /**
   * Returns a page in the order of a whole number, or refuses if there are too many rows.
   *
   * @param value an SQL expression, whose null is less than zero
   */
  public SortedPage sort(String value, ListRequest page) throws SQLException {
    Optional<Position> after = page.cursor().map(MatchingRows::parseCursor);
    Sql.RowMapper<Position> mapper = row -> new Position(row.getLong("value"), row.getString("id"));
    List<Position> all =
        query(select("coalesce(" + value + ", -1)"), mapper, MAX_SORT_TIME)
            .filter(it -> it.size() <= MAX_ROWS)
            .orElseThrow(MatchingRows::tooMany);
    Comparator<Position> ascending =
        Comparator.comparingLong(Position::value).thenComparing(Position::id);
    Comparator<Position> order = page.isAscending() ? ascending : ascending.reversed();
    List<Position> rest =
        all.stream()
            .filter(it -> after.isEmpty() || order.compare(it, after.get()) > 0)
            .sorted(order)
            .toList();
    Optional<Position> last =
        rest.size() > page.limit() ? Optional.of(rest.get(page.limit() - 1)) : Optional.empty();
    return new SortedPage(
        rest.stream().limit(page.limit()).map(Position::id).toList(),
        last.map(it -> PageCursor.toOpaque(it.value() + " " + it.id())),
        new ListTotal(rest.size(), true));
  }

  private String select(String value) {
    String limit = " limit " + (MAX_ROWS + 1);
    return sources.stream()
        .map(
            it ->
                "(select id, cast(%s as bigint) as value from %s order by %s desc%s)"
                    .formatted(value, it, timeColumn, limit))
        .collect(Collectors.joining(" union all ", "select * from (", ") parts" + limit));
  }

  /** Returns nothing if the time runs out. The savepoint also ends this query's settings. */
  private <T> Optional<List<T>> query(String sql, Sql.RowMapper<T> mapper, Duration limit)
      throws SQLException {
    Savepoint before = connection.setSavepoint();
    try {
      Sql.forceCustomPlans(connection);
      Sql.execute(
          connection, "set local jit = off; set local statement_timeout = " + limit.toMillis());
      return Optional.of(Sql.query(connection, sql, mapper, parameters.toArray()));
    } catch (SQLException e) {
      if (TIMED_OUT.equals(e.getSQLState())) {
        return Optional.empty();
      }
      throw e;
    } finally {
      connection.rollback(before);
    }
  }

  private static RefusalException tooMany() {
    return RefusalException.invalid(
            "This list is too long to be sorted by anything but time. Choose a shorter period or another filter, so that at most 10,000 items match.")
        .withCode(ErrorCode.LIMIT_EXCEEDED);
  }

  private static Position parseCursor(String text) {
    try {
      Matcher plain = CURSOR.matcher(PageCursor.fromOpaque(text));
      if (plain.matches()) {
        return new Position(Long.parseLong(plain.group(1)), plain.group(2));
      }
    } catch (IllegalArgumentException _) {
      // This is reported below, like a cursor of another form.
    }
    throw RefusalException.invalid(
            "The cursor does not belong to this list. Leave it out to start at the beginning.")
        .withCode(ErrorCode.INVALID_CURSOR);
  }
}
