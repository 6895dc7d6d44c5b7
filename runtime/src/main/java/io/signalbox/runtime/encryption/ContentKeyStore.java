package io.signalbox.runtime.encryption;

import com.typesafe.config.Config;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;

/**
 * The table {@code content_key}, which holds the wrapped key of each encrypted run, session and
 * large value until it is erased. No key is cached here, so an erased key is gone on every node.
 */
public final class ContentKeyStore implements Extension {
  /** The reason why a gateway without a master key refuses to store a secret. */
  public static final String NO_MASTER_KEY =
      "Secrets are stored only encrypted, and this gateway has no master key. Set "
          + EntityKeyExchange.KEY_FILE
          + " on every node (docs/administration/encryption-at-rest.md).";

  private static final ExtensionId<ContentKeyStore> ID = system -> of(system.settings().config());

  private final Optional<MasterKeys> masterKeys;

  private ContentKeyStore(Optional<MasterKeys> masterKeys) {
    this.masterKeys = masterKeys;
  }

  public static ContentKeyStore of(ActorSystem system) {
    return ID.get(system);
  }

  /** Creates a store with the master keys that the configuration names. */
  public static ContentKeyStore of(Config config) {
    boolean isSet = config.hasPath(EntityKeyExchange.KEY_FILE);
    String file = isSet ? config.getString(EntityKeyExchange.KEY_FILE) : "";
    try {
      return new ContentKeyStore(
          file.isBlank() ? Optional.empty() : Optional.of(MasterKeys.read(Path.of(file))));
    } catch (IOException e) {
      throw new UncheckedIOException(
          EntityKeyExchange.KEY_FILE + " cannot be used: " + e.getMessage(), e);
    }
  }

  /** Returns a store that encrypts nothing. */
  public static ContentKeyStore disabled() {
    return new ContentKeyStore(Optional.empty());
  }

  /** Returns whether newly stored content is encrypted. */
  public boolean isEnabled() {
    return masterKeys.isPresent();
  }

  /** Stores the key of data that is outside the journal. */
  public void store(Connection connection, String id, ContentCipher cipher) throws SQLException {
    String sql = "insert into content_key (persistence_id, master, wrapped) values (?, ?, ?)";
    Sql.update(connection, sql, id, currentMasterId(), wrap(cipher));
  }

  /** Encrypts a secret under a new key, which is stored with this id. */
  public byte[] encrypt(Connection connection, String id, SecretValue value) throws SQLException {
    ContentCipher cipher = ContentCipher.generate();
    store(connection, id, cipher);
    return cipher.encrypt(value.text().getBytes(StandardCharsets.UTF_8));
  }

  /** Decrypts the secret in a row with the columns ciphertext, master and wrapped. */
  public SecretValue decrypt(ResultSet row) throws SQLException {
    ContentCipher cipher =
        requireMasterKeys().unwrap(row.getString("master"), row.getBytes("wrapped"));
    return new SecretValue(
        new String(cipher.decrypt(row.getBytes("ciphertext")), StandardCharsets.UTF_8));
  }

  /** Validates a master key file. */
  public static void validateKeyFile(Path file) throws IOException {
    try {
      MasterKeys.read(file);
    } catch (FileSystemException e) {
      throw new IOException("The master key " + file + " cannot be read.", e);
    }
  }

  /** Creates a master key for a gateway that uses the embedded database. */
  public static void createKeyFile(Path file) throws IOException {
    MasterKeys.createIfAbsent(file);
  }

  /** Returns the id of the master key that wraps new keys. */
  public String currentMasterId() {
    return requireMasterKeys().currentId();
  }

  /** Returns the ids of all master keys in the key file. */
  Set<String> masterIds() {
    return masterKeys.map(MasterKeys::ids).orElse(Set.of());
  }

  public byte[] wrap(ContentCipher cipher) {
    return requireMasterKeys().wrap(cipher);
  }

  /** Unwraps a stored key. The result is empty if the key was erased. */
  public Optional<ContentCipher> unwrap(String masterId, Optional<byte[]> wrapped) {
    return wrapped.map(key -> requireMasterKeys().unwrap(masterId, key));
  }

