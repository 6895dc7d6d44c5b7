package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Removes the model calls of runs that were erased or deleted, and requests whose run never
 * started. Any node may run it at any time.
 *
 * @param keepWithoutRun how long calls that belong to no run stay in the log, unless their tenant
 *     has chosen a shorter time; forever if absent
 */
public record ThreadCleaner(ContentKeyStore keys, Optional<Duration> keepWithoutRun) {
  /** One cleaner works at a time, because two could lock threads and totals in different orders. */
  static final String LOCK = "hashtext('signalbox.thread-cleaner')";

  private static final int MAX_RUNS = 100;
  private static final int MAX_ROWS = 2_000;

  /** A run starts within seconds of its request, or minutes while a node is lost. */
  private static final String GRACE = "interval '1 hour'";

  private static final String NEVER_STARTED =
      """
      not exists (select 1 from entity_head h where h.persistence_id = %1$s)
        and not exists (select 1 from event_journal j where j.persistence_id = %1$s)
      """;

  /** A logged call has no journal of its own. */
  private static final String IS_LOGGED =
      """
      coalesce(
        (select true from model_call m where m.run = %2$s and m.tenant = %1$s and log_chain is not null limit 1),
        (select true from call_open o where o.run = %2$s and o.tenant = %1$s), false)
      """;

  /** Each request is checked once. This also finds those that came after their run's erasure. */
  private static final String SWEEP =
      """
      with sweep as (select checked_until from model_sweep for update skip locked),
        batch as (select max(stored_at) as until from (
          select stored_at from model_request
          where stored_at > (select checked_until from sweep) and stored_at < now() - %s
          order by stored_at limit %d) r),
        runs as (select distinct run, 'run|' || run as id from model_request q
          where stored_at > (select checked_until from sweep)
            and stored_at <= (select until from batch) and not %s),
        queued as (insert into model_cleanup (tenant, run, reason)
          select split_part(run, '|', 1), substr(run, strpos(run, '|') + 1), reason
          from (select run, case
              when deleted_rows(r.id) is not null then 'deleted'
              when (select wrapped is null from content_key k where k.persistence_id = r.id)
                then 'erased'
              when %s then 'unstarted' end as reason
            from runs r) judged
          where reason is not null on conflict do nothing)
      update model_sweep set checked_until = until from batch where until is not null
      """
          .formatted(
              GRACE,
              MAX_ROWS,
              IS_LOGGED.formatted(
                  "split_part(q.run, '|', 1)", "substr(q.run, strpos(q.run, '|') + 1)"),
              NEVER_STARTED.formatted("r.id"));

  /** A legal hold, or a new request for the same run, postpones the removal of an unstarted run. */
  private static final String TAKE =
      """
      with due as (select tenant, run, reason, reason = 'unstarted' and (
            exists (select 1 from legal_hold h where h.tenant = c.tenant
              and h.namespace in ('', '%s') and h.run in ('', c.run))
            or exists (select 1 from model_request r
              where r.run = c.tenant || '|' || c.run and r.stored_at >= now() - %s)) as waits
          from model_cleanup c where due <= now() order by due limit %d for update skip locked),
        postponed as (update model_cleanup c set due = now() + %2$s from due d
          where (c.tenant, c.run, c.reason) = (d.tenant, d.run, d.reason) and d.waits),
        taken as (delete from model_cleanup c using due d
          where (c.tenant, c.run, c.reason) = (d.tenant, d.run, d.reason) and not d.waits)
      select tenant, run, reason = 'deleted' as deleted from due d
      where not waits and (reason <> 'unstarted' or (%s and not %s)) order by tenant
      """
          .formatted(
              MessageOrigin.SYSTEM_NAMESPACE,
              GRACE,
              MAX_RUNS,
              NEVER_STARTED.formatted("'run|' || d.tenant || '|' || d.run"),
              IS_LOGGED.formatted("d.tenant", "d.run"));

  private static final String EXPIRED_WITHOUT_RUN =
      """
      (id, tenant) in (select id, tenant from model_call c
        where run is null and started_at < now() - ? * interval '1 millisecond'
          and tenant = coalesce(?, tenant)
          and not exists (select 1 from legal_hold h where h.tenant = c.tenant
            and h.namespace in ('', c.namespace) and h.run = '')
        limit %d for update skip locked)
      """
          .formatted(MAX_ROWS);

  private record DueRun(String tenant, String run, boolean isDeleted) {}

  /**
   * Returns the statement that schedules the cleanup of those runs of a named query that have model
   * calls. The query has the columns tenant and run.
   *
   * @param reason {@code erased} or {@code deleted}
   */
  public static String schedule(String runs, String reason) {
    return """
    insert into model_cleanup (tenant, run, reason) select g.tenant, g.run, '%s' from %s g
    where (select true from model_request r where r.run = g.tenant || '|' || g.run limit 1)
      or (select true from model_call c where c.run = g.run and c.tenant = g.tenant limit 1)
    on conflict do nothing
    """
        .formatted(reason, runs);
  }

  /** Does a bounded amount of work, and returns whether more runs are probably due. */
  public boolean cleanBatch(Connection connection) throws SQLException {
    Sql.forceCustomPlans(connection);
    String tryLock = "select pg_try_advisory_xact_lock(" + LOCK + ") as locked";
    if (!Sql.single(connection, tryLock, row -> row.getBoolean("locked"))) {
      return false;
    }
    Sql.update(connection, SWEEP);
    Sql.RowMapper<DueRun> mapper =
        row -> new DueRun(row.getString("tenant"), row.getString("run"), row.getBoolean("deleted"));
    List<DueRun> due = Sql.query(connection, TAKE, mapper);
    ThreadPruner pruner = new ThreadPruner(connection, keys);
    for (List<DueRun> runs : due.stream().collect(Collectors.groupingBy(DueRun::tenant)).values()) {
      String tenant = runs.getFirst().tenant();
      pruner.erase(tenant, runs.stream().map(DueRun::run).toList());
      List<String> deleted = runs.stream().filter(DueRun::isDeleted).map(DueRun::run).toList();
      pruner.deleteCalls("tenant = ? and run = any (?)", tenant, deleted);
    }
    if (keepWithoutRun.isPresent()) {
      pruner.deleteCalls(EXPIRED_WITHOUT_RUN, keepWithoutRun.get().toMillis(), Optional.empty());
    }
    Sql.forEach(
        connection,
        "select tenant, keep_ms from call_retention where keep_ms is not null",
        row ->
            pruner.deleteCalls(
                EXPIRED_WITHOUT_RUN, row.getLong("keep_ms"), row.getString("tenant")));
    return due.size() == MAX_RUNS;
  }

  /** Returns a query that finds a value whenever {@link #cleanBatch} has work. */
  public String dueQuery() {
    return """
    select coalesce((select min(due) from model_cleanup where due <= now()),
      (select min(stored_at) from model_request
        where stored_at > (select checked_until from model_sweep) and stored_at < now() - %s),
      (select min(started_at) from model_call where run is null and started_at
        < now() - least(coalesce(%s, (select keep_ms from gateway_retention)),
          (select min(keep_ms) from call_retention)) * interval '1 millisecond'))
    """
        .formatted(GRACE, keepWithoutRun.map(it -> Long.toString(it.toMillis())).orElse("null"));
  }
}
