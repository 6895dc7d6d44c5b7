package io.signalbox.runtime.audit;

import com.google.common.collect.Comparators;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.audit.entry.AuditEntry;
import io.signalbox.runtime.calllog.CallExpiryJournal;
import io.signalbox.runtime.calllog.LoggedCallIndex;
import io.signalbox.runtime.calllog.LoggedCallReader;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.thread.LoggedCallRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Derives the entries that the audit search must show for the rows of a tenant's call log. */
final class LoggedCallEntries {

  private final Connection connection;
  private final String expiryJournal;

  /** By status, the end of the latest call that retention has deleted. */
  private final Map<String, Instant> expiredUpTo = new HashMap<>();

  LoggedCallEntries(Connection connection, String tenant) {
    this.connection = connection;
    this.expiryJournal = CallExpiryJournal.persistenceId(tenant);
  }

  /** A damaged row has no entries. The chain verification reports it. */
  List<AuditEntry> of(ChainVerifier.Row row) throws SQLException {
    if (row.id().equals(expiryJournal)) {
      UnreadableRows.read("event_journal", row.id(), () -> CallExpiryJournal.read(row.payload()))
          .ifPresent(it -> expiredUpTo.merge(it.status(), it.endedAt(), Comparators::max));
      return List.of();
    }
    List<LoggedCall> calls =
        UnreadableRows.read(
                "event_journal", row.id(), () -> LoggedCallReader.readMetadata(row.payload()))
            .orElse(List.of());
    List<LoggedCall> removable = new ArrayList<>();
    for (LoggedCall call : calls) {
      if (hasExpired(call) || (call.wasLost() && mayBeReplaced(call.start()))) {
        removable.add(call);
      }
    }
    Set<String> kept =
        LoggedCallReader.findSecrets(connection, row.id(), row.seq(), removable).keySet();
    return calls.stream()
        .filter(it -> !removable.contains(it) || kept.contains(it.start().run().id()))
        .flatMap(it -> LoggedCallIndex.auditEntries(it).stream())
        .toList();
  }

  private boolean hasExpired(LoggedCall call) {
    LoggedCallRows.Listing listed = LoggedCallIndex.listing(call);
    return !listed.endedAt().isAfter(expiredUpTo.getOrDefault(listed.status().text(), Instant.MIN));
  }

  /** A late entry replaces that of a lost call. It is verified itself, unless it has expired. */
  private boolean mayBeReplaced(CallStart lost) throws SQLException {
    return expiredUpTo.values().stream().anyMatch(lost.at()::isBefore)
        || Sql.exists(
            connection,
            "select from logged_call where tenant = ? and id = ?",
            lost.run().tenant(),
            lost.run().id());
  }
}
