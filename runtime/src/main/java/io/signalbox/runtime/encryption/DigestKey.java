package io.signalbox.runtime.encryption;

import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The gateway's key for the digests of actions and the pseudonyms of sessions. It never changes.
 */
public final class DigestKey {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int KEY_BYTES = 32;
  private static final String KEY_ID = "action|key";

  private DigestKey() {}

  /** Returns the key, which the first call creates. It locks the key until the transaction ends. */
  public static String read(Connection connection, ContentKeyStore keys) throws SQLException {
    Sql.execute(connection, "select pg_advisory_xact_lock(hashtextextended(?, 155))", KEY_ID);
    Optional<String> stored =
        Sql.first(
            connection,
            "select ciphertext, encrypted, master, wrapped from action_key"
                + " left join content_key on persistence_id = ?",
            row ->
                row.getBoolean("encrypted")
                    ? keys.decrypt(row).text()
                    : new String(row.getBytes("ciphertext"), StandardCharsets.UTF_8),
            KEY_ID);
    if (stored.isPresent()) {
      return stored.get();
    }
    byte[] random = new byte[KEY_BYTES];
    RANDOM.nextBytes(random);
    String key = HexFormat.of().formatHex(random);
    Sql.update(
        connection,
        "insert into action_key (ciphertext, encrypted) values (?, ?)",
        keys.isEnabled()
            ? keys.encrypt(connection, KEY_ID, new SecretValue(key))
            : key.getBytes(StandardCharsets.UTF_8),
        keys.isEnabled());
    return key;
  }
}
