package io.signalbox.runtime.thread;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Reads rows of the table {@code model_call}. */
final class ModelCallRows {
  /** The columns that {@link #read} needs. They leave out the response. */
  static final String COLUMNS =
      """
      started_at, cost_micros, input_tokens, cached_tokens, cache_write_tokens, long_write_tokens,
      output_tokens, reasoning_tokens, latency_ms, first_token_ms, status, passthrough, thread,
      request, id, tenant, run, caller, namespace, agent, api, requested_model, model, error_code,
      tags
      """;

  private ModelCallRows() {}

  static ModelCallRecord read(ResultSet row) throws SQLException {
    Map<String, String> tags = new HashMap<>();
    Sql.parseJson(row.getString("tags"), JsonNode.class)
        .forEachEntry((name, value) -> tags.put(name, value.asText()));
    UUID thread = row.getObject("thread", UUID.class);
    UUID request = row.getObject("request", UUID.class);
    return new ModelCallRecord(
        row.getString("id"),
        new ModelCallRecord.Origin(
            row.getString("tenant"),
            Optional.ofNullable(row.getString("run")),
            row.getString("caller"),
            row.getString("namespace"),
            Optional.ofNullable(row.getString("agent")),
            row.getString("requested_model"),
            tags),
        thread == null || request == null
            ? Optional.empty()
            : Optional.of(
                new StoredRequest(ThreadDigests.format(thread), ThreadDigests.format(request))),
        ModelApi.parse(row.getString("api")).orElseThrow(),
        row.getString("model"),
        new ModelCallRecord.Result(
            row.getInt("status"),
            Optional.ofNullable(row.getString("error_code")),
            Sql.optionalInstant(row, "started_at").orElseThrow(),
            Duration.ofMillis(row.getInt("latency_ms")),
            Optional.ofNullable(row.getObject("first_token_ms", Integer.class))
                .map(Duration::ofMillis),
            row.getBoolean("passthrough")),
        new TokenUsage(
            row.getLong("input_tokens"),
            row.getLong("cached_tokens"),
            row.getLong("cache_write_tokens"),
            row.getLong("long_write_tokens"),
            row.getLong("output_tokens"),
            row.getLong("reasoning_tokens")),
        Optional.ofNullable(row.getObject("cost_micros", Long.class)));
  }

  /** Loads the encoded response of a call, if it has one. */
  static Optional<byte[]> loadResponse(Connection connection, ModelCallRecord call)
      throws SQLException {
    return Sql.query(
            connection,
            "select response from model_call where id = ? and tenant = ? and response is not null",
            row -> row.getBytes(1),
            call.id(),
            call.origin().tenant())
        .stream()
        .findFirst();
  }
}
