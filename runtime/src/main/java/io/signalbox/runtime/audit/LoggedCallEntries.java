package io.signalbox.runtime.audit;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.calllog.CallEnd;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.runtime.audit.entry.AuditEntry;
import io.signalbox.runtime.calllog.LoggedCallIndex;
import io.signalbox.runtime.calllog.LoggedCallReader;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Derives the entries that the audit search must show for the rows of a tenant's call log. */
final class LoggedCallEntries {

  private final Connection connection;
  private final Map<String, Instant> expiredUpTo = new HashMap<>();

  LoggedCallEntries(Connection connection, String tenant) throws SQLException {
    this.connection = connection;
    Sql.forEach(
        connection,
        "select 'calls|' || tenant || '|' || id as chain, expired_before from call_chain where tenant = ? and expired_before is not null",
        row -> expiredUpTo.put(row.getString("chain"), Sql.instant(row, "expired_before")),
        tenant);
  }

  List<AuditEntry> of(ChainVerifier.Row row) throws SQLException {
    // The chain verification reports a damaged row.
    List<LoggedCall> calls =
        UnreadableRows.read(
                "event_journal", row.id(), () -> LoggedCallReader.readMetadata(row.payload()))
            .orElse(List.of());
    List<LoggedCall> removable = calls.stream().filter(it -> mayBeRemoved(row.id(), it)).toList();
    Set<String> kept =
        LoggedCallReader.findSecrets(connection, row.id(), row.seq(), removable).keySet();
    return calls.stream()
        .filter(it -> !mayBeRemoved(row.id(), it) || kept.contains(it.start().run().id()))
        .flatMap(it -> LoggedCallIndex.auditEntries(it).stream())
        .toList();
  }

  /** Retention removes a call before its chain, and a late end replaces that of a lost call. */
  private boolean mayBeRemoved(String chain, LoggedCall call) {
    CallEnd end = call.end().orElseThrow();
    return !end.at()
            .truncatedTo(ChronoUnit.MICROS)
            .isAfter(expiredUpTo.getOrDefault(chain, Instant.MIN))
        || (end.outcome() instanceof Outcome.Failed it && it.errorCode() == ErrorCode.NODE_LOST);
  }
}
