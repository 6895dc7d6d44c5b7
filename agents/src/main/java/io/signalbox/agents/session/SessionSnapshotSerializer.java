package io.signalbox.agents.session;

import io.signalbox.protocol.blob.StorageJson;
import io.signalbox.protocol.journal.JsonSnapshotSerializer;

/** Serializes a session's snapshot as JSON under a logical name. */
public final class SessionSnapshotSerializer extends JsonSnapshotSerializer {

  public SessionSnapshotSerializer() {
    super(7020, "session-state", StorageJson.MAPPER, SessionState.class);
  }
}
