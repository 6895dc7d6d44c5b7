package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.paging.ListTotal;
import io.signalbox.runtime.storage.MatchingRows;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.SqlConditions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks the time limit of a count, and the pages of an order with equal and missing values. */
class MatchingRowsTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final String ROWS =
      """
      (select 't' as tenant, now() as at, id, cost
        from (values ('a', 5), ('b', null), ('c', 5), ('d', 0), ('e', 5)) v (id, cost)) items
      """;

  @Test
  void aSlowCountReportsItsPageAndLeavesTheTransactionUsable() throws SQLException {
    try (Connection connection = DATABASE.database().pool().getConnection()) {
      connection.setAutoCommit(false);
      String timeout = statementTimeout(connection);

      assertThat(rows(connection, "pg_sleep(2) is not null").count(2, true))
          .isEqualTo(new ListTotal(2, false));
      assertThat(rows(connection, "true").count(2, true)).isEqualTo(new ListTotal(5, true));

      assertThat(statementTimeout(connection)).isEqualTo(timeout);
    }
  }

  @Test
  void equalAndMissingValuesAreListedOnceInBothDirections() throws SQLException {
    assertThat(readPages(false)).containsExactly("b", "d", "a", "c", "e");
    assertThat(readPages(true)).containsExactly("e", "c", "a", "d", "b");
  }

  private static List<String> readPages(boolean isDescending) throws SQLException {
    var order = Optional.of(new ListRequest.Order("cost", isDescending));
    List<String> ids = new ArrayList<>();
    try (Connection connection = DATABASE.database().pool().getConnection()) {
      connection.setAutoCommit(false);
      Optional<String> cursor = Optional.empty();
      do {
        var page = rows(connection, "true").sort("cost", new ListRequest(1, cursor, order, false));
        ids.addAll(page.ids());
        cursor = page.nextCursor();
      } while (cursor.isPresent());
    }
    return ids;
  }

  private static MatchingRows rows(Connection connection, String condition) {
    MatchingRows rows = new MatchingRows(connection, "at");
    rows.add(ROWS, new SqlConditions("t").and(condition));
    return rows;
  }

  private static String statementTimeout(Connection connection) throws SQLException {
    return Sql.single(
        connection, "show statement_timeout", row -> row.getString("statement_timeout"));
  }
}
