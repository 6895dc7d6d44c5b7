package io.signalbox.runtime.seal;

import com.typesafe.config.Config;
import io.signalbox.protocol.journal.Seals;
import io.signalbox.protocol.seal.Seal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;

/**
 * The table {@code content_key}, which holds the wrapped key of each encrypted run, session and
 * large value until it is erased. No key is cached here, so an erased key is gone on every node.
 */
public final class ContentKeys implements Extension {
  private static final ExtensionId<ContentKeys> ID =
      new ExtensionId<>() {
        @Override
        public ContentKeys createExtension(ExtendedActorSystem system) {
          return of(system.settings().config());
        }
      };

  private final Optional<MasterKeys> masters;

  private ContentKeys(Optional<MasterKeys> masters) {
    this.masters = masters;
  }

  public static ContentKeys of(ActorSystem system) {
    return ID.get(system);
  }

  /** Creates a store with the master keys that the configuration names. */
  public static ContentKeys of(Config config) {
    String file = config.hasPath(Seals.KEY_FILE) ? config.getString(Seals.KEY_FILE) : "";
    try {
      return new ContentKeys(
          file.isBlank() ? Optional.empty() : Optional.of(MasterKeys.read(Path.of(file))));
    } catch (IOException e) {
      throw new UncheckedIOException(Seals.KEY_FILE + " cannot be used: " + e.getMessage(), e);
    }
  }

  /** Returns a store that encrypts nothing. */
  public static ContentKeys none() {
    return new ContentKeys(Optional.empty());
  }

  /** Returns whether newly stored content is encrypted. */
  public boolean on() {
    return masters.isPresent();
  }

  /** Stores the key of data that is outside the journal. */
  public void keep(Connection connection, String id, Seal seal) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "insert into content_key (persistence_id, master, wrapped) values (?, ?, ?)")) {
      statement.setString(1, id);
      statement.setString(2, master());
      statement.setBytes(3, wrap(seal));
      statement.executeUpdate();
    }
  }

  /** Validates a master key file. */
  public static void check(Path file) throws IOException {
    try {
      MasterKeys.read(file);
    } catch (FileSystemException e) {
      throw new IOException("The master key " + file + " cannot be read.", e);
    }
  }

  /** Creates a master key for a gateway that uses the embedded database. */
  public static void make(Path file) throws IOException {
    MasterKeys.make(file);
  }

  /** Returns the id of the master key that wraps new keys. */
  public String master() {
    return masters().current();
  }

  public byte[] wrap(Seal seal) {
    return masters().wrap(seal);
  }

  /** Unwraps a stored key. The result is empty if the key was erased. */
  public Optional<Seal> unwrap(String master, Optional<byte[]> wrapped) {
    return wrapped.map(key -> masters().unwrap(master, key));
  }

  private MasterKeys masters() {
    return masters.orElseThrow(
        () ->
            new IllegalStateException(
                "The content is encrypted, but " + Seals.KEY_FILE + " is not set."));
  }

  /** Returns whether an entity was erased, or nothing if it started without a key. */
  public Optional<Boolean> erased(Connection connection, String persistenceId) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select wrapped is null from content_key where persistence_id = ?")) {
      statement.setString(1, persistenceId);
      try (ResultSet row = statement.executeQuery()) {
        return row.next() ? Optional.of(row.getBoolean(1)) : Optional.empty();
      }
    }
  }

  /**
   * Rewraps a limited number of keys from older master keys with the current one.
   *
   * @return the number of keys rewrapped
   */
  public int rewrap(Connection connection, int most) throws SQLException {
    if (masters.isEmpty()) {
      return 0;
    }
    int count = 0;
    try (PreparedStatement old =
            connection.prepareStatement(
                "select persistence_id, master, wrapped from content_key"
                    + " where master <> ? and wrapped is not null limit ? for update skip locked");
        PreparedStatement update =
            connection.prepareStatement(
                "update content_key set master = ?, wrapped = ? where persistence_id = ?")) {
      old.setString(1, master());
      old.setInt(2, most);
      try (ResultSet row = old.executeQuery()) {
        while (row.next()) {
          update.setString(1, master());
          update.setBytes(2, wrap(masters().unwrap(row.getString(2), row.getBytes(3))));
          update.setString(3, row.getString(1));
          update.addBatch();
          count++;
        }
      }
      if (count > 0) {
        update.executeBatch();
      }
    }
    return count;
  }

  /** Returns the key of one entity, or nothing if it was erased or never had one. */
  public Optional<Seal> of(Connection connection, String persistenceId) throws SQLException {
    return Optional.ofNullable(of(connection, List.of(persistenceId)).get(persistenceId));
  }

  /** Returns the keys of those entities that have one. */
  public Map<String, Seal> of(Connection connection, Collection<String> persistenceIds)
      throws SQLException {
    Map<String, Seal> found = new HashMap<>();
    if (persistenceIds.isEmpty()) {
      return found;
    }
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select persistence_id, master, wrapped from content_key"
                + " where persistence_id = any (?) and wrapped is not null")) {
      statement.setArray(1, connection.createArrayOf("text", persistenceIds.toArray()));
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          found.put(row.getString(1), masters().unwrap(row.getString(2), row.getBytes(3)));
        }
      }
    }
    return found;
  }
}
