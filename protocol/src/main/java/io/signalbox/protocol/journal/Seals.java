package io.signalbox.protocol.journal;

import com.typesafe.config.Config;
import io.signalbox.protocol.seal.Seal;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;

/**
 * Passes keys between a node's entities, which encrypt and decrypt their own rows, and the
 * database, which stores each key from the entity's first row until erasure. Each key is taken only
 * once, so only the entity retains it.
 */
public final class Seals implements Extension {
  /** The setting that names the master key file. If it is empty, nothing is encrypted. */
  public static final String KEY_FILE = "signalbox.runtime.erasure.key-file";

  private static final ExtensionId<Seals> ID =
      new ExtensionId<>() {
        @Override
        public Seals createExtension(ExtendedActorSystem system) {
          Config config = system.settings().config();
          return new Seals(config.hasPath(KEY_FILE) && !config.getString(KEY_FILE).isBlank());
        }
      };

  private final boolean on;
  private final ConcurrentHashMap<String, Seal> born = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<String, Optional<Seal>> woken = new ConcurrentHashMap<>();

  private Seals(boolean on) {
    this.on = on;
  }

  public static Seals of(ActorSystem system) {
    return ID.get(system);
  }

  /** Returns whether new entities encrypt their content. */
  boolean on() {
    return on;
  }

  /**
   * Offers the key that encrypts the entity's first row. That row must not be stored without the
   * key.
   */
  void born(String persistenceId, Seal seal) {
    born.put(persistenceId, seal);
  }

  /** Takes the key that must be stored with the entity's first row. */
  public Optional<Seal> takeBorn(String persistenceId) {
    return Optional.ofNullable(born.remove(persistenceId));
  }

  /** Offers the key of a recovering entity. An empty value means that the entity was erased. */
  public void woken(String persistenceId, Optional<Seal> seal) {
    woken.put(persistenceId, seal);
  }

  /** Takes the key of a recovering entity. The result is empty if the entity was erased. */
  Optional<Seal> takeWoken(String persistenceId) {
    Optional<Seal> found = woken.remove(persistenceId);
    if (found == null) {
      throw new IllegalStateException("The content key of " + persistenceId + " was not loaded.");
    }
    return found;
  }
}
