package io.signalbox.runtime.thread;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A row of {@code model_thread}, as readers see it. */
record ThreadRow(UUID id, Optional<String> name, String caller, Instant createdAt) {
  static final String SELECT = "select id, name, caller, created_at from model_thread where %s";

  static ThreadRow read(ResultSet row) throws SQLException {
    return new ThreadRow(
        row.getObject("id", UUID.class),
        Optional.ofNullable(row.getString("name")),
        row.getString("caller"),
        Sql.optionalInstant(row, "created_at").orElseThrow());
  }

  /**
   * Finds a thread by its id, or else by its name. A name that several callers use is refused,
   * unless the preferred caller is one of them.
   */
  static Optional<ThreadRow> find(
      Connection connection, String tenant, String idOrName, Optional<String> preferredCaller)
      throws SQLException {
    Optional<UUID> id = ThreadDigests.parse(idOrName);
    List<SqlConditions> searches = new ArrayList<>();
    id.ifPresent(it -> searches.add(new SqlConditions(tenant).and("id = ?", it)));
    preferredCaller.ifPresent(
        it -> searches.add(new SqlConditions(tenant).and("name = ? and caller = ?", idOrName, it)));
    searches.add(new SqlConditions(tenant).and("name = ?", idOrName));
    for (SqlConditions search : searches) {
      List<ThreadRow> found = search.query(connection, SELECT + " limit 2", ThreadRow::read);
      if (found.size() > 1) {
        throw RefusalException.conflict(
            ("Several callers have a thread named \"%s\". Use the thread's ID, which"
                    + " GET /v1/threads?name=NAME lists.")
                .formatted(idOrName));
      }
      if (!found.isEmpty()) {
        return Optional.of(found.getFirst());
      }
    }
    return Optional.empty();
  }

  /** Describes the thread with the totals of its calls in the log. */
  ObjectNode describe(Connection connection) throws SQLException {
    ObjectNode json = Json.object().put("id", ThreadDigests.format(id));
    name.ifPresent(it -> json.put("name", it));
    json.put("caller", caller).put("createdAt", createdAt.toString());
    return Sql.query(
            connection,
            """
            select max(started_at) as last_call_at, count(*), sum(input_tokens), sum(cached_tokens),
              sum(output_tokens), coalesce(sum(cost_micros), 0)
            from model_call where thread = ?
            """,
            row -> {
              Sql.optionalInstant(row, "last_call_at")
                  .ifPresent(it -> json.put("lastCallAt", it.toString()));
              return json.put("calls", row.getLong(2))
                  .put("inputTokens", row.getLong(3))
                  .put("cachedInputTokens", row.getLong(4))
                  .put("outputTokens", row.getLong(5))
                  .put("costMicros", row.getBigDecimal(6).toBigInteger());
            },
            id)
        .getFirst();
  }
}
