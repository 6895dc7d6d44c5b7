package io.signalbox.runtime.erasure.retention;

import static io.signalbox.runtime.erasure.retention.PostgresCallRetention.format;

import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.GatewayRetention;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kamon.Kamon;

/**
 * Keeps an operator's choice in the table {@code gateway_retention}, and a day's samples of the
 * database's size in {@code database_size}.
 */
public record PostgresGatewayRetention(Database database, RetentionSettings settings)
    implements GatewayRetention {
  /** One sample that is a day old stays, however long the gateway was stopped. */
  private static final String SAMPLE =
      """
      with outdated as (delete from database_size where taken_at > now() or hour
        < (select max(hour) from database_size where taken_at <= now() - interval '1 day'))
      insert into database_size (hour, taken_at, bytes)
      select date_trunc('hour', now()), now(), pg_database_size(current_database())
      where not exists (select from database_size where hour = date_trunc('hour', now()))
      on conflict do nothing
      """;

  /** A minute shows whether the database grows, but less than an hour says little about a day. */
  private static final String MEASURE =
      """
      select size, taken_at, taken_at <= now() - interval '1 hour' as has_an_hour,
        cast((size - bytes) * 86400 / extract(epoch from now() - taken_at) as bigint) as per_day
      from pg_database_size(current_database()) size
      left join (select taken_at, bytes from database_size
        where taken_at <= now() - interval '1 minute' order by hour limit 1) oldest on true
      """;

  private static final String CHOOSE =
      """
      insert into gateway_retention (keep_ms) values (?)
      on conflict (singleton) do update set keep_ms = excluded.keep_ms
      """;

  /** Returns the settings together with the operator's current choice. */
  static RetentionSettings findEffective(Connection connection, RetentionSettings settings)
      throws SQLException {
    return settings.withFallback(findChoice(connection));
  }

  private static Optional<Duration> findChoice(Connection connection) throws SQLException {
    String sql = "select keep_ms from gateway_retention";
    return Sql.first(connection, sql, row -> Duration.ofMillis(row.getLong("keep_ms")));
  }

  /** Stores this hour's sample unless it exists, and deletes the outdated ones. */
  public void sample() {
    var _ = database.callOrRefuse(it -> Sql.update(it, SAMPLE));
  }

  /** Sets this node's gauges. */
  void publish() {
    Growth growth = measure();
    set("size.bytes", "The size of the database", growth.sizeBytes());
    set(
        "growth.bytes.per.day",
        "How much the database has grown in the last day",
        growth.growthBytesPerDay().orElse(0L));
    set(
        "unbounded",
        "Whether the database is large and grows without a retention time",
        growth.unbounded() ? 1 : 0);
  }

  private static void set(String name, String description, long value) {
    var _ =
        Kamon.gauge("signalbox.database." + name, description).withoutTags().update((double) value);
  }

  @Override
  public Growth measure() {
    return database.callOrRefuse(
        connection -> {
          Optional<Duration> chosen = findChoice(connection);
          boolean keepsForever = settings.withFallback(chosen).keepCompleted().isEmpty();
          Sql.RowMapper<Growth> mapper =
              row -> {
                long size = row.getLong("size");
                Optional<Long> perDay = Optional.ofNullable(row.getObject("per_day", Long.class));
                return new Growth(
                    size,
                    row.getBoolean("has_an_hour") ? perDay : Optional.empty(),
                    Sql.optionalInstant(row, "taken_at"),
                    keepsForever && size >= settings.largeDatabase() && perDay.orElse(0L) > 0,
                    describe(chosen));
              };
          return Sql.single(connection, MEASURE, mapper);
        });
  }

  @Override
  public Effect preview(Optional<Duration> keep) {
    RetentionSettings proposed = settings.withFallback(keep);
    RetentionBacklog runs = database.callOrRefuse(it -> ExpiredRunFinder.backlog(it, proposed));
    RetentionBacklog calls =
        database.callOrRefuse(
            it -> CallRetentionRule.backlog(it, CallRetentionRule.findAll(it, proposed)));
    return new Effect(describe(keep), runs.count(), calls.count(), runs.more() || calls.more());
  }

  @Override
  public void choose(Optional<Duration> keep, String tenant, String by) {
    AuditNote note = AuditNote.done(tenant, by, "retention.choose", "gateway");
    var _ =
        database.callOrRefuse(
            it -> {
              AuditOutbox.store(it, note.with("keep", format(keep)));
              return keep.isPresent()
                  ? Sql.update(it, CHOOSE, keep.get().toMillis())
                  : Sql.update(it, "delete from gateway_retention");
            });
  }

  private Times describe(Optional<Duration> chosen) {
    RetentionSettings effective = settings.withFallback(chosen);
    Map<String, String> keep = new LinkedHashMap<>();
    RetentionSettings.STATUSES.forEach(it -> keep.put(it, format(effective.keepRuns(it))));
    keep.put("idleSessions", format(effective.idleSessions()));
    keep.put("idleConversations", format(effective.idleConversations()));
    Map<String, Map<String, String>> namespaces = new TreeMap<>();
    for (RetentionSettings.Rule rule : effective.rules()) {
      rule.namespace()
          .map(it -> namespaces.computeIfAbsent(it, _ -> new TreeMap<>()))
          .ifPresent(it -> it.put(rule.status(), format(rule.keep())));
    }
    return new Times(format(chosen), keep, namespaces);
  }
}
