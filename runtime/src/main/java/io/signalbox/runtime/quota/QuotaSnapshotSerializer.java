package io.signalbox.runtime.quota;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.journal.JsonSnapshotSerializer;

/** Serializes quota snapshots as JSON under a logical name. */
public final class QuotaSnapshotSerializer extends JsonSnapshotSerializer {

  public QuotaSnapshotSerializer() {
    super(7031, "quota-state/1", Json.MAPPER, QuotaEntity.Kept.class);
  }
}
