package io.signalbox.runtime.modelcall.log;

import io.signalbox.engine.run.interpreter.LoggedCallHistory;
import io.signalbox.protocol.calllog.CallEnd;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.audit.entry.AuditEntry;
import io.signalbox.runtime.audit.entry.AuditEntryExtractor;
import io.signalbox.runtime.audit.entry.AuditEntryWriter;
import io.signalbox.runtime.modelcall.store.LoggedCallRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Derives what lists of runs and the audit search show for an ended call. A plain success needs
 * only a few columns. Failures and decisions also get rows in {@code audit_entry}.
 */
public final class LoggedCallIndex {

  private LoggedCallIndex() {}

  /** Returns the audit entries of a call. A run that takes a call over audits its end. */
  public static List<AuditEntry> auditEntries(LoggedCall call) {
    List<RunEventBatch> history = LoggedCallHistory.of(call);
    return IntStream.rangeClosed(1, call.end().isPresent() && isEndAudited(call) ? 2 : 1)
        .mapToObj(
            row ->
                AuditEntryExtractor.ofRun(
                    journalOf(call), row, history.get(row - 1), call.start().caller().id()))
        .flatMap(List::stream)
        .toList();
  }

  /** A call that was handed over stays listed, as faulted, only if its run never started. */
  public static LoggedCallRows.Listing listing(LoggedCall call) {
    CallEnd end = call.end().orElseThrow();
    return new LoggedCallRows.Listing(
        call.start().at().truncatedTo(ChronoUnit.MICROS),
        end.at().truncatedTo(ChronoUnit.MICROS),
        end.continuedAsRun() ? RunStatus.FAULTED : LoggedCallHistory.statusAfter(end),
        AuditEntryExtractor.truncate(call.start().target()),
        isEndAudited(call));
  }

  /**
   * Stores the entries of the calls' ends. A lost call may have become a run before its late end.
   */
  static void storeAuditEntries(Connection connection, List<LoggedCall> ended) throws SQLException {
    List<LoggedCall> audited = ended.stream().filter(LoggedCallIndex::isEndAudited).toList();
    if (audited.isEmpty()) {
      return;
    }
    String sql =
        "select id from unnest(?) id where (select true from event_journal_live where persistence_id = id limit 1)";
    var ids = Sql.column(audited, LoggedCallIndex::journalOf);
    List<String> journals = Sql.query(connection, sql, row -> row.getString("id"), ids);
    AuditEntryWriter entries = new AuditEntryWriter();
    for (LoggedCall call : audited) {
      if (!journals.contains(journalOf(call))) {
        entries.addRunRow(
            journalOf(call), 2, LoggedCallHistory.of(call).getLast(), call.start().caller().id());
      }
    }
    entries.store(connection);
  }

  private static boolean isEndAudited(LoggedCall call) {
    CallEnd end = call.end().orElseThrow();
    return !end.continuedAsRun()
        && (!end.decisions().isEmpty()
            || LoggedCallHistory.statusAfter(end) != RunStatus.COMPLETED);
  }

  private static String journalOf(LoggedCall call) {
    return "run|" + call.start().run().text();
  }
}
