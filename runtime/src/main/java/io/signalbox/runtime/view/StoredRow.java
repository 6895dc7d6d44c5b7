package io.signalbox.runtime.view;

import io.signalbox.protocol.Stored;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.seal.Seal;
import java.io.UncheckedIOException;
import java.util.Optional;

/** One journal row as it is stored. The array must not be modified. */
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

  /** Returns the entity id, which is part of the persistence id. */
  String entityId() {
    return persistenceId.substring(persistenceId.indexOf('|') + 1);
  }

  /** Parses the row with its content, unless that was erased. */
  <T extends Stored> T open(Optional<Seal> seal, Class<T> type) {
    try {
      return JournalRow.read(payload, type, seal).turn();
    } catch (UncheckedIOException | IllegalArgumentException e) {
      throw new ViewFault("row " + sequenceNumber + " of " + persistenceId + " is unreadable", e);
    }
  }

  /** Parses the row without its encrypted content. */
  <T extends Stored> JournalRow<T> as(Class<T> type) {
    try {
      return JournalRow.read(payload, type);
    } catch (UncheckedIOException e) {
      throw new ViewFault("row " + sequenceNumber + " of " + persistenceId + " is unreadable", e);
    }
  }
}
