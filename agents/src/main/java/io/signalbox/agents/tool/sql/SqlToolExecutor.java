package io.signalbox.agents.tool.sql;

import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.ToolDefinition;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;

/**
 * Executes tools of kind sql. The config has a datasource, a query with {@code :named} parameters,
 * and a rowLimit. The database itself prevents writes: the query runs under a restricted role in a
 * read-only transaction that is always rolled back.
 */
public final class SqlToolExecutor implements ToolExecutor {
  private static final int DEFAULT_ROW_LIMIT = 100;
  private static final int MAX_ROW_LIMIT = 10_000;
  private static final Duration GRACE = Duration.ofSeconds(2);

  private final SqlDatasourceRegistry datasources;
  private final InstantSource clock;
  private final long maxBytes;

  public SqlToolExecutor(SqlDatasourceRegistry datasources, InstantSource clock, long maxBytes) {
    this.datasources = datasources;
    this.clock = clock;
    this.maxBytes = maxBytes;
  }

  @Override
  public Outcome send(Perform call) throws CallException {
    var tool = call.tool().orElseThrow();
    var datasource = datasources.find(tool.config().path("datasource").asText());
    var query = NamedParameterQuery.parse(tool.config().path("query").asText());
    try (var connection = datasource.borrow()) {
      try {
        connection.setNetworkTimeout(Runnable::run, millis(tool.timeout().plus(GRACE)));
        restrictTransaction(connection, datasource, tool.timeout());
        if (!clock.instant().isBefore(call.leaseUntil())) {
          throw CallException.leaseExpired();
        }
        return runQuery(connection, tool, query, call);
      } finally {
        connection.rollback();
      }
    } catch (SQLException e) {
      throw SqlErrorMapper.toException(datasource.name(), e);
    } catch (IOException e) {
      throw CallException.failed(
              "communication",
              503,
              "The init script of " + datasource.name() + " cannot be read: " + e.getMessage())
          .withCode(ErrorCode.DATASOURCE_UNAVAILABLE);
    }
  }

  /** All settings are local to the transaction, so none remains on the pooled connection. */
  private static void restrictTransaction(
      Connection connection, SqlToolDatasource datasource, Duration timeout) throws SQLException {
    try (var set =
        connection.prepareStatement(
            """
            select set_config('statement_timeout', ?, true),
              set_config('search_path', coalesce(?, current_setting('search_path')), true),
              set_config('role', coalesce(?, current_setting('role')), true)\
            """)) {
      set.setString(1, Integer.toString(millis(timeout)));
      set.setString(2, datasource.schema().orElse(null));
      set.setString(3, datasource.role().orElse(null));
      set.execute();
    }
  }

  private Outcome runQuery(
      Connection connection, ToolDefinition tool, NamedParameterQuery query, Perform call)
      throws SQLException {
    int rowLimit =
        Math.clamp(tool.config().path("rowLimit").asInt(DEFAULT_ROW_LIMIT), 1, MAX_ROW_LIMIT);
    try (var statement = connection.prepareStatement(query.sql())) {
      statement.setMaxRows(rowLimit + 1);
      statement.setFetchSize(Math.min(rowLimit + 1, 500));
      SqlParameterBinder.bind(statement, query.names(), call.arguments());
      try (var result = statement.executeQuery()) {
        return ToolOutcomes.succeeded(ResultSetJsonConverter.read(result, rowLimit, maxBytes));
      }
    }
  }

  private static int millis(Duration duration) {
    return Math.clamp(duration.toMillis(), 1, 3_600_000);
  }
}
