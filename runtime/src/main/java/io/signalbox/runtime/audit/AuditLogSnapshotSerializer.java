package io.signalbox.runtime.audit;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.journal.JsonSnapshotSerializer;

/** Stores the snapshot of an audit log entity as JSON under a logical name. */
public final class AuditLogSnapshotSerializer extends JsonSnapshotSerializer {

  public AuditLogSnapshotSerializer() {
    super(7030, "gate-state", Json.MAPPER, AuditLogState.class);
  }
}
