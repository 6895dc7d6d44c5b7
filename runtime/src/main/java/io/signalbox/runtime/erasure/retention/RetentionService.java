package io.signalbox.runtime.erasure.retention;

import com.google.common.collect.Lists;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.protocol.support.concurrent.BackgroundLoops.PacedRound;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.audit.CheckpointSigner;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.erasure.IdleJournalCleaner;
import io.signalbox.runtime.erasure.JournalRemover;
import io.signalbox.runtime.erasure.RunRemainsCleaner;
import io.signalbox.runtime.modelcall.store.ThreadCleaner;
import io.signalbox.runtime.run.claim.ActionStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PolledQuery;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.blob.BlobGarbageCollector;
import io.signalbox.runtime.storage.blob.BlobSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.IsoFields;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * Performs the periodic cleanup. It deletes expired runs and model calls, purges the journals of
 * deleted runs, deletes their sessions and idle ones, collects unreferenced blobs and model calls,
 * archives old journals, prunes checkpoints, and rewraps content keys after a master key change.
 * The elected node does this work, all of which is idempotent.
 */
public final class RetentionService {
  private static final Duration MEASURE_INTERVAL = Duration.ofMinutes(1);

  /** The views need a moment to remove the runs that were just deleted. */
  private static final Duration VIEW_DELAY = Duration.ofMillis(500);

  private static final Duration PURGE_INTERVAL = Duration.ofSeconds(2);
  private static final Duration PRUNE_INTERVAL = Duration.ofMinutes(10);

  private static final String FAILED = "A cleanup step failed and will be retried";

  // The journal reader writes the tombstone, so it has already processed all of these rows.
  private static final String DELETE_ROWS =
      """
      with dead as (
          select persistence_id, turns from tombstone where not purged
          order by deleted_at limit 100 for update skip locked),
        rows as (
          select j.persistence_id, j.sequence_number from dead
          join event_journal j on j.persistence_id = dead.persistence_id
            and j.sequence_number <= dead.turns
          order by j.persistence_id, j.sequence_number limit ?)
      delete from event_journal j using rows
      where (j.persistence_id, j.sequence_number) = (rows.persistence_id, rows.sequence_number)
      """;

  private static final String DELETE_SNAPSHOTS =
      """
      with dead as (
          select persistence_id, turns from tombstone t where not purged
            and not exists (select 1 from event_journal j
              where j.persistence_id = t.persistence_id and j.sequence_number <= t.turns)
          order by deleted_at limit 100 for update skip locked),
        gone as (delete from snapshot s using dead
          where s.persistence_id = dead.persistence_id and s.sequence_number <= dead.turns)
      update tombstone t set purged = true from dead
      where t.persistence_id = dead.persistence_id
      """;

  private static final Duration DELETE_TIMEOUT = Duration.ofSeconds(10);

  private static final int MAX_DELETIONS_IN_FLIGHT = 32;

  private final ActorSystem<?> system;
  private final Database database;
  private final RetentionSettings settings;
  private final ContentKeyStore keys;
  private final BackgroundLoops loops;
  private final PolledQuery election;

  private RetentionService(ActorSystem<?> system, Database database, RetentionSettings settings) {
    this.system = system;
    this.database = database;
    this.settings = settings;
    this.keys = ContentKeyStore.of(system.classicSystem());
    this.loops = new BackgroundLoops(system);
    this.election = database.poller().register("retention", MEASURE_INTERVAL, PolledQuery.ALWAYS);
  }

  /** Starts the cleanup of this node. The sharded entities must be initialized. */
  public static void start(
      ActorSystem<?> system,
      Database database,
      RetentionSettings settings,
      BlobSettings blobs,
      CheckpointSigner signer) {
    RetentionService service = new RetentionService(system, database, settings);
    service.startExpiry(blobs, signer);
    service.startUpkeep();
  }

