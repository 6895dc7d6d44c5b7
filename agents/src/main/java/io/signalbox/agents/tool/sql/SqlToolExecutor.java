package io.signalbox.agents.tool.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ErrorExcerpt;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.json.UntrustedJson;
import io.signalbox.protocol.tool.ToolDefinition;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Types;
import java.time.Duration;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.stream.StreamSupport;

/**
 * Executes tools of kind sql. The config has a datasource, a query with {@code :named} parameters,
 * and a rowLimit. The database itself prevents writes: the query runs under a restricted role in a
 * read-only transaction that is always rolled back.
 */
public record SqlToolExecutor(SqlDatasourceRegistry datasources, InstantSource clock, long maxBytes)
    implements ToolExecutor {
  private static final int DEFAULT_ROW_LIMIT = 100;
  private static final int MAX_ROW_LIMIT = 10_000;
  private static final Duration GRACE = Duration.ofSeconds(2);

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
      throw toException(datasource.name(), e);
    } catch (IOException e) {
      String detail =
          "The init script of " + datasource.name() + " cannot be read: " + e.getMessage();
      throw CallException.failed("communication", 503, detail)
          .withCode(ErrorCode.DATASOURCE_UNAVAILABLE);
    }
  }

  /** All settings are local to the transaction, so none remains on the pooled connection. */
  private static void restrictTransaction(
      Connection connection, SqlToolDatasource datasource, Duration timeout) throws SQLException {
    try (var set =
        connection.prepareStatement(
            """
            select set_config('transaction_read_only', 'on', true),
              set_config('statement_timeout', ?, true),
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
      bind(statement, query.names(), call.arguments());
      try (var result = statement.executeQuery()) {
        return ToolOutcomes.succeeded(ResultSetJsonConverter.read(result, rowLimit, maxBytes));
      }
    }
  }

  private static int millis(Duration duration) {
    return Math.clamp(duration.toMillis(), 1, 3_600_000);
  }

  /** Maps database errors to the DSL's error kinds. A read never has an unknown outcome. */
  private static CallException toException(String datasource, SQLException e) {
    var state = e.getSQLState() == null ? "" : e.getSQLState();
    var message = ErrorExcerpt.of(e.getMessage() == null ? e.toString() : e.getMessage());
    var detail = "datasource %s: %s".formatted(datasource, message);
    if (e instanceof SQLTransientConnectionException || state.startsWith("08")) {
      return CallException.failed("communication", 503, detail)
          .withCode(ErrorCode.DATASOURCE_UNAVAILABLE);
    }
    return switch (state) {
      case "57014" -> CallException.failed("timeout", 408, detail);
      case "25006", "42501" -> CallException.forbidden(detail);
      case "57P01", "57P02", "57P03", "53300" ->
          CallException.failed("communication", 503, detail)
              .withCode(ErrorCode.DATASOURCE_UNAVAILABLE);
      default ->
          state.startsWith("22")
              ? CallException.failed("validation", 422, detail)
              : CallException.failed("runtime", 500, detail);
    };
  }

  /** Binds JSON values as statement parameters. Values never become part of the query text. */
  private static void bind(PreparedStatement query, List<String> names, JsonNode arguments)
      throws SQLException {
    for (int i = 0; i < names.size(); i++) {
      bind(query, i + 1, arguments.path(names.get(i)));
    }
  }

  private static void bind(PreparedStatement query, int index, JsonNode value) throws SQLException {
    switch (value.getNodeType()) {
      case NULL, MISSING -> query.setNull(index, Types.NULL);
      case BOOLEAN -> query.setBoolean(index, value.asBoolean());
      case NUMBER -> bindNumber(query, index, value);
      case ARRAY -> query.setArray(index, toArray(query, value));
      // OTHER lets the server infer the type, so the string also works for a uuid, a date or an
      // enum.
      case STRING -> query.setObject(index, value.asText(), Types.OTHER);
      case BINARY, OBJECT, POJO -> query.setObject(index, value.toString(), Types.OTHER);
    }
  }

  private static void bindNumber(PreparedStatement query, int index, JsonNode value)
      throws SQLException {
    if (value.isIntegralNumber() && value.canConvertToLong()) {
      query.setLong(index, value.asLong());
    } else {
      query.setBigDecimal(index, value.decimalValue());
    }
  }

  private static java.sql.Array toArray(PreparedStatement query, JsonNode values)
      throws SQLException {
    boolean integral = !values.isEmpty() && elements(values).allMatch(JsonNode::isIntegralNumber);
    Function<JsonNode, Object> convert =
        integral ? JsonNode::asLong : it -> it.isValueNode() ? it.asText() : it.toString();
    var elements = elements(values).map(it -> it.isNull() ? null : convert.apply(it)).toArray();
    return query.getConnection().createArrayOf(integral ? "int8" : "text", elements);
  }

  private static java.util.stream.Stream<JsonNode> elements(JsonNode values) {
    return StreamSupport.stream(values.spliterator(), false);
  }

  /**
   * Converts a result set to JSON. Numbers stay numbers, times are RFC 3339 in UTC, and json
   * columns stay JSON.
   */
  private static final class ResultSetJsonConverter {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /**
     * Reads rows up to the row and byte limits, and marks the result as truncated if there were
     * more.
     */
    static ObjectNode read(ResultSet result, int rowLimit, long byteLimit) throws SQLException {
      var output = Json.object();
      var rows = output.putArray("rows");
      long size = 0;
      boolean truncated = false;
      while (!truncated && result.next()) {
        var row = row(result);
        size += row.toString().length();
        truncated = rows.size() == rowLimit || size > byteLimit;
        if (!truncated) {
          rows.add(row);
        }
      }
      return output.put("truncated", truncated);
    }

    private static ObjectNode row(ResultSet result) throws SQLException {
      var row = Json.object();
      var columns = result.getMetaData();
      for (int i = 1; i <= columns.getColumnCount(); i++) {
        row.set(
            columns.getColumnLabel(i),
            value(result, i, columns.getColumnType(i), columns.getColumnTypeName(i)));
      }
      return row;
    }

    private static JsonNode value(ResultSet result, int column, int type, String name)
        throws SQLException {
      var text = result.getString(column);
      if (text == null) {
        return JSON.nullNode();
      }
      return switch (type) {
        case Types.SMALLINT, Types.INTEGER, Types.BIGINT -> JSON.numberNode(result.getLong(column));
        case Types.REAL, Types.DOUBLE -> floating(result.getDouble(column));
        case Types.NUMERIC, Types.DECIMAL ->
            text.equals("NaN") || text.endsWith("Infinity")
                ? JSON.textNode(text)
                : JSON.numberNode(result.getBigDecimal(column));
        case Types.BIT, Types.BOOLEAN ->
            name.equals("bool") ? JSON.booleanNode(result.getBoolean(column)) : JSON.textNode(text);
        case Types.BINARY ->
            JSON.textNode(Base64.getEncoder().encodeToString(result.getBytes(column)));
        case Types.ARRAY -> array(result.getArray(column).getArray());
        default -> valueByTypeName(result, column, name, text);
      };
    }

    private static JsonNode valueByTypeName(ResultSet result, int column, String name, String text)
        throws SQLException {
      return switch (name) {
        case "json", "jsonb" -> UntrustedJson.parse(text).orElseGet(() -> JSON.textNode(text));
        case "timestamptz" -> time(result, column, text);
        case "timestamp" ->
            text.endsWith("infinity")
                ? JSON.textNode(text)
                : JSON.textNode(result.getObject(column, LocalDateTime.class).toString());
        default -> JSON.textNode(text);
      };
    }

    private static JsonNode time(ResultSet result, int column, String text) throws SQLException {
      if (text.endsWith("infinity")) {
        return JSON.textNode(text);
      }
      var time = result.getObject(column, OffsetDateTime.class);
      return JSON.textNode(time.withOffsetSameInstant(ZoneOffset.UTC).toInstant().toString());
    }

    private static JsonNode floating(double value) {
      return Double.isFinite(value)
          ? JSON.numberNode(value)
          : JSON.textNode(Double.toString(value));
    }

    private static JsonNode array(Object values) {
      var array = JSON.arrayNode();
      if (values instanceof Object[] elements) {
        for (var element : elements) {
          array.add(element(element));
        }
      }
      return array;
    }

    private static JsonNode element(Object element) {
      return switch (element) {
        case null -> JSON.nullNode();
        case Boolean flag -> JSON.booleanNode(flag);
        case Integer number -> JSON.numberNode(number);
        case Long number -> JSON.numberNode(number);
        case Short number -> JSON.numberNode(number);
        case java.math.BigDecimal number -> JSON.numberNode(number);
        case Double number -> floating(number);
        case Object[] inner -> array(inner);
        default -> JSON.textNode(element.toString());
      };
    }
  }
}
