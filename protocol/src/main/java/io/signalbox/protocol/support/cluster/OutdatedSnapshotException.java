package io.signalbox.protocol.support.cluster;

/** A snapshot of an earlier release lacks facts, so the entity must recover from its journal. */
public final class OutdatedSnapshotException extends RuntimeException {
  public OutdatedSnapshotException() {
    super(
        "The snapshot is from an earlier release, so the journal is replayed. No action is needed.",
        null,
        false,
        false);
  }
}