  /** Starts the steps that remove data for its age. */
  private void startExpiry(BlobSettings blobs, CheckpointSigner signer) {
    Duration interval = settings.checkEvery();

    var idle = new IdleJournalCleaner(database, new JournalRemover(system, database, keys));
    expire(interval, () -> deleteExpiredRuns() ? VIEW_DELAY : interval);
    expire(
        interval,
        () -> {
          new ExpiredCallCleaner(database, keys, settings).clean(election::isDue);
          return interval;
        });
    expire(
        interval,
        () -> {
          RetentionSettings times = findEffective();
          times.idleSessions().ifPresent(it -> idle.deleteSessions(it, () -> isCurrent(times)));
          times
              .idleConversations()
              .ifPresent(it -> idle.deleteConversations(it, () -> isCurrent(times)));
          return interval;
        });
    if (settings.actionIdentities().isPresent()) {
      Duration age = settings.actionIdentities().get();
      expire(
          interval,
          batches(interval, it -> ActionStore.forgetIdentities(it, age, settings.batch())));
    }
    if (settings.archiveAfter().isPresent()) {
      Duration age = settings.archiveAfter().get();
      expire(
          interval,
          batches(interval, it -> JournalArchiver.archiveBatch(it, age, settings.batch())));
    }
    expire(
        blobs.collectEvery(),
        batches(
            blobs.collectEvery(), it -> BlobGarbageCollector.collect(it, blobs) >= blobs.batch()));
    Database.Work<Boolean> prune =
        connection -> {
          signer.prune(connection);
          return false;
        };
    expire(PRUNE_INTERVAL, batches(PRUNE_INTERVAL, prune));
  }

  /** A wrong time would remove data too early, so no round runs after the clock has jumped. */
  private void expire(Duration interval, PacedRound round) {
    var task =
        election.whenDue(() -> NodeClock.SOURCE.hasJumped() ? settings.checkEvery() : round.run());
    loops.repeat(interval, interval, FAILED, task);
  }

  /** Starts the steps that do not depend on the time. */
  private void startUpkeep() {
    int batch = settings.batch();
    var remains = new RunRemainsCleaner(system, database, keys);

    String dueRuns = "select min(due) from run_cleanup where due <= now()";
    String dueCases = "select min(due) from suite_case_copy where due <= now()";
    purge(
        "remains", () -> remains.cleanBatch() ? Duration.ZERO : PURGE_INTERVAL, dueRuns, dueCases);
    String dueTombstones = "select min(deleted_at) from tombstone where not purged";
    purge(
        "tombstones", batches(PURGE_INTERVAL, it -> purgeBatch(it, batch) >= batch), dueTombstones);
    var threads = new ThreadCleaner(keys, settings.keepCompleted());
    purge("threads", batches(PURGE_INTERVAL, this::cleanThreads), threads.dueQuery());
    var compaction = batches(PURGE_INTERVAL, this::compactTombstones);
    purge("purged tombstones", compaction, TombstoneCompactor.HAS_WORK);
    // The master key changes only with a restart.
    var rewrapping = batches(BackgroundLoops.NEVER, it -> keys.rewrap(it, batch) > 0);
    loops.repeat(PURGE_INTERVAL, PRUNE_INTERVAL, FAILED, rewrapping);
    loops.repeat(Duration.ZERO, MEASURE_INTERVAL, FAILED, this::measureBacklog);
    var growth = new PostgresGatewayRetention(database, settings);
    loops.repeat(
        Duration.ZERO, MEASURE_INTERVAL, FAILED, election.whenDue(everyMinute(growth::sample)));
    loops.repeat(Duration.ZERO, MEASURE_INTERVAL, FAILED, everyMinute(growth::publish));
  }

  private static PacedRound everyMinute(Runnable task) {
    return () -> {
      task.run();
      return MEASURE_INTERVAL;
    };
  }

  /** An operator can change the time on any node, so each round reads it again. */
  private RetentionSettings findEffective() {
    return database.callOrRefuse(this::findEffective);
  }

  /** A round stops when the time changes, so that an operator can withdraw a mistaken one. */
  private boolean isCurrent(RetentionSettings times) {
    return findEffective().equals(times);
  }

