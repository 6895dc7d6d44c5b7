package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.PriceOption;
import io.signalbox.protocol.llm.Quantity;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.SqlConditions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads rows of the table {@code model_call}. */
final class ModelCallRows {
  private static final String COLUMNS =
      """
      started_at, cost_micros, input_tokens, cached_tokens, cache_write_tokens, long_write_tokens,
      output_tokens, reasoning_tokens, latency_ms, first_token_ms, status, passthrough, thread,
      request, id, tenant, run, caller, namespace, agent, api, requested_model, model, error_code,
      tags, team, end_user, estimated, price_options, quantities
      """;

  static List<ModelCallRecord> newest(Connection connection, SqlConditions where, int limit)
      throws SQLException {
    return select(connection, where, "started_at desc, id desc limit " + limit);
  }

  /** Each of a call's two model names is queried apart, so that an index gives the order. */
  static List<ModelCallRecord> ofModel(
      Connection connection, SqlConditions where, String model, boolean isAscending, int limit)
      throws SQLException {
    String sql =
        """
      with calls as not materialized (select * from model_call where %%s)
      select %1$s from (
        (select * from calls where model = ? %2$s) union all
        (select * from calls where requested_model = ? and requested_model <> model %2$s)
      ) model_call %2$s
      """
            .formatted(
                COLUMNS,
                "order by started_at %1$s, id %1$s limit %2$d"
                    .formatted(isAscending ? "asc" : "desc", limit));
    return where.followedBy(model, model).query(connection, sql, ModelCallRows::read);
  }

  static List<ModelCallRecord> oldest(Connection connection, SqlConditions where, int limit)
      throws SQLException {
    return select(connection, where, "started_at, id limit " + limit);
  }

  /**
   * Finds a call by a key that few calls have. The order keeps the index by time out of the plan.
   */
  static Optional<ModelCallRecord> findNewest(Connection connection, SqlConditions where)
      throws SQLException {
    Sql.forceCustomPlans(connection);
    return select(connection, where, "extract(epoch from started_at) desc limit 1").stream()
        .findFirst();
  }

  private static List<ModelCallRecord> select(
      Connection connection, SqlConditions where, String order) throws SQLException {
    String sql = "select " + COLUMNS + " from model_call where %s order by " + order;
    return where.query(connection, sql, ModelCallRows::read);
  }

  private static ModelCallRecord read(ResultSet row) throws SQLException {
    Map<String, String> tags = new HashMap<>();
    String id = row.getString("id");
    Optional<ModelApi> api =
        UnreadableRows.read(
            "model_call", id, () -> ModelApi.parse(row.getString("api")).orElseThrow());
    Optional<JsonNode> stored =
        UnreadableRows.read("model_call", id, () -> Sql.json(row, "tags", JsonNode.class));
    stored.ifPresent(it -> it.forEachEntry((name, value) -> tags.put(name, value.asText())));
    if (api.isEmpty() || stored.isEmpty()) {
      // The call stays in the log, because its usage is in the totals.
      tags.put("unreadable", api.isEmpty() ? "api" : "tags");
    }
    UUID thread = row.getObject("thread", UUID.class);
    UUID request = row.getObject("request", UUID.class);
    return new ModelCallRecord(
        row.getString("id"),
        new ModelCallRecord.Origin(
            row.getString("tenant"),
            Sql.optionalText(row, "run"),
            CallOwnerColumns.read(row),
            row.getString("namespace"),
            Sql.optionalText(row, "agent"),
            row.getString("requested_model"),
            tags),
        thread == null || request == null
            ? Optional.empty()
            : Optional.of(
                new StoredRequest(ThreadDigests.format(thread), ThreadDigests.format(request))),
        api.orElse(ModelApi.CHAT),
        row.getString("model"),
        new ModelCallRecord.Result(
            row.getInt("status"),
            Sql.optionalText(row, "error_code"),
            Sql.instant(row, "started_at"),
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
            row.getLong("reasoning_tokens"),
            Sql.optionalText(row, "price_options").stream()
                .flatMap(it -> Stream.of(it.split(",")))
                .flatMap(it -> PriceOption.parse(it).stream())
                .collect(Collectors.toSet()),
            readQuantities(row, id),
            Optional.empty()),
        Optional.ofNullable(row.getObject("cost_micros", Long.class)),
        row.getBoolean("estimated"));
  }

  private static List<Quantity> readQuantities(ResultSet row, String id) throws SQLException {
    return row.getString("quantities") == null
        ? List.of()
        : UnreadableRows.read(
                "model_call", id, () -> List.of(Sql.json(row, "quantities", Quantity[].class)))
            .orElse(List.of());
  }

  /** Describes a call as the REST API does. */
  static ObjectNode toJson(ModelCallRecord call) {
    ModelCallRecord.Origin origin = call.origin();
    ModelCallRecord.Result result = call.result();
    ObjectNode json =
        Json.object()
            .put("id", call.id())
            .put("startedAt", result.startedAt().toString())
            .put("namespace", origin.namespace());
    putOwner(json, origin.owner());
    origin.run().ifPresent(it -> json.put("run", it));
    call.request().ifPresent(it -> json.put("thread", it.thread()));
    origin
        .agent()
        .ifPresentOrElse(
            it -> json.put("agent", it),
            () -> json.put("api", call.api().id()).put("passthrough", result.passthrough()));
    json.put("requestedModel", origin.requestedModel())
        .put("model", call.model())
        .put("status", result.status());
    result.errorCode().ifPresent(it -> json.put("errorCode", it));
    json.put("latencyMs", result.latency().toMillis());
    result.firstToken().ifPresent(it -> json.put("firstTokenMs", it.toMillis()));
    TokenUsage usage = call.usage();
    json.put("inputTokens", usage.input())
        .put("cachedInputTokens", usage.cachedInput())
        .put("cacheWriteTokens", usage.cacheWrite())
        .put("outputTokens", usage.output())
        .put("reasoningTokens", usage.reasoning());
    call.costMicros().ifPresent(it -> json.put("costMicros", it));
    if (call.estimated()) {
      json.put("estimated", true);
    }
    if (!usage.details().isEmpty()) {
      json.set("quantities", Json.tree(usage.quantities()));
    }
    if (!usage.options().isEmpty()) {
      json.set("options", Json.tree(usage.options()));
    }
    return json.put("priced", call.costMicros().isPresent())
        .set("tags", Json.tree(new TreeMap<>(origin.tags())));
  }

  static void putOwner(ObjectNode json, Owner owner) {
    json.put("caller", owner.principal());
    owner.team().ifPresent(it -> json.put("team", it));
    owner.endUser().ifPresent(it -> json.put("endUser", it));
  }
}
