package io.signalbox.runtime.view;

import io.signalbox.protocol.Stored;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.seal.Seal;
import java.io.UncheckedIOException;
import java.util.Optional;

/** One row of the journal as it lies there; the array is the row's own and not to be changed. */
@SuppressWarnings("ArrayRecordComponent")
record StoredRow(
    String xid,
    long ordering,
    String persistenceId,
    long sequenceNumber,
    String manifest,
    byte[] payload) {
  JournalTable.Place place() {
    return new JournalTable.Place(xid, ordering);
  }

  /** The part of the persistence id that is the entity's id. */
  String entityId() {
    return persistenceId.substring(persistenceId.indexOf('|') + 1);
  }

  /** With its content, where that is not erased. */
  <T extends Stored> T open(Optional<Seal> seal, Class<T> type) {
    try {
      return JournalRow.read(payload, type, seal).turn();
    } catch (UncheckedIOException | IllegalArgumentException e) {
      throw new ViewFault("row " + sequenceNumber + " of " + persistenceId + " is unreadable", e);
    }
  }

  /** Without what is closed in it. */
  <T extends Stored> JournalRow<T> as(Class<T> type) {
    try {
      return JournalRow.read(payload, type);
    } catch (UncheckedIOException e) {
      throw new ViewFault("row " + sequenceNumber + " of " + persistenceId + " is unreadable", e);
    }
  }
}
