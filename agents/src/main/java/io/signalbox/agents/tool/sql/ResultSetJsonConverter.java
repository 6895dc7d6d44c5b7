package io.signalbox.agents.tool.sql;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Base64;

/**
 * Converts a result set to JSON. Numbers stay numbers, times are RFC 3339 in UTC, and json columns
 * stay JSON.
 */
final class ResultSetJsonConverter {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private ResultSetJsonConverter() {}

  /**
   * Reads rows up to the row and byte limits, and marks the result as truncated if there were more.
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
      case "json", "jsonb" -> json(text);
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
    return Double.isFinite(value) ? JSON.numberNode(value) : JSON.textNode(Double.toString(value));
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

  private static JsonNode json(String text) {
    try {
      return UntrustedJson.READER.readTree(text);
    } catch (JsonProcessingException _) {
      return JSON.textNode(text);
    }
  }
}
