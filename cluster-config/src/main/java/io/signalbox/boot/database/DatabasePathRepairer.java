package io.signalbox.boot.database;

import com.google.common.primitives.Ints;
import io.signalbox.protocol.outage.OutageDetector;
import io.signalbox.protocol.outage.OutageDetector.Path;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a node's paths to the database back into use. It replaces pooled connections that have
 * fallen silent, and tries each failed path that no work is trying, so that an outage ends when all
 * paths work again. One thread at a time may repair.
 */
public final class DatabasePathRepairer {
  private static final Logger log = LoggerFactory.getLogger(DatabasePathRepairer.class);
  private static final Duration SILENCE = Duration.ofSeconds(10);
  private static final Duration SILENCE_IN_OUTAGE = Duration.ofSeconds(2);

  /**
   * The sessions that execute a statement or have only just answered one. Outside an outage, the
   * server's own timeout is left to end an idle transaction.
   */
  private static final String WORKING =
      """
      select pid from pg_stat_activity
      where wait_event_type is distinct from 'Client' or (not ? and state <> 'idle')
        or state_change > clock_timestamp() - ? * interval '1 millisecond'
      """;

  /** A pooler hides which session serves a connection, so any long transaction may be its own. */
  private static final String WORKING_LONG =
      "select from pg_stat_activity where (datname, application_name) = (current_database(), current_setting('application_name'))"
          + " and xact_start < clock_timestamp() - interval '1 second' and pid = any (?)";

  /** No entity has this ID, and the same transaction deletes the row. */
  private static final String JOURNAL_TRIAL =
      """
      insert into event_journal_live (ordering, persistence_id, sequence_number, writer,
        event_ser_id, event_ser_manifest, event_payload)
      values (0, ?, 1, '', 0, '', '')
      """;

  private final PrimaryConnections connections;
  private final WatchedPool journalPool;
  private final List<WatchedPool> pools;
  private final OutageDetector detector;
  private long searchedAtNanos = System.nanoTime();

  /** Makes the pools report to the detector. */
  public DatabasePathRepairer(
      PrimaryConnections connections,
      WatchedPool pool,
      WatchedPool journalPool,
      OutageDetector detector) {
    this.connections = connections;
    this.journalPool = journalPool;
    this.pools = List.of(pool, journalPool);
    this.detector = detector;
    pools.forEach(it -> it.reportTo(detector));
  }

  /** Does one round, which uses the database only if something is amiss. This method blocks. */
  public void repair() {
    attempt(this::abortSilentConnections);
    for (WatchedPool pool : pools) {
      // A pool reconnects some seconds after the probe, and the outage must last until then.
      if (detector.needsTrial(pool.path()) || detector.outage().isPresent()) {
        attempt(() -> pool.getConnection().close());
      }
    }
    if (detector.needsTrial(Path.JOURNAL)) {
      attempt(this::tryJournal);
    }
  }

  /**
   * A connection is silent if the server waits for the node on it, or no longer knows it. A slow
   * statement is therefore never aborted, and nothing is unless a new connection can be opened.
   */
  private void abortSilentConnections() throws SQLException {
    boolean isAway = detector.outage().isPresent();
    Duration silence = isAway ? SILENCE_IN_OUTAGE : SILENCE;
    boolean hasSuspects = false;
    for (WatchedPool pool : pools) {
      hasSuspects |= !pool.loansOlderThan(silence, isAway).isEmpty();
    }
    if (!hasSuspects || System.nanoTime() - searchedAtNanos < silence.toNanos()) {
      return;
    }
    searchedAtNanos = System.nanoTime();
    int aborted = 0;
    try (Connection fresh = connections.open()) {
      fresh.setNetworkTimeout(Runnable::run, detector.commitTimeoutMillis(0));
      List<Integer> working =
          Sql.query(fresh, WORKING, row -> row.getInt("pid"), isAway, silence.toMillis());
      if (DatabaseSessions.isPooled(fresh)
          && Sql.exists(fresh, WORKING_LONG, Ints.toArray(working))) {
        return;
      }
      for (WatchedPool pool : pools) {
        // In an outage, unused connections go too, because the pool tests each for two seconds.
        for (WatchedPool.Loan loan : pool.loansOlderThan(silence, isAway)) {
          if (!working.contains(loan.connection().getBackendPID()) && pool.abort(loan)) {
            aborted++;
          }
        }
      }
    }
    if (aborted > 0) {
      log.warn("Silent connections to the database are replaced: {}", aborted);
    }
  }

  private void tryJournal() throws SQLException {
    try (Connection connection = journalPool.getConnection()) {
      connection.setNetworkTimeout(Runnable::run, detector.commitTimeoutMillis(0));
      connection.setAutoCommit(false);
      String id = UUID.randomUUID().toString();
      var _ =
          detector.watch(
              Path.JOURNAL,
              () -> {
                Sql.update(connection, JOURNAL_TRIAL, id);
                Sql.update(
                    connection, "delete from event_journal_live where persistence_id = ?", id);
                // A journal may accept rows and still fail to commit them.
                connection.commit();
                return id;
              });
    }
  }

  private interface Step {
    void execute() throws SQLException;
  }

  private static void attempt(Step step) {
    try {
      step.execute();
    } catch (SQLException | RuntimeException e) {
      log.debug("A path to the database does not work yet.", e);
    }
  }
}
