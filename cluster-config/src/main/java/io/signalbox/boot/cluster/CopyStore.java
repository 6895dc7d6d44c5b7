package io.signalbox.boot.cluster;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.freeze.CopyFreeze.PendingWork;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kamon.Kamon;
import kamon.metric.Gauge;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's {@link CopyFreeze} and its metrics equal to the stored state, for as long as
 * the database is marked as a copy.
 */
public record CopyStore(Database database, CopyFreeze freeze, FormatLevel level)
    implements CopyFreeze.Store {
  private static final Logger log = LoggerFactory.getLogger(CopyStore.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final Gauge FROZEN =
      Kamon.gauge("signalbox.copy.frozen", "1 while the database is a frozen copy, otherwise 0")
          .withoutTags();
  private static final Gauge WAITING =
      Kamon.gauge("signalbox.restored.writes", "The restored writes that wait for a person")
          .withoutTags();

  // The first condition selects the index of the runs that wait for an outcome.
  private static final String WAITING_WRITES =
      """
      select tenant, count(*) as total from run_view, jsonb_path_query(open, '$.*.hold ? (@.kind == "outcome")') hold
      where jsonb_path_exists(waiting_for, '$[*] ? (@ starts with "outcome ")')
        and (hold ->> 'restored' = 'true' or started_at < (select found_at from database_copy))
      group by tenant
      """;
  private static final String EARLIER_RUNS =
      """
      select tenant, count(*) as total from run_view
      where tenant = any (array(select tenant from catalog_version))
        and status in ('pending', 'running', 'waiting', 'suspended') and ended_at is null
        and started_at < (select found_at from database_copy)
      group by tenant
      """;
  private static final String PENDING =
      """
      select *, count(*) over () as total from (
        select 1 as rank, format('%s: %s notification(s)', tenant, count(*)) as item,
          '' as tenant, '' as run, '' as status
        from notification where state = 'due' group by tenant
        union all
        select 1, format('%s: %s push notification(s) of A2A tasks', tenant, count(*)), '', '', ''
        from a2a_push where not done group by tenant
        union all
        select 1, format('the lifecycle events for the sink %s', name), '', '', ''
        from lifecycle_sink
        union all
        select case when waiting_for::text ~ '"(approval|event) ' then 4 else 2 end,
          format('%s: run %s of %s/%s', tenant, id, namespace, workflow), tenant, id, coalesce(
          'waiting for ' || (select string_agg(it, ', ') from jsonb_array_elements_text(waiting_for) it),
          status)
        from run_view where ended_at is null
        union all
        select 3, format('%s: schedule %s (%s %s)', tenant, id, kind, expression), '', '', ''
        from schedule where paused_at is null and user_paused_at is null) pending
      order by rank, item limit 200
      """;

  /** Freezes this node if its database is a copy. The node must have found its cluster. */
  public static void follow(ActorSystem<?> system, Database database) throws SQLException {
    CopyStore store = new CopyStore(database, CopyFreeze.of(system), FormatLevel.of(system));
    Optional<CopyFreeze.Copy> copy = database.callBlocking(store::findCopy);
    if (copy.filter(it -> !it.isResumed()).isPresent()) {
      store.freeze.impose(system, copy.get());
      log.warn(
          "{} `signalbox server status` lists its work. {}",
          copy.get().describe(),
          CopyFreeze.REMEDY);
    }
    var _ = store.refresh();
    if (copy.isEmpty()) {
      return;
    }
    new BackgroundLoops(system)
        .repeat(INTERVAL, INTERVAL, "Could not read the state of the copy", store::refresh);
  }

  @Override
  public PendingWork findPendingWork() {
    record Row(int rank, String item, String tenant, String run, String status, int total) {}
    List<Row> rows =
        database.callOrRefuse(
            it ->
                Sql.query(
                    it,
                    PENDING,
                    row ->
                        new Row(
                            row.getInt("rank"),
                            row.getString("item"),
                            row.getString("tenant"),
                            row.getString("run"),
                            row.getString("status"),
                            row.getInt("total"))));
    return new PendingWork(
        rows.stream().filter(it -> it.rank() == 1).map(Row::item).toList(),
        rows.stream()
            .filter(it -> !it.run().isEmpty())
            .map(
                it ->
                    new CopyFreeze.PendingRun(
                        new RunId(it.tenant(), it.run()), it.item(), it.status()))
            .toList(),
        rows.stream().filter(it -> it.rank() == 3).map(Row::item).toList(),
        rows.isEmpty() ? 0 : rows.getFirst().total() - rows.size());
  }

  @Override
  public Map<String, Integer> countEarlierRuns() {
    return database.callOrRefuse(it -> count(it, EARLIER_RUNS));
  }

  @Override
  public void resume(boolean trustsKeys) {
    // A node of the last release would send the writes of a run whose start is in doubt.
    level.require(13, "Resuming a copy");
    change(
        "update database_copy set resumed_at = coalesce(resumed_at, now())"
            + (trustsKeys ? ", trusts_keys = true" : ""));
  }

  @Override
  public void release() {
    change("delete from database_copy");
  }

  private void change(String sql) {
    var _ = database.callOrRefuse(AuditOutbox.withEntry(it -> Sql.update(it, sql)));
    var _ = refresh();
  }

  /** Returns the pause before the next refresh. The lock keeps an older reading from winning. */
  private synchronized Duration refresh() {
    boolean wasFrozen = freeze.isFrozen();
    Optional<CopyFreeze.Copy> copy = database.callOrRefuse(this::findCopy);
    freeze.update(copy);
    if (wasFrozen && !freeze.isFrozen()) {
      log.info("The copy of the database has been {}.", copy.isEmpty() ? "released" : "resumed");
    }
    var waiting = copy.stream().flatMap(it -> it.waitingWrites().values().stream());
    var _ = WAITING.update(waiting.mapToInt(it -> it).sum());
    var _ = FROZEN.update(freeze.isFrozen() ? 1 : 0);
    return copy.isPresent() ? INTERVAL : BackgroundLoops.NEVER;
  }

  private Optional<CopyFreeze.Copy> findCopy(Connection connection) throws SQLException {
    return Sql.first(
        connection,
        "select reason, found_at, resumed_at, trusts_keys from database_copy",
        row ->
            new CopyFreeze.Copy(
                row.getString("reason"),
                Sql.instant(row, "found_at"),
                Sql.optionalInstant(row, "resumed_at"),
                row.getBoolean("trusts_keys"),
                count(connection, WAITING_WRITES),
                this));
  }

  private static Map<String, Integer> count(Connection connection, String sql) throws SQLException {
    Map<String, Integer> byTenant = new HashMap<>();
    Sql.forEach(connection, sql, row -> byTenant.put(row.getString("tenant"), row.getInt("total")));
    return byTenant;
  }
}
