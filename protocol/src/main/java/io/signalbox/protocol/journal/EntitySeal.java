package io.signalbox.protocol.journal;

import io.signalbox.protocol.Stored;
import io.signalbox.protocol.seal.Seal;
import java.io.NotSerializableException;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Encrypts the rows and snapshots of one entity and decrypts them during recovery. An entity that
 * started without a key stays unencrypted. An erased entity reads placeholders instead of content.
 */
public final class EntitySeal {
  private final Seals seals;
  private final String persistenceId;
  private Optional<Seal> seal = Optional.empty();
  private boolean known;

  public EntitySeal(ActorSystem system, String persistenceId) {
    this.seals = Seals.of(system);
    this.persistenceId = persistenceId;
  }

  /**
   * Creates the journal row for an event batch.
   *
   * @param first whether this is the entity's first batch, which determines whether it has a key
   */
  public <T extends Stored> JournalRow<T> close(T turn, boolean first) {
    if (first && seals.on()) {
      Seal own = seal.orElseGet(Seal::fresh);
      seals.born(persistenceId, own); // The key is offered again if the first write failed.
      seal = Optional.of(own);
      known = true;
    }
    return JournalRow.of(turn, seal);
  }

  /** Returns the row with its content, whether it was read from the journal or just written. */
  public <T extends Stored> JournalRow<T> open(JournalRow<T> row, Class<T> type) {
    return row.closed() ? woken().map(key -> row.opened(type, key)).orElse(row) : row;
  }

  /** Encrypts a snapshot for storage if the entity has a key. */
  public Object close(Object snapshot, SerializerWithStringManifest as) {
    return seal.<Object>map(
            key -> new ClosedSnapshot(as.manifest(snapshot), key.close(as.toBinary(snapshot))))
        .orElse(snapshot);
  }

  /** Decrypts a snapshot if it is encrypted. */
  public Object open(Object snapshot, SerializerWithStringManifest as) {
    if (!(snapshot instanceof ClosedSnapshot closed)) {
      return snapshot;
    }
    Seal key =
        woken()
            .orElseThrow(
                () ->
                    new IllegalStateException("The snapshot of " + persistenceId + " is erased."));
    try {
      return as.fromBinary(key.open(closed.box()), closed.manifest());
    } catch (NotSerializableException e) {
      throw new IllegalStateException("Could not read the snapshot of " + persistenceId + ".", e);
    }
  }

  private Optional<Seal> woken() {
    if (!known) {
      seal = seals.takeWoken(persistenceId);
      known = true;
    }
    return seal;
  }
}
