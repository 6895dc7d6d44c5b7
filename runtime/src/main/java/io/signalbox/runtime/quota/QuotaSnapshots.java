package io.signalbox.runtime.quota;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.journal.JsonSnapshots;

/** Serializes quota snapshots as JSON under a logical name. */
public final class QuotaSnapshots extends JsonSnapshots {

  public QuotaSnapshots() {
    super(7031, "quota-state/1", Json.MAPPER, QuotaEntity.Kept.class);
  }
}