  private RetentionSettings findEffective(Connection connection) throws SQLException {
    return PostgresGatewayRetention.findEffective(connection, settings);
  }

  private void purge(String name, PacedRound round, String... dueQueries) {
    PolledQuery due = database.poller().register(name, PURGE_INTERVAL, dueQueries);
    loops.repeat(PURGE_INTERVAL, PURGE_INTERVAL, FAILED, due.whenDue(round));
  }

  /** Returns a round of one transaction, which is repeated at once while it reports more work. */
  private PacedRound batches(Duration pauseWhenDone, Database.Work<Boolean> batch) {
    return () -> database.callBlocking(batch) ? Duration.ZERO : pauseWhenDone;
  }

  private boolean cleanThreads(Connection connection) throws SQLException {
    var keep = findEffective(connection).keepCompleted().filter(_ -> !NodeClock.SOURCE.hasJumped());
    return new ThreadCleaner(keys, keep).cleanBatch(connection);
  }

  private boolean compactTombstones(Connection connection) throws SQLException {
    return TombstoneCompactor.compactBatch(connection, settings.batch()) == settings.batch();
  }

  private Duration measureBacklog() {
    publish("runs", it -> ExpiredRunFinder.backlog(it, findEffective(it)));
    publish(
        "calls",
        it -> CallRetentionRule.backlog(it, CallRetentionRule.findAll(it, findEffective(it))));
    return MEASURE_INTERVAL;
  }

  private void publish(String kind, Database.Work<RetentionBacklog> backlog) {
    (election.isDue() ? database.callOrRefuse(backlog) : RetentionBacklog.NONE).publish(kind);
  }

  /**
   * Removes the snapshots and all journal rows of deleted runs, except the row that records the
   * deletion. Deletes up to the given number of rows and returns how many it deleted.
   */
  private static int purgeBatch(Connection connection, int max) throws SQLException {
    int rows = Sql.update(connection, DELETE_ROWS, max);
    Sql.update(connection, DELETE_SNAPSHOTS);
    return rows;
  }

  /**
   * Asks a batch of expired runs to delete themselves, many at once, so that their journal writes
   * share commits. Returns whether the batch was full. A run that fails is found again later. This
   * method blocks.
   */
  private boolean deleteExpiredRuns() {
    RetentionSettings times = findEffective();
    List<ExpiredRunFinder.ExpiredRun> runs =
        database.callOrRefuse(it -> ExpiredRunFinder.find(it, times));
    for (List<ExpiredRunFinder.ExpiredRun> group : Lists.partition(runs, MAX_DELETIONS_IN_FLIGHT)) {
      if (!isCurrent(times)) {
        return false;
      }
      List<CompletionStage<Boolean>> replies = group.stream().map(this::delete).toList();
      replies.forEach(Blocking::await);
    }
    return runs.size() == settings.batch();
  }

  private CompletionStage<Boolean> delete(ExpiredRunFinder.ExpiredRun expired) {
    var entity = ClusterSharding.get(system).entityRefFor(RunCommand.KEY, expired.run().text());
    Optional<String> reason = Optional.of(expired.reason());
    return entity
        .<RunReply>ask(
            to ->
                new RunCommand.Control(
                    RunCommand.Verb.DELETE, "system:retention", reason, Optional.empty(), to),
            DELETE_TIMEOUT)
        .handle((_, failure) -> failure == null);
  }

  /**
   * Moves the journals of runs that ended long ago from the live partition to the partition of the
   * quarter in which they ended. The last row stays, so that the run remains known and its sequence
   * number stays taken (decision 24).
   */
  private static final class JournalArchiver {
    private static final int RUNS_PER_BATCH = 200;

    /**
     * If the views lag by more than the archive age, a run that they have not seen yet would be
     * skipped.
     */
    private static final String CAUGHT_UP =
        """
        select o.fault is null
          and coalesce((select j.write_timestamp from event_journal_live j
              where (j.xid, j.ordering) > (o.xid, o.ordering) order by j.xid, j.ordering limit 1)
            >= extract(epoch from cast(? as timestamptz)) * 1000, true) as caught_up
        from view_offset o where o.name = 'views'
        """;

