package io.signalbox.boot.cluster;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.freeze.CopyFreeze.PendingWork;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's {@link CopyFreeze} in place for as long as the database is marked as a copy.
 */
public record CopyStore(Database database, CopyFreeze freeze) implements CopyFreeze.Store {
  private static final Logger log = LoggerFactory.getLogger(CopyStore.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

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
    CopyStore store = new CopyStore(database, CopyFreeze.of(system));
    Optional<CopyFreeze.Copy> copy = store.findCopy();
    if (copy.isEmpty()) {
      return;
    }
    store.freeze.impose(system, copy.get());
    log.warn(
        "{} `signalbox server status` lists its work. {}",
        copy.get().describe(),
        CopyFreeze.REMEDY);
    new BackgroundLoops(system)
        .repeat(INTERVAL, INTERVAL, "Could not read whether the copy is released", store::poll);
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
  public void release() {
    var _ = database.callOrRefuse(it -> Sql.update(it, "delete from database_copy"));
    freeze.lift();
  }

  private Duration poll() throws SQLException {
    if (findCopy().isPresent()) {
      return INTERVAL;
    }
    freeze.lift();
    log.info("The copy of the database has been released, so this node sends its work.");
    return BackgroundLoops.NEVER;
  }

  private Optional<CopyFreeze.Copy> findCopy() throws SQLException {
    return database.callBlocking(
        it ->
            Sql.first(
                it,
                "select reason, found_at from database_copy",
                row ->
                    new CopyFreeze.Copy(
                        row.getString("reason"), Sql.instant(row, "found_at"), this)));
  }
}
