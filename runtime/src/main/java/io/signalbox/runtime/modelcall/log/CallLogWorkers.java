package io.signalbox.runtime.modelcall.log;

import com.google.common.util.concurrent.Uninterruptibles;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.outage.OutageDetector;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import kamon.Kamon;
import kamon.metric.MeasurementUnit;
import kamon.metric.Metric;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The three threads of a node's call log, which commit, apply, and recover other writers' work. */
final class CallLogWorkers {
  private static final Logger log = LoggerFactory.getLogger(CallLogWorkers.class);
  private static final Duration APPLY_INTERVAL = Duration.ofMillis(200);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);
  static final Duration RECOVERY_INTERVAL = Duration.ofMillis(500);
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(3);
  private static final long VACUUM_BYTES = 2 << 20;
  private static final Metric.Gauge BACKLOG =
      Kamon.gauge(
          "signalbox.calllog.backlog", "Entries of this node's call log that are not yet applied");
  private static final Metric.Gauge SPOOL =
      Kamon.gauge(
          "signalbox.calllog.spool",
          "The size of this node's spool",
          MeasurementUnit.information().bytes());

  private final long id;
  private final Database database;
  private final CallLogWriter writer;
  private final UnappliedEntries unapplied;
  private final LateFindings lateFindings;
  private final CallLogApplier applier;
  private final OutageDetector detector;
  private volatile boolean isStopped;
  private volatile long applied;
  private long appliedAt = System.nanoTime();
  private long vacuumedBytes;

  /** One round of a thread, which returns whether the next should follow at once. */
  private interface Round {
    boolean run() throws SQLException, IOException;
  }

  CallLogWorkers(
      long id,
      CallLogWriter writer,
      UnappliedEntries unapplied,
      LateFindings lateFindings,
      CallLogApplier applier,
      OutageDetector detector) {
    this.detector = detector;
    this.id = id;
    this.database = applier.database();
    this.writer = writer;
    this.unapplied = unapplied;
    this.lateFindings = lateFindings;
    this.applier = applier;
  }

  /**
   * Starts platform threads, because a flood of requests on virtual threads must not starve them.
   */
  void start(CallLogRecovery recovery) {
    repeat("commit", writer.arrivals(), APPLY_INTERVAL, writer::commitNext);
    repeat("apply", database.flushRequests(), APPLY_INTERVAL, this::apply);
    repeat(
        "recover",
        new Semaphore(0),
        RECOVERY_INTERVAL,
        () -> {
          vacuum();
          return recovery.run();
        });
  }

  private void repeat(String name, Semaphore wakeUps, Duration interval, Round round) {
    Runnable loop =
        () -> {
          boolean isFailing = false;
          while (!isStopped) {
            try {
              wakeUps.drainPermits();
              if (!round.run()) {
                var _ = Uninterruptibles.tryAcquireUninterruptibly(wakeUps, interval);
              }
              isFailing = false;
            } catch (SQLException | IOException | RuntimeException e) {
              if (e instanceof SQLException failure) {
                detector.noteIfDiskFull(failure);
              }
              if (!isFailing && !isStopped) {
                log.warn("The call log cannot {}, and keeps trying: {}", name, e.toString());
              }
              isFailing = true;
              Blocking.pause(interval);
            }
          }
        };
    Thread.ofPlatform().daemon().name("signalbox-call-log-" + name).start(loop);
  }

  private boolean apply() throws SQLException {
    lateFindings.startWaiting();
    boolean isHeartbeatDue =
        applied > 0 && System.nanoTime() - appliedAt > HEARTBEAT_INTERVAL.toNanos();
    if (applied >= unapplied.committed() && (!isHeartbeatDue || sendHeartbeat())) {
      return false;
    }
    // New entries queue behind an imported spool, and must not fill the memory meanwhile.
    if (unapplied.lacks(applied + CallLogApplier.MAX_ENTRIES)) {
      unapplied.forget(unapplied.committed());
    }
    Optional<CallLogApplier.Progress> progress = applier.apply(id, Optional.of(unapplied));
    if (progress.isPresent()) {
      unapplied.forget(progress.get().applied());
      applied = progress.get().applied();
      appliedAt = System.nanoTime();
    }
    return progress.filter(CallLogApplier.Progress::hasMore).isPresent();
  }

  private boolean sendHeartbeat() throws SQLException {
    try (Connection connection = database.pool().getConnection()) {
      boolean isCurrent = new CallStageTable(connection, id).sendHeartbeat(applied);
      appliedAt = System.nanoTime();
      return isCurrent;
    }
  }

  /** Autovacuum comes once a minute, by when the staging table would have grown by all content. */
  private void vacuum() throws SQLException {
    long sent = writer.sentBytes();
    if (sent - vacuumedBytes > VACUUM_BYTES) {
      vacuumedBytes = sent;
      try (Connection connection = database.pool().getConnection()) {
        Sql.execute(connection, "vacuum (skip_locked, truncate false) call_stage, call_open");
      }
    }
  }

  void reportMetrics() {
    BACKLOG.withoutTags().update((double) (writer.lastNumber() - applied));
    SPOOL.withoutTags().update((double) writer.spoolBytes());
  }

  /** Waits for the entries so far while a condition holds, and returns whether they are applied. */
  boolean awaitApplied(Duration timeout, BooleanSupplier mayWait) {
    long last = writer.lastNumber();
    long deadline = System.nanoTime() + timeout.toNanos();
    while (applied < last
        && !isStopped
        && mayWait.getAsBoolean()
        && System.nanoTime() - deadline < 0) {
      database.flushRequests().release();
      Blocking.pause(Duration.ofMillis(10));
    }
    return applied >= last;
  }

  /** Waits briefly for all entries to be applied, and leaves uncommitted ones in the spool. */
  void stop(DatabaseOutage outage) {
    var _ = awaitApplied(FLUSH_TIMEOUT, () -> !outage.isAway());
    isStopped = true;
    try {
      writer.spool(writer.lastNumber());
    } catch (IOException e) {
      log.error("The last entries of the call log are in neither the database nor the spool.", e);
    }
    if (writer.spoolBytes() > 0) {
      log.error(
          "This node stops with model calls in its spool. They are recorded only if it starts again with the same spool folder.");
    }
  }
}
