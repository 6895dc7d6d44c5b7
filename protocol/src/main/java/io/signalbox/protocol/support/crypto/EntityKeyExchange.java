package io.signalbox.protocol.support.crypto;

import static com.google.common.base.Preconditions.checkState;

import com.typesafe.config.Config;
import io.signalbox.protocol.encryption.ContentCipher;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;

/**
 * Passes keys between a node's entities, which encrypt and decrypt their own rows, and the
 * database, which stores each key from the entity's first row until erasure. Each key is taken only
 * once, so only the entity retains it.
 */
public final class EntityKeyExchange implements Extension {
  /** The setting that names the master key file. If it is empty, nothing is encrypted. */
  public static final String KEY_FILE = "signalbox.runtime.erasure.key-file";

  private static final ExtensionId<EntityKeyExchange> ID =
      system -> {
        Config config = system.settings().config();
        return new EntityKeyExchange(
            config.hasPath(KEY_FILE) && !config.getString(KEY_FILE).isBlank());
      };

  private final boolean enabled;
  private final ConcurrentHashMap<String, ContentCipher> newKeys = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<String, Optional<ContentCipher>> recoveredKeys =
      new ConcurrentHashMap<>();

  private EntityKeyExchange(boolean enabled) {
    this.enabled = enabled;
  }

  public static EntityKeyExchange of(ActorSystem system) {
    return ID.get(system);
  }

  /** Returns whether new entities encrypt their content. */
  boolean isEnabled() {
    return enabled;
  }

  /**
   * Offers the key that encrypts the entity's first row. That row must not be stored without the
   * key.
   */
  void offerNewKey(String persistenceId, ContentCipher cipher) {
    newKeys.put(persistenceId, cipher);
  }

  /** Takes the key that must be stored with the entity's first row. */
  public Optional<ContentCipher> takeNewKey(String persistenceId) {
    return Optional.ofNullable(newKeys.remove(persistenceId));
  }

  /** Offers the key of a recovering entity. An empty value means that the entity was erased. */
  public void offerRecoveredKey(String persistenceId, Optional<ContentCipher> cipher) {
    recoveredKeys.put(persistenceId, cipher);
  }

  /** Takes the key of a recovering entity. The result is empty if the entity was erased. */
  Optional<ContentCipher> takeRecoveredKey(String persistenceId) {
    Optional<ContentCipher> found = recoveredKeys.remove(persistenceId);
    checkState(
        found != null,
        "The content key of %s is missing, or no configured master key can unwrap it.",
        persistenceId);
    return found;
  }

  /** Takes the key of a recovered entity, if it has one. */
  Optional<ContentCipher> takeRecoveredKeyIfAny(String persistenceId) {
    return Optional.ofNullable(recoveredKeys.remove(persistenceId)).flatMap(it -> it);
  }
}
