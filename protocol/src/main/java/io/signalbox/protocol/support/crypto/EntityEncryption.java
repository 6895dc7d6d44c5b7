package io.signalbox.protocol.support.crypto;

import static com.google.common.base.Preconditions.checkState;

import io.signalbox.protocol.Stored;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.EncryptedSnapshot;
import io.signalbox.protocol.journal.JournalRow;
import java.io.NotSerializableException;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Encrypts the rows and snapshots of one entity and decrypts them during recovery. An entity that
 * started without a key stays unencrypted. An erased entity reads placeholders instead of content.
 */
public final class EntityEncryption {
  private final EntityKeyExchange keyExchange;
  private final String persistenceId;
  private Optional<ContentCipher> cipher = Optional.empty();
  private boolean keyLoaded;

  public EntityEncryption(ActorSystem system, String persistenceId) {
    this.keyExchange = EntityKeyExchange.of(system);
    this.persistenceId = persistenceId;
  }

  /**
   * Creates the journal row for an event batch.
   *
   * @param first whether this is the entity's first batch, which determines whether it has a key
   */
  public <T extends Stored> JournalRow<T> encrypt(T batch, boolean first) {
    if (first && keyExchange.isEnabled()) {
      ContentCipher entityCipher = cipher.orElseGet(ContentCipher::generate);
      // The key is offered again if the first write failed.
      keyExchange.offerNewKey(persistenceId, entityCipher);
      cipher = Optional.of(entityCipher);
      keyLoaded = true;
    }
    if (!keyLoaded) {
      // A deleted session may have no encrypted row left that would have loaded its key.
      cipher = keyExchange.takeRecoveredKeyIfAny(persistenceId);
      keyLoaded = cipher.isPresent();
    }
    return cipher.isPresent() ? JournalRow.compressed(batch, cipher.get()) : JournalRow.of(batch);
  }

  /** Returns the row with its content, whether it was read from the journal or just written. */
  public <T extends Stored> JournalRow<T> decrypt(JournalRow<T> row, Class<T> type) {
    return row.encrypted()
        ? recoveredCipher().map(key -> row.decrypted(type, key)).orElse(row)
        : row;
  }

  /** Encrypts a snapshot for storage if the entity has a key. */
  public Object encrypt(Object snapshot, SerializerWithStringManifest serializer) {
    return cipher.isEmpty() ? snapshot : EncryptedSnapshot.of(snapshot, serializer, cipher.get());
  }

  /** Decrypts a snapshot if it is encrypted. */
  public Object decrypt(Object snapshot, SerializerWithStringManifest serializer) {
    if (!(snapshot instanceof EncryptedSnapshot encrypted)) {
      return snapshot;
    }
    Optional<ContentCipher> recovered = recoveredCipher();
    checkState(recovered.isPresent(), "The snapshot of %s is erased.", persistenceId);
    try {
      return encrypted.decrypt(serializer, recovered.get());
    } catch (NotSerializableException e) {
      throw new IllegalStateException("Could not read the snapshot of " + persistenceId + ".", e);
    }
  }

  private Optional<ContentCipher> recoveredCipher() {
    if (!keyLoaded) {
      cipher = keyExchange.takeRecoveredKey(persistenceId);
      keyLoaded = true;
    }
    return cipher;
  }
}