    private static final String PROGRESS =
        "select status, ended_at, tenant, id from archive_progress for update skip locked";

    /** The index can use only the condition on the time alone. */
    private static final String ENDED =
        """
        select tenant, id, ended_at, cast(ended_at at time zone 'UTC' as date) as day from run_view
        where status = ? and ended_at < ? and ended_at >= cast(? as timestamptz)
          and (ended_at, tenant, id) > (cast(? as timestamptz), ?, ?)
        order by ended_at, tenant, id limit ?
        """;

    /**
     * The views have read up to the head, so the head and later rows stay. Snapshots are deleted,
     * because a run could otherwise recover from one although its archive has been detached.
     */
    private static final String MOVE =
        """
        with rows as (
          select j.persistence_id, j.sequence_number, run.ended
          from unnest(cast(? as text[]), cast(? as date[])) run (id, ended)
          join entity_head h on h.persistence_id = run.id
          join event_journal_live j on j.persistence_id = run.id and j.sequence_number < h.seq_nr
          order by j.persistence_id, j.sequence_number limit ?),
          stale as (delete from snapshot s using rows where s.persistence_id = rows.persistence_id)
        update event_journal j set live = null, ended = rows.ended from rows
        where j.live
          and (j.persistence_id, j.sequence_number) = (rows.persistence_id, rows.sequence_number)
        """;

    private static final String SAVE_PROGRESS =
        "update archive_progress set ended_at = ?, tenant = ?, id = ? where status = ?";

    /** The position up to which runs with this status have been archived. */
    private record Progress(String status, String at, String tenant, String id) {}

    private record Ended(String tenant, String id, Instant at, LocalDate day) {}

    /**
     * Moves a limited number of rows of runs that ended more than the given time ago.
     *
     * @return whether there may be more; false also while another node is archiving
     */
    static boolean archiveBatch(Connection connection, Duration after, int max)
        throws SQLException {
      Instant before = NodeClock.now().minus(after);
      if (Sql.first(connection, CAUGHT_UP, row -> row.getBoolean("caught_up"), before)
          .orElse(false)) {
        for (Progress progress : lockProgress(connection)) {
          List<Ended> runs = findEndedRuns(connection, progress, before);
          if (!runs.isEmpty()) {
            archive(connection, progress.status(), runs, max);
            return true;
          }
        }
      }
      return false;
    }

    private static void archive(Connection connection, String status, List<Ended> runs, int max)
        throws SQLException {
      Set<LocalDate> quarters = new LinkedHashSet<>();
      runs.forEach(run -> quarters.add(run.day().with(IsoFields.DAY_OF_QUARTER, 1)));
      for (LocalDate quarter : quarters) {
        createPartition(connection, quarter);
      }
      var ids = Sql.column(runs, run -> "run|" + run.tenant() + "|" + run.id());
      if (Sql.update(connection, MOVE, ids, Sql.column(runs, Ended::day), max) < max) {
        Ended last = runs.getLast();
        Sql.update(connection, SAVE_PROGRESS, last.at(), last.tenant(), last.id(), status);
      }
    }

    private static List<Progress> lockProgress(Connection connection) throws SQLException {
      Sql.RowMapper<Progress> mapper =
          row ->
              new Progress(
                  row.getString("status"),
                  row.getString("ended_at"),
                  row.getString("tenant"),
                  row.getString("id"));
      return Sql.query(connection, PROGRESS, mapper);
    }

    private static List<Ended> findEndedRuns(Connection connection, Progress cursor, Instant before)
        throws SQLException {
      Sql.RowMapper<Ended> mapper =
          row ->
              new Ended(
                  row.getString("tenant"),
                  row.getString("id"),
                  Sql.instant(row, "ended_at"),
                  row.getObject("day", LocalDate.class));
      var at = cursor.at();
      String status = cursor.status();
      String tenant = cursor.tenant();
      return Sql.query(
          connection, ENDED, mapper, status, before, at, at, tenant, cursor.id(), RUNS_PER_BATCH);
    }

