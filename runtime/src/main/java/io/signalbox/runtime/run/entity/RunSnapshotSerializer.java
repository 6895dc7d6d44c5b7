package io.signalbox.runtime.run.entity;

import io.signalbox.engine.run.snapshot.RunSnapshot;
import io.signalbox.engine.run.snapshot.SnapshotJson;
import io.signalbox.protocol.journal.JsonSnapshotSerializer;

/** Serializes run snapshots as JSON under a logical name. */
public final class RunSnapshotSerializer extends JsonSnapshotSerializer {
  public RunSnapshotSerializer() {
    super(7002, "run-state/1", SnapshotJson.MAPPER, RunSnapshot.class);
  }
}
