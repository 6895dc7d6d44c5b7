package io.signalbox.runtime.audit;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.journal.JsonSnapshots;

/** Stores the snapshot of an audit log entity as JSON under a logical name. */
public final class GateSnapshots extends JsonSnapshots {

  public GateSnapshots() {
    super(7030, "gate-state", Json.MAPPER, GateState.class);
  }
}
