package io.signalbox.runtime.erasure.retention;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.CallRetention;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Keeps the tenants' choices in the table {@code call_retention}. */
public record PostgresCallRetention(Database database, RetentionSettings settings)
    implements CallRetention {
  private static final String CHOOSE =
      """
      insert into call_retention (tenant, keep_ms) values (?, ?)
      on conflict (tenant) do update set keep_ms = excluded.keep_ms
      """;

  @Override
  public CompletionStage<JsonNode> describe(String tenant) {
    return database.call(
        connection -> {
          ObjectNode json = describeChoice(connection, tenant);
          RetentionSettings effective =
              PostgresGatewayRetention.findEffective(connection, settings);
          ObjectNode configured = json.putObject("configured");
          for (String status : RetentionSettings.STATUSES) {
            effective
                .keepModelCalls(status)
                .ifPresent(it -> configured.put(status, format(Optional.of(it))));
          }
          List<CallRetentionRule> rules = CallRetentionRule.find(connection, effective, tenant);
          return json.set("backlog", Json.tree(CallRetentionRule.backlog(connection, rules)));
        });
  }

  private static ObjectNode describeChoice(Connection connection, String tenant)
      throws SQLException {
    ObjectNode json = Json.object();
    Sql.RowHandler describe =
        row -> {
          Long keep = row.getObject("keep_ms", Long.class);
          json.put("modelCalls", format(Optional.ofNullable(keep).map(Duration::ofMillis)));
        };
    Sql.forEach(
        connection, "select keep_ms from call_retention where tenant = ?", describe, tenant);
    return json;
  }

  @Override
  public CompletionStage<JsonNode> choose(String tenant, Optional<Duration> keep, String by) {
    AuditNote note = AuditNote.done(tenant, by, "retention.choose", "model-calls");
    Precondition precondition = Precondition.current();
    return database
        .call(
            it -> {
              Sql.lock(it, tenant, Precondition.RETENTION);
              precondition.check(
                  Precondition.RETENTION,
                  () -> Optional.of(CallRetention.etagOf(describeChoice(it, tenant))));
              AuditOutbox.store(it, note.with("keep", format(keep)));
              return Sql.update(it, CHOOSE, tenant, keep.map(Duration::toMillis));
            })
        .thenCompose(_ -> describe(tenant));
  }

  static String format(Optional<Duration> keep) {
    return keep.map(
            it -> it.equals(Duration.ofDays(it.toDays())) ? "P" + it.toDays() + "D" : it.toString())
        .orElse(FOREVER);
  }
}
