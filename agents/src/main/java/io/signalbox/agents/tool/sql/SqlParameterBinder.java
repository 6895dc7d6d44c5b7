package io.signalbox.agents.tool.sql;

import com.fasterxml.jackson.databind.JsonNode;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.stream.StreamSupport;

/** Binds JSON values as statement parameters. Values never become part of the query text. */
final class SqlParameterBinder {
  private SqlParameterBinder() {}

  static void bind(PreparedStatement query, List<String> names, JsonNode arguments)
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
    var elements =
        elements(values)
            .map(
                it ->
                    it.isNull()
                        ? null
                        : integral
                            ? (Object) it.asLong()
                            : it.isValueNode() ? it.asText() : it.toString())
            .toArray();
    return query.getConnection().createArrayOf(integral ? "int8" : "text", elements);
  }

  private static java.util.stream.Stream<JsonNode> elements(JsonNode values) {
    return StreamSupport.stream(values.spliterator(), false);
  }
}
