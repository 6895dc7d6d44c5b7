package io.signalbox.protocol.audit;

import io.signalbox.protocol.Stored;
import java.time.Instant;
import java.util.List;

/**
 * One journal row of an audit log entity, with the entries that arrived while the previous row was
 * being written.
 *
 * @param previous the hexadecimal SHA-256 of the previous row's stored bytes; empty for the first
 *     row
 */
public record AuditLogEventBatch(Instant at, String previous, List<AuditLogEvent> facts)
    implements Stored {
  public AuditLogEventBatch {
    facts = List.copyOf(facts);
  }
}
