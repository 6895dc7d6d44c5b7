package io.signalbox.runtime.encryption;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Stored;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.support.cluster.UnreadableEntityReporter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Reads journal rows with their content within one unit of database work. It loads each key once,
 * and only for encrypted rows. Erased content is read as a placeholder.
 */
public final class DecryptingRowReader {
  private final ContentKeyStore keys;
  private final Connection connection;
  private final Map<String, Optional<ContentCipher>> ciphers = new HashMap<>();

  public DecryptingRowReader(ContentKeyStore keys, Connection connection) {
    this.keys = keys;
    this.connection = connection;
  }

  public <T extends Stored> T readBatch(String persistenceId, byte[] payload, Class<T> type)
      throws SQLException {
    try {
      Optional<ContentCipher> cipher = Optional.empty();
      if (JournalRow.isEncrypted(payload)) {
        cipher = cipherFor(persistenceId);
      }
      return JournalRow.read(payload, type, cipher).batch();
    } catch (RuntimeException | StackOverflowError e) {
      throw unreadable(persistenceId, e);
    }
  }

  /** Reads a row without loading its key, so encrypted content is read as a placeholder. */
  public <T extends Stored> T readMetadata(String persistenceId, byte[] payload, Class<T> type) {
    try {
      return JournalRow.read(payload, type).batch();
    } catch (RuntimeException | StackOverflowError e) {
      throw unreadable(persistenceId, e);
    }
  }

  private static RefusalException unreadable(String persistenceId, Throwable cause) {
    LoggerFactory.getLogger(DecryptingRowReader.class)
        .debug("A row of {} cannot be read.", persistenceId, cause);
    return new RefusalException(
        UnreadableEntityReporter.refusal(persistenceId, "a row of its journal cannot be read"));
  }

  private Optional<ContentCipher> cipherFor(String persistenceId) throws SQLException {
    Optional<ContentCipher> cipher = ciphers.get(persistenceId);
    if (cipher == null) {
      cipher = keys.of(connection, persistenceId);
      ciphers.put(persistenceId, cipher);
    }
    return cipher;
  }
}
