package io.signalbox.engine.run.interpreter;

import io.signalbox.engine.run.snapshot.RunSnapshot;
import io.signalbox.engine.run.snapshot.SnapshotJson;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Writes and reads snapshots in their stored form. */
final class StoredSnapshots {
  private StoredSnapshots() {}

  static byte[] write(RunSnapshot snapshot) {
    try {
      return SnapshotJson.MAPPER.writeValueAsBytes(snapshot);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static RunSnapshot read(byte[] stored) {
    try {
      return SnapshotJson.MAPPER.readValue(stored, RunSnapshot.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
