package io.signalbox.agents.tool.sql;

import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ErrorExcerpt;
import io.signalbox.protocol.ErrorCode;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;

/** Maps database errors to the DSL's error kinds. A read never has an unknown outcome. */
final class SqlErrorMapper {
  private SqlErrorMapper() {}

  static CallException toException(String datasource, SQLException e) {
    var state = e.getSQLState() == null ? "" : e.getSQLState();
    var message = ErrorExcerpt.of(e.getMessage() == null ? e.toString() : e.getMessage());
    var detail = "datasource %s: %s".formatted(datasource, message);
    if (e instanceof SQLTransientConnectionException || state.startsWith("08")) {
      return CallException.failed("communication", 503, detail)
          .withCode(ErrorCode.DATASOURCE_UNAVAILABLE);
    }
    return switch (state) {
      case "57014" -> CallException.failed("timeout", 408, detail);
      case "25006", "42501" -> CallException.failed("authorization", 403, detail);
      case "57P01", "57P02", "57P03", "53300" ->
          CallException.failed("communication", 503, detail)
              .withCode(ErrorCode.DATASOURCE_UNAVAILABLE);
      default ->
          state.startsWith("22")
              ? CallException.failed("validation", 422, detail)
              : CallException.failed("runtime", 500, detail);
    };
  }
}
