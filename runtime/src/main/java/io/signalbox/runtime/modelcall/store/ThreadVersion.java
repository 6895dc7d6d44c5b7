package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A thread as a writer last saw it. A write is accepted only while the generation is current.
 *
 * @param generation a random number that changes whenever content is removed or the key changes
 * @param cipher absent if encryption at rest is off
 */
record ThreadVersion(UUID id, long generation, Optional<ContentCipher> cipher) {
  /** Returns the id of a thread's key in the table {@code content_key}. */
  static String keyId(UUID thread) {
    return "thread|" + thread;
  }

  static ThreadVersion create(UUID id, ContentKeyStore keys) {
    Optional<ContentCipher> cipher =
        keys.isEnabled() ? Optional.of(ContentCipher.generate()) : Optional.empty();
    return new ThreadVersion(id, ThreadLocalRandom.current().nextLong(), cipher);
  }

  /**
   * Loads a thread after any removal from it has ended. A thread that began before encryption was
   * turned on gets its key here.
   */
  static Optional<ThreadVersion> load(Connection connection, ContentKeyStore keys, UUID id)
      throws SQLException {
    Optional<ThreadVersion> found = lock(connection, keys, id, "share");
    if (found.isEmpty() || found.get().cipher().isPresent() || !keys.isEnabled()) {
      return found;
    }
    // Two writers that both hold the shared lock could never get the exclusive one.
    connection.commit();
    found = lock(connection, keys, id, "update");
    if (found.isEmpty() || found.get().cipher().isPresent()) {
      return found;
    }
    ThreadVersion keyed = create(id, keys);
    keys.store(connection, keyId(id), keyed.cipher().orElseThrow());
    Sql.update(
        connection, "update model_thread set generation = ? where id = ?", keyed.generation(), id);
    return Optional.of(keyed);
  }

  /** Locks a thread's row in the mode {@code share} or {@code update}, and loads its key. */
  static Optional<ThreadVersion> lock(
      Connection connection, ContentKeyStore keys, UUID id, String mode) throws SQLException {
    String sql = "select generation from model_thread where id = ? for " + mode;
    List<Long> generation = Sql.query(connection, sql, row -> row.getLong("generation"), id);
    return generation.isEmpty()
        ? Optional.empty()
        : Optional.of(new ThreadVersion(id, generation.getFirst(), keys.of(connection, keyId(id))));
  }
}
