package io.signalbox.runtime.encryption;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks at startup that a node has every master key that the stored content needs. A node without
 * one could not read that content, and would encrypt new content with a key that others lack.
 */
public final class MasterKeyCheck {
  public static final String LOST_KEYS = "signalbox.runtime.erasure.lost-keys";

  /** Steps through the index from one master key to the next, however many rows each one has. */
  private static final String FIND_NEEDED =
      """
      with recursive used (master) as (
        select min(master) from content_key where wrapped is not null
        union all
        select (select min(k.master) from content_key k where k.wrapped is not null and k.master > used.master)
        from used where used.master is not null)
      select master from used where master is not null and master <> all (?)
      """;

  private MasterKeyCheck() {}

  /** Throws an {@link IOException} that names a missing key and the remedy. */
  public static void run(Connection connection, Config config) throws IOException, SQLException {
    Set<String> available = ContentKeyStore.of(config).masterIds();
    Optional<String> missing =
        findNeeded(connection, config).stream().filter(it -> !available.contains(it)).findFirst();
    if (missing.isPresent()) {
      throw new IOException(describe(missing.get(), available, config));
    }
  }

  /** Returns the ids of the master keys that the stored content needs, except the lost ones. */
  public static List<String> findNeeded(Connection connection, Config config) throws SQLException {
    return Sql.query(
        connection, FIND_NEEDED, row -> row.getString("master"), config.getStringList(LOST_KEYS));
  }

  /** Returns the ids of the keys in a key file, the current one first. */
  public static Set<String> readIds(Path file) throws IOException {
    return MasterKeys.read(file).ids();
  }

  private static String describe(String missing, Set<String> available, Config config) {
    String found =
        available.isEmpty()
            ? EntityKeyExchange.KEY_FILE + " names no key file"
            : "%s has only %s"
                .formatted(
                    config.getString(EntityKeyExchange.KEY_FILE), String.join(", ", available));
    return ("The database has content that is encrypted under master key %s, but %s. Add that key"
            + " to the key file. If the key is lost for good, list its id in %s.")
        .formatted(missing, found, LOST_KEYS);
  }
}
