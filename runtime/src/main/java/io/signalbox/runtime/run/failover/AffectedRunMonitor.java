package io.signalbox.runtime.run.failover;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PolledQuery;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kamon.Kamon;
import kamon.metric.Gauge;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Follows the list of affected runs on each node. It wakes the runs so that they suspend
 * themselves, writes their audit entries, and closes the entries of runs that have continued.
 */
public final class AffectedRunMonitor {
  private static final Logger log = LoggerFactory.getLogger(AffectedRunMonitor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration AUDIT_TIMEOUT = Duration.ofSeconds(10);
  private static final int AUDIT_BATCH = 200;
  private static final int MAX_WAKE_UPS = 1_000;
  private static final Duration CLEANUP_INTERVAL = Duration.ofHours(1);
  private static final int FAILURES_BEFORE_WARNING = 5;
  private static final int FAILURES_PER_WARNING = 60;

  private static final Gauge OPEN =
      Kamon.gauge(
              "signalbox.runs.affected",
              "Runs that lost journal rows in a database failover and wait for an operator")
          .withoutTags();

  private final ActorSystem<?> system;
  private final Database database;
  private final LostCommitDetector detector;

  private String loadedVersion = "";
  private boolean hasOpenEntries = true;
  private long failures;

  private AffectedRunMonitor(ActorSystem<?> system, Database database) {
    this.system = system;
    this.database = database;
    this.detector = LostCommitDetector.of(system.classicSystem());
  }

  /** Starts the monitor of this node. The sharded entities must be initialized. */
  public static void start(ActorSystem<?> system, Database database) {
    AffectedRunMonitor monitor = new AffectedRunMonitor(system, database);
    var poller = database.poller();
    PolledQuery listed =
        poller.register(
            "affected runs",
            INTERVAL,
            "select min(number) from affected_run where closed_at is null",
            "select min(number) from affected_run where pending",
            "select min(audit_at) from affected_run");
    BackgroundLoops loops = new BackgroundLoops(system);
    String onFailure = "The affected runs could not be updated";
    var round = listed.when(() -> listed.mayHaveRows() || monitor.hasLocalWork(), monitor::poll);
    loops.repeat(INTERVAL, INTERVAL, onFailure, round);
    loops.every(
        CLEANUP_INTERVAL, onFailure, () -> database.callBlocking(AffectedRunTable::deleteExpired));
  }

  private boolean hasLocalWork() {
    return hasOpenEntries || !detector.suspensions().isEmpty() || !detector.notes().isEmpty();
  }

  private Duration poll() {

    try {
      followTable();
      writeAuditEntries();

      failures = 0;
    } catch (SQLException | RuntimeException e) {
      log.atLevel(levelOf(++failures))
          .log(
              "The affected runs could not be updated {} time(s) in a row and will be retried: {}",
              failures,
              e.toString());
    }
    return INTERVAL;
  }

  /** A brief failure is normal during a failover. A lasting one gets a warning at intervals. */
  static Level levelOf(long failuresInARow) {
    return failuresInARow % FAILURES_PER_WARNING == FAILURES_BEFORE_WARNING
        ? Level.WARN
        : Level.DEBUG;
  }

  private void followTable() throws SQLException {
    PendingSuspensions suspensions = detector.suspensions();
    AffectedRunTable.Totals totals = database.callBlocking(AffectedRunTable::totals);
    var _ = OPEN.update((double) totals.open());
    if (suspensions.hasUnsavedChanges() || !totals.pendingVersion().equals(loadedVersion)) {
      database.callBlocking(suspensions::refresh);
      loadedVersion = totals.pendingVersion();
    }
    List<RunId> runs = new ArrayList<>(suspensions.existingRuns());
    Collections.shuffle(runs); // A run that cannot recover must not keep others waiting.
    for (RunId run : runs.subList(0, Math.min(runs.size(), MAX_WAKE_UPS))) {
      // The row number 0 makes the wake-up stale, so that it does not repeat any effect.
      ClusterSharding.get(system)
          .entityRefFor(RunCommand.KEY, run.text())
          .tell(new RunCommand.Wake(0));
    }
    hasOpenEntries = totals.open() > 0;
    if (hasOpenEntries) {
      database.callBlocking(AffectedRunTable::closeContinued);
    }
  }

  private void writeAuditEntries() throws SQLException {
    List<AuditNote> notes = detector.notes().stream().limit(AUDIT_BATCH).toList();
    record(notes);
    notes.forEach(_ -> detector.notes().remove());
    List<RunLoss> losses =
        database.callBlocking(
            connection -> AffectedRunTable.claimUnaudited(connection, AUDIT_BATCH));
    if (!losses.isEmpty()) {
      record(losses.stream().map(AffectedRunMonitor::note).toList());
      database.callBlocking(connection -> AffectedRunTable.markAudited(connection, losses));
    }
  }

  /** Returns once all entries are stored, and throws otherwise. */
  private void record(List<AuditNote> notes) {
    AuditTrail trail = AuditTrail.of(system);
    var writes =
        notes.stream().map(it -> trail.recordAndConfirm(it, AUDIT_TIMEOUT).toCompletableFuture());
    CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)).join();
  }

  private static AuditNote note(RunLoss loss) {
    RunId run = loss.run();
    String why = loss.details().explanation();
    String target = "run:" + run.id();
    return AuditNote.failed(
            run.tenant(), LostCommitDetector.ACTOR, "database.run-affected", target, why)
        .withRun(run.id());
  }
}
