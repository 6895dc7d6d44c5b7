package io.signalbox.runtime.audit;

import io.signalbox.protocol.audit.AuditLogEvent;
import io.signalbox.protocol.audit.AuditLogEventBatch;
import io.signalbox.protocol.journal.JournalRow;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The state of an audit log entity.
 *
 * @param digest the digest of the last row; empty before the first
 * @param last the ids of the entries in the last row, so that a write with an unknown outcome is
 *     not repeated
 */
public record AuditLogState(String digest, Set<String> last) {
  static final AuditLogState EMPTY = new AuditLogState("", Set.of());

  public AuditLogState {
    last = Set.copyOf(last);
  }

  private static String id(AuditLogEvent event) {
    return switch (event) {
      case AuditLogEvent.Noted noted -> noted.id();
    };
  }

  AuditLogState apply(JournalRow<AuditLogEventBatch> row) {
    var ids = row.batch().facts().stream().map(AuditLogState::id);
    return new AuditLogState(row.digest(), ids.collect(Collectors.toUnmodifiableSet()));
  }
}
