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
 * The table {@code content_key}: of each run, session and large value that is closed the key,
 * wrapped, until it is erased. None is kept in memory here, so that an erased one is gone on every
 * node.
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

  /** With the master keys that the configuration names. */
  public static ContentKeys of(Config config) {
    String file = config.hasPath(Seals.KEY_FILE) ? config.getString(Seals.KEY_FILE) : "";
    try {
      return new ContentKeys(
          file.isBlank() ? Optional.empty() : Optional.of(MasterKeys.read(Path.of(file))));
    } catch (IOException e) {
      throw new UncheckedIOException(Seals.KEY_FILE + " cannot be used: " + e.getMessage(), e);
    }
  }

  /** Closes nothing. */
  public static ContentKeys none() {
    return new ContentKeys(Optional.empty());
  }

  /** Whether what is stored from now on is closed. */
  public boolean on() {
    return masters.isPresent();
  }

  /** Keeps the key of something that lies outside of the journal. */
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

  /** Says what is wrong with a file of master keys, if anything is. */
  public static void check(Path file) throws IOException {
    try {
      MasterKeys.read(file);
    } catch (FileSystemException e) {
      throw new IOException("the master key " + file + " cannot be read", e);
    }
  }

  /** Makes a master key for a gateway that keeps its database itself. */
  public static void make(Path file) throws IOException {
    MasterKeys.make(file);
  }

  /** Names the master key that wraps now. */
  public String master() {
    return masters().current();
  }

  public byte[] wrap(Seal seal) {
    return masters().wrap(seal);
  }

  /** What a row of the table holds; empty where it was erased. */
  public Optional<Seal> unwrap(String master, Optional<byte[]> wrapped) {
    return wrapped.map(key -> masters().unwrap(master, key));
  }

  private MasterKeys masters() {
    return masters.orElseThrow(
        () ->
            new IllegalStateException("content is closed, and " + Seals.KEY_FILE + " is not set"));
  }

  /** Whether an entity was erased; absent where it began without a key. */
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
   * Wraps keys with the current master key that another wrapped before, at most so many.
   *
   * @return how many there were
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

  /** The key of one entity; empty where it has none any more, or never had. */
  public Optional<Seal> of(Connection connection, String persistenceId) throws SQLException {
    return Optional.ofNullable(of(connection, List.of(persistenceId)).get(persistenceId));
  }

  /** The keys of those of these entities that have one. */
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
