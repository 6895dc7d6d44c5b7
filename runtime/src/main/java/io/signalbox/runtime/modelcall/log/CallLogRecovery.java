package io.signalbox.runtime.modelcall.log;

import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.outage.OutageDetector;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PolledQuery;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes the work of other writers: it imports the spools of this node's earlier starts, applies
 * the entries that a silent writer has left, and counts its calls in flight as lost. Not
 * thread-safe.
 */
final class CallLogRecovery {
  private static final Logger log = LoggerFactory.getLogger(CallLogRecovery.class);
  private static final Duration MAX_GAP = Duration.ofSeconds(5);

  private final long self;
  private final Database database;
  private final CallLogApplier applier;
  private final CallLogSettings settings;
  private final DatabaseOutage outage;
  private final PolledQuery silence;
  private boolean hasImported;
  private long observedSince = System.nanoTime();
  private long observedUntil = observedSince;

  CallLogRecovery(
      long self, CallLogApplier applier, CallLogSettings settings, DatabaseOutage outage) {
    this.self = self;
    this.database = applier.database();
    this.applier = applier;
    this.settings = settings;
    this.outage = outage;
    String lostAfter = Long.toString(settings.lostAfter().toMillis());
    String abandoned = CallStageTable.ABANDONED + "limit 1";
    String silent = OpenCallTable.SILENT.replace("?", lostAfter) + "limit 1";
    var poller = database.poller();
    this.silence =
        poller.register("call writers", CallLogWorkers.RECOVERY_INTERVAL, abandoned, silent);
  }

  /** Does a bounded amount of work, and returns whether more is waiting. */
  boolean run() throws SQLException, IOException {
    if (outage.isAway()) {
      return false;
    }
    if (!hasImported) {
      importSpools();
      hasImported = true;
    }
    // Every node helps, because the silent writer may be the elected node's.
    if (!silence.mayHaveRows()) {
      var _ = observe();
      return false;
    }
    boolean hasMore = false;
    for (long writer : others(database.callBlocking(CallStageTable::findAbandoned))) {
      var progress =
          UnreadableRows.read(
              "call_stage", "of writer " + writer, () -> applier.apply(writer, Optional.empty()));
      hasMore |= progress.flatMap(it -> it).filter(CallLogApplier.Progress::hasMore).isPresent();
    }
    List<Long> silent =
        others(
            database.callBlocking(it -> OpenCallTable.findSilentWriters(it, settings.lostAfter())));
    if (observe().compareTo(settings.lostAfter()) >= 0) {
      for (long writer : silent) {
        var _ =
            UnreadableRows.read(
                "call_open", "of writer " + writer, () -> applier.countLost(writer));
      }
    }
    return hasMore;
  }

  /** Returns the time since the last outage, during which every writer was silent. */
  private Duration observe() {
    long now = System.nanoTime();
    observedSince = now - observedUntil > MAX_GAP.toNanos() ? now : observedSince;
    observedUntil = now;
    return Duration.ofNanos(now - observedSince);
  }

  private void importSpools() throws SQLException, IOException {
    for (long writer : others(CallSpool.findWriters(settings.spoolFolder()))) {
      try {
        importSpool(writer);
      } catch (IOException | RuntimeException e) {
        log.error(
            "The spool {}.spool in {} is not imported. Remove the cause and restart the node, or delete the file: {}",
            writer,
            settings.spoolFolder(),
            e.toString());
      }
    }
  }

  private void importSpool(long writer) throws SQLException, IOException {
    CallSpool spool = new CallSpool(settings.spoolFolder(), writer);
    spool.requireImportable(applier.keys());
    // No call waits for this import, so its failures do not declare an outage.
    OutageDetector unheard = new OutageDetector(System::nanoTime);
    var importer = new CallLogWriter(writer, database, spool, new UnappliedEntries(), unheard);
    while (spool.size() > 0) {
      importer.commitNext();
    }
    log.info("The spool {}.spool of an earlier start was imported into the call log.", writer);
  }

  private List<Long> others(List<Long> writers) {
    return writers.stream().filter(it -> it != self).toList();
  }
}
