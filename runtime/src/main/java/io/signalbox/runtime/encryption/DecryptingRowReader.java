package io.signalbox.runtime.encryption;

import io.signalbox.protocol.Stored;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.JournalRow;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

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
    Optional<ContentCipher> cipher = Optional.empty();
    if (JournalRow.isEncrypted(payload)) {
      cipher = cipherFor(persistenceId);
    }
    return JournalRow.read(payload, type, cipher).batch();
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