  private MasterKeys requireMasterKeys() {
    return masterKeys.orElseThrow(
        () ->
            new IllegalStateException(
                "The content is encrypted, but " + EntityKeyExchange.KEY_FILE + " is not set."));
  }

  /** Returns whether an entity was erased, or nothing if it started without a key. */
  public Optional<Boolean> isErased(Connection connection, String persistenceId)
      throws SQLException {
    String sql = "select wrapped is null as erased from content_key where persistence_id = ?";
    return Sql.first(connection, sql, row -> row.getBoolean("erased"), persistenceId);
  }

  /**
   * Rewraps a limited number of keys from older master keys with the current one. A damaged key is
   * skipped.
   *
   * @return the number of keys rewrapped
   */
  public int rewrap(Connection connection, int max) throws SQLException {
    List<String> older = masterIds().stream().filter(it -> !it.equals(currentMasterId())).toList();
    if (older.isEmpty()) {
      return 0;
    }
    Sql.forceIndexScans(connection);
    List<List<Object>> updates = new ArrayList<>();
    String outdated =
        "select persistence_id, master, wrapped from content_key"
            + " where master = any (?) and wrapped is not null"
            + " for update skip locked";
    // A cursor locks only the rows that it fetches. A limit could be filled by damaged keys.
    try (ResultSet row = Sql.open(connection, max, outdated, older)) {
      while (updates.size() < max && row.next()) {
        String id = row.getString("persistence_id");
        UnreadableRows.read(
                "content_key",
                id,
                () -> requireMasterKeys().unwrap(row.getString("master"), row.getBytes("wrapped")))
            .ifPresent(key -> updates.add(List.of(currentMasterId(), wrap(key), id)));
      }
    }
    String update = "update content_key set master = ?, wrapped = ? where persistence_id = ?";
    Sql.batch(connection, update, updates);
    return updates.size();
  }

  /** Returns the key of one entity, or nothing if it was erased or never had one. */
  public Optional<ContentCipher> of(Connection connection, String persistenceId)
      throws SQLException {
    Map<String, ContentCipher> found = new HashMap<>();
    forEachKey(connection, List.of(persistenceId), (id, key) -> found.put(id, key.get()));
    return Optional.ofNullable(found.get(persistenceId));
  }

  /**
   * The keys of several entities. An entity that was erased or never had a key is in neither part.
   *
   * @param unreadable the entities whose key is damaged or needs a master key that this node lacks
   */
  public record KeyLookup(Map<String, ContentCipher> ciphers, Set<String> unreadable) {
    public KeyLookup {
      ciphers = Map.copyOf(ciphers);
      unreadable = Set.copyOf(unreadable);
    }
  }

  /**
   * Looks up the keys of these entities, and reports those that cannot be unwrapped. Unwrapping
   * needs no I/O, so every temporary failure is an {@link SQLException}.
   */
  public KeyLookup lookUp(Connection connection, Collection<String> persistenceIds)
      throws SQLException {
    Map<String, ContentCipher> found = new HashMap<>();
    Set<String> unreadable = new HashSet<>();
    forEachKey(
        connection,
        persistenceIds,
        (id, key) ->
            UnreadableRows.read("content_key", id, key::get)
                .ifPresentOrElse(it -> found.put(id, it), () -> unreadable.add(id)));
    return new KeyLookup(found, unreadable);
  }

  /** Passes the id of each entity that has a key, and a function that unwraps that key. */
  private void forEachKey(
      Connection connection,
      Collection<String> persistenceIds,
      BiConsumer<String, Supplier<ContentCipher>> action)
      throws SQLException {
    if (persistenceIds.isEmpty()) {
      return;
    }
    Sql.forEach(
        connection,
        "select persistence_id, master, wrapped from content_key"
            + " where persistence_id = any (?) and wrapped is not null",
        row -> {
          String master = row.getString("master");
          byte[] wrapped = row.getBytes("wrapped");
          action.accept(
              row.getString("persistence_id"), () -> requireMasterKeys().unwrap(master, wrapped));
        },
        persistenceIds);
  }
}
