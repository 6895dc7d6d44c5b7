package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.boot.TestDatabase;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SqlTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  @AutoClose private final Connection connection;

  SqlTest() throws SQLException {
    connection = DATABASE.database().pool().getConnection();
    connection.setAutoCommit(false);
  }

  @Test
  void instantsOptionalsAndCollectionsAreStoredAndReadBack() throws SQLException {
    List<Object> full =
        List.of(
            1,
            Optional.of(Instant.parse("2026-01-01T00:00:00.123456Z")),
            Optional.of("ü"),
            List.of("a,\"b", "NULL"));
    List<Object> empty = List.of(2, Optional.empty(), Optional.empty(), List.of());
    Sql.execute(connection, "create table sample (n int, at timestamptz, name text, tags text[])");
    Sql.batch(connection, "insert into sample values (?, ?, ?, ?)", List.of(full, empty));
    Sql.RowMapper<List<Object>> mapper =
        row ->
            List.of(
                row.getInt("n"),
                Sql.optionalInstant(row, "at"),
                Sql.optionalText(row, "name"),
                Sql.texts(row, "tags"));
    assertThat(Sql.query(connection, "select * from sample order by n", mapper))
        .isEqualTo(List.of(full, empty));
  }

  @Test
  void aQueryReturnsTheRowsOfAllItsStatements() throws SQLException {
    String sql = "select ? as n; set local lock_timeout = 1; select ? as n";
    assertThat(Sql.query(connection, sql, row -> row.getInt("n"), 1, 2)).containsExactly(1, 2);
  }

  @Test
  void anOpenResultFetchesOnlyWhatIsReadAndClosesItsStatement() throws SQLException {
    String failsAtRowThree = "select 2 / (? - i) as n from generate_series(1, 3) i";
    Statement statement;
    try (ResultSet row = Sql.open(connection, 2, failsAtRowThree, 3)) {
      statement = row.getStatement();
      assertThat(row.next()).isTrue();
      assertThat(row.getInt("n")).isOne();
    }
    assertThat(statement.isClosed()).isTrue();
  }

  @Test
  void aQueryWithoutParametersKeepsNoPlan() throws SQLException {
    String findsItself = "select from pg_prepared_statements where statement like '%itself%'";
    for (int i = 0; i < 10; i++) {
      assertThat(Sql.exists(connection, findsItself)).isFalse();
    }
  }

  @Test
  void aTimeoutBelowOneSecondStillCancelsTheQuery() {
    assertThatThrownBy(
            () ->
                Sql.queryWithin(connection, Duration.ofMillis(1), "select pg_sleep(30)", _ -> true))
        .isInstanceOfSatisfying(
            SQLException.class, it -> assertThat(it.getSQLState()).isEqualTo("57014"));
  }
}
