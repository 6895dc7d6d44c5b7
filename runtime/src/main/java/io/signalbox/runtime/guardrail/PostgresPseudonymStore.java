package io.signalbox.runtime.guardrail;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.guardrail.PseudonymStore;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Stores pseudonyms and their values in a dedicated table. Pseudonyms are random, so a journal
 * alone reveals nothing about the values. If the run has an encryption key, the values are
 * encrypted with it and become unreadable when it is erased.
 */
public final class PostgresPseudonymStore implements PseudonymStore {
  private static final String ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz";
  private static final int RANDOM_LENGTH = 10; // 50 bits, enough to be unique within a run.
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Database database;
  private final ContentKeyStore keys;

  public PostgresPseudonymStore(Database database, ContentKeyStore keys) {
    this.database = database;
    this.keys = keys;
  }

  @Override
  public CompletionStage<Map<SensitiveValue, String>> assign(
      RunId run, Collection<SensitiveValue> values) {
    return values.isEmpty()
        ? CompletableFuture.completedStage(Map.of())
        : database.call(connection -> store(connection, run, new LinkedHashSet<>(values)));
  }

  private Map<SensitiveValue, String> store(
      Connection connection, RunId run, Set<SensitiveValue> values) throws SQLException {
    Map<SensitiveValue, String> assigned = new HashMap<>();
    Optional<ContentCipher> cipher = keys.of(connection, "run|" + run.text());
    // The update changes nothing, but makes the statement return an existing row.
    try (PreparedStatement insert =
        connection.prepareStatement(
            "insert into pseudonym (tenant, run, pseudonym, kind, digest, value, closed)"
                + " values (?, ?, ?, ?, ?, ?, ?)"
                + " on conflict (tenant, run, kind, digest) do update set kind = excluded.kind"
                + " returning pseudonym")) {
      for (SensitiveValue value : values) {
        insert.setString(1, run.tenant());
        insert.setString(2, run.id());
        insert.setString(3, newPseudonym(value.kind()));
        insert.setString(4, value.kind());
        insert.setBytes(
            5, cipher.map(key -> key.hmac(value.value())).orElse(digest(value.value())));
        insert.setString(6, cipher.isPresent() ? "" : value.value());
        insert.setBytes(7, cipher.map(key -> encrypt(key, value)).orElse(null));
        try (ResultSet row = insert.executeQuery()) {
          row.next();
          assigned.put(value, row.getString(1));
        }
      }
    }
    return assigned;
  }

  @Override
  public CompletionStage<Map<String, SensitiveValue>> resolve(RunId run, Set<String> pseudonyms) {
    return pseudonyms.isEmpty()
        ? CompletableFuture.completedStage(Map.of())
        : database.call(connection -> find(connection, run, pseudonyms));
  }

  private Map<String, SensitiveValue> find(Connection connection, RunId run, Set<String> pseudonyms)
      throws SQLException {
    try (PreparedStatement select =
        connection.prepareStatement(
            "select pseudonym, kind, value, closed from pseudonym"
                + " where tenant = ? and run = ? and pseudonym = any (?)")) {
      select.setString(1, run.tenant());
      select.setString(2, run.id());
      select.setArray(3, connection.createArrayOf("text", pseudonyms.toArray()));
      Map<String, SensitiveValue> found = new HashMap<>();
      Optional<ContentCipher> cipher = keys.of(connection, "run|" + run.text());
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          byte[] encrypted = rows.getBytes(4);
          if (encrypted == null) {
            found.put(rows.getString(1), new SensitiveValue(rows.getString(2), rows.getString(3)));
          } else if (cipher.isPresent()) { // Without a key, the run is being erased.
            String value = new String(cipher.get().decrypt(encrypted), StandardCharsets.UTF_8);
            found.put(rows.getString(1), new SensitiveValue(rows.getString(2), value));
          }
        }
      }
      return found;
    }
  }

  private static String newPseudonym(String kind) {
    StringBuilder text = new StringBuilder("[").append(kind.toUpperCase(Locale.ROOT)).append('_');
    for (int i = 0; i < RANDOM_LENGTH; i++) {
      text.append(ALPHABET.charAt(RANDOM.nextInt(ALPHABET.length())));
    }
    return text.append(']').toString();
  }

  private static byte[] encrypt(ContentCipher key, SensitiveValue value) {
    return key.encrypt(value.value().getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] digest(String value) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(value.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // Every JDK provides SHA-256.
    }
  }
}
