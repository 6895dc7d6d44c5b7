package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.runtime.storage.PageCursor;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.SqlConditions;
import io.signalbox.runtime.storage.VisibilitySql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** A row of {@code model_thread}, as readers see it. */
record ThreadRow(UUID id, Optional<String> name, Owner owner, Instant createdAt) {
  static final String SELECT =
      "select id, name, caller, team, end_user, created_at from model_thread where %s";

  static ThreadRow read(ResultSet row) throws SQLException {
    return new ThreadRow(
        row.getObject("id", UUID.class),
        Sql.optionalText(row, "name"),
        CallOwnerColumns.read(row),
        Sql.instant(row, "created_at"));
  }

  PageCursor cursor() {
    return new PageCursor(createdAt, ThreadDigests.format(id));
  }

  /**
   * Finds a thread that the reader may read by its id, or else by its name. A name that several
   * owners use is refused, unless the preferred caller is one of them.
   */
  static Optional<ThreadRow> find(
      Connection connection,
      CallLog.Visibility reader,
      String idOrName,
      Optional<String> preferredCaller)
      throws SQLException {
    SqlConditions readable =
        new SqlConditions(reader.tenant()).and(CallOwnerColumns.SQL.readable(reader.owners()));
    String endUser = reader.owners().caller().endUser().orElse("");
    List<SqlConditions> searches = new ArrayList<>();
    ThreadDigests.parse(idOrName).ifPresent(it -> searches.add(readable.copy().and("id = ?", it)));
    readable.and("name = ?", idOrName);
    String ofCaller = "caller = ? and coalesce(end_user, '') = ?";
    preferredCaller.ifPresent(it -> searches.add(readable.copy().and(ofCaller, it, endUser)));
    searches.add(readable);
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

  /** Describes the thread with the totals of those of its calls that the reader sees. */
  ObjectNode describe(Connection connection, Visibility reader) throws SQLException {
    return describeAll(connection, reader, List.of(this)).getFirst().getValue();
  }

  /** Describes each of the threads in one statement, and keeps their order. */
  static List<Map.Entry<ThreadRow, ObjectNode>> describeAll(
      Connection connection, Visibility reader, List<ThreadRow> threads) throws SQLException {
    VisibilitySql.Condition listed = CallOwnerColumns.SQL.listed(reader);
    String sql =
        """
        select n, totals.* from unnest(cast(? as uuid[])) with ordinality page (wanted, n), lateral (
          select max(started_at) as last_call_at, count(*) as calls, sum(input_tokens) as input_tokens,
            sum(cached_tokens) as cached_tokens, sum(output_tokens) as output_tokens,
            coalesce(sum(cost_micros), 0) as cost_micros
          from model_call where thread = wanted and %s) totals
        order by n
        """
            .formatted(listed.sql());
    Sql.RowMapper<Map.Entry<ThreadRow, ObjectNode>> mapper =
        row -> {
          ThreadRow thread = threads.get(row.getInt("n") - 1);
          return Map.entry(thread, thread.toJson(row));
        };
    var ids = ColumnArrays.literal(threads.stream().map(ThreadRow::id));
    Object[] parameters = Stream.concat(Stream.of(ids), listed.parameters().stream()).toArray();
    return Sql.query(connection, sql, mapper, parameters);
  }

  private ObjectNode toJson(ResultSet totals) throws SQLException {
    ObjectNode json = Json.object().put("id", ThreadDigests.format(id));
    name.ifPresent(it -> json.put("name", it));
    ModelCallRows.putOwner(json, owner);
    json.put("createdAt", createdAt.toString());
    Sql.optionalInstant(totals, "last_call_at")
        .ifPresent(it -> json.put("lastCallAt", it.toString()));
    return json.put("calls", totals.getLong("calls"))
        .put("inputTokens", totals.getLong("input_tokens"))
        .put("cachedInputTokens", totals.getLong("cached_tokens"))
        .put("outputTokens", totals.getLong("output_tokens"))
        .put("costMicros", totals.getBigDecimal("cost_micros").toBigInteger());
  }
}