    /**
     * Creates the partition separately and then attaches it, which does not block reads or writes
     * of the journal.
     */
    private static void createPartition(Connection connection, LocalDate quarter)
        throws SQLException {
      String name =
          "event_archive_%d_q%d"
              .formatted(quarter.getYear(), quarter.get(IsoFields.QUARTER_OF_YEAR));
      if (tableExists(connection, name)) {
        return;
      }
      Sql.execute(
          connection,
          "set local lock_timeout = '2s'; lock table event_archive in share update exclusive mode");
      if (tableExists(connection, name)) { // Another node created it while holding the lock.
        return;
      }
      Sql.execute(
          connection,
          """
            create table %1$s (like event_journal, primary key (persistence_id, sequence_number));
            create index on %1$s (xid, ordering);
            alter table event_archive attach partition %1$s for values from ('%2$s') to ('%3$s')
            """
              .formatted(name, quarter, quarter.plusMonths(3)));
    }

    private static boolean tableExists(Connection connection, String table) throws SQLException {
      return Sql.exists(connection, "select 1 where to_regclass(?) is not null", table);
    }
  }

  /**
   * Reduces a deleted and purged run, session or conversation to the journal row of its deletion.
   * The view {@code deletion_record} reads the chain head and the audit entry from that row. No
   * hashed byte changes, so checkpoints stay valid and earlier damage stays visible.
   */
  private static final class TombstoneCompactor {
    /**
     * The tombstone stays while the views have skipped the run, and the audit entry stays while it
     * hides the logged call that became the run. A session that was used again keeps its head and
     * key.
     */
    private static final String COMPACTABLE =
        """
      from tombstone t
      cross join lateral (select * from entity_head where persistence_id = t.persistence_id limit 1) h
      cross join lateral (select * from audit_entry
        where (persistence_id, seq_nr, place) = (t.persistence_id, t.turns + 1, 0) limit 1) e
      where t.purged and length(e.actor) <= 255 and length(h.digest) = 64 and h.digest !~ '[^0-9a-f]'
        and (select true from skipped_run s where s.persistence_id = t.persistence_id) is null
        and (select true from logged_call c where (c.tenant, c.id) = (t.tenant, t.run) limit 1) is null
      """;

    /** Finds a row if {@link #compactBatch} has work. */
    static final String HAS_WORK = "select 1 " + COMPACTABLE + " limit 1";

    private static final String COMPACT =
        """
      with dead as materialized (
          select t.persistence_id as id, e.seq_nr, e.actor, e.at, h.ordinal, h.seq_nr = e.seq_nr as is_last,
            case when h.seq_nr = e.seq_nr then decode(h.digest, 'hex') end as digest
          %s
          order by t.persistence_id limit ? for update of t skip locked),
        kept as (update event_journal_live j set writer = d.actor, meta_payload = d.digest,
            meta_ser_manifest = d.ordinal || ' ' || cast(extract(epoch from d.at) * 1000000 as bigint)
          from dead d where (j.persistence_id, j.sequence_number) = (d.id, d.seq_nr)
          returning d.id, d.seq_nr, d.is_last),
        heads as (delete from entity_head h using kept where (h.persistence_id, h.seq_nr) = (kept.id, kept.seq_nr)),
        entries as (delete from audit_entry e using kept
          where (e.persistence_id, e.seq_nr, e.place) = (kept.id, kept.seq_nr, 0)),
        snapshots as (delete from snapshot s using kept
          where s.persistence_id = kept.id and s.sequence_number <= kept.seq_nr),
        keys as (delete from content_key k using kept
          where k.persistence_id = kept.id and k.wrapped is null and kept.is_last)
      delete from tombstone t using kept where t.persistence_id = kept.id
      """
            .formatted(COMPACTABLE);

    private TombstoneCompactor() {}

    /** Compacts up to the given number of entities, and returns how many it compacted. */
    static int compactBatch(Connection connection, int max) throws SQLException {
      Sql.forceIndexScans(connection);
      return Sql.update(connection, COMPACT, max);
    }
  }
}
