package io.signalbox.runtime.seal;

import io.signalbox.protocol.Stored;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.seal.Seal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Reads journal rows with their content within one unit of database work. It loads each key once,
 * and only for encrypted rows. Erased content is read as a placeholder.
 */
public final class OpenRows {
  private final ContentKeys keys;
  private final Connection connection;
  private final Map<String, Optional<Seal>> known = new HashMap<>();

  public OpenRows(ContentKeys keys, Connection connection) {
    this.keys = keys;
    this.connection = connection;
  }

  public <T extends Stored> T turn(String persistenceId, byte[] payload, Class<T> type)
      throws SQLException {
    Optional<Seal> seal = Optional.empty();
    if (JournalRow.isClosed(payload)) {
      seal = seal(persistenceId);
    }
    return JournalRow.read(payload, type, seal).turn();
  }

  private Optional<Seal> seal(String persistenceId) throws SQLException {
    Optional<Seal> seal = known.get(persistenceId);
    if (seal == null) {
      seal = keys.of(connection, persistenceId);
      known.put(persistenceId, seal);
    }
    return seal;
  }
}
