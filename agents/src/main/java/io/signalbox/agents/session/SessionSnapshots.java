package io.signalbox.agents.session;

import io.signalbox.protocol.blob.KeptJson;
import io.signalbox.protocol.journal.JsonSnapshots;

/** Serializes a session's snapshot as JSON under a logical name. */
public final class SessionSnapshots extends JsonSnapshots {

  public SessionSnapshots() {
    super(7020, "session-state", KeptJson.MAPPER, SessionState.class);
  }
}
