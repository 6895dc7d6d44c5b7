package io.signalbox.runtime.view;

import io.signalbox.protocol.Stored;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.JournalRow;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * One journal row as it is stored. The array must not be modified.
 *
 * @param transactionId the position of the transaction that wrote the row (column {@code xid})
 */
@SuppressWarnings("ArrayRecordComponent")
record StoredJournalRow(
    String transactionId,
    long ordering,
    String persistenceId,
    long sequenceNumber,
    String manifest,
    byte[] payload) {
  ViewOffsetTable.Position position() {
    return new ViewOffsetTable.Position(transactionId, ordering);
  }

  /** Returns the entity id, which is part of the persistence id. */
  String entityId() {
    return persistenceId.substring(persistenceId.indexOf('|') + 1);
  }

  /** Parses the row with its content, unless that was erased. */
  <T extends Stored> T decrypt(Optional<ContentCipher> cipher, Class<T> type) {
    try {
      return JournalRow.read(payload, type, cipher).batch();
    } catch (UncheckedIOException | IllegalArgumentException e) {
      throw new ViewConsistencyException(
          "row " + sequenceNumber + " of " + persistenceId + " is unreadable", e);
    }
  }

  /** Parses the row without its encrypted content. */
  <T extends Stored> T parse(Class<T> type) {
    return decrypt(Optional.empty(), type);
  }
}
