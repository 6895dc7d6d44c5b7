package io.signalbox.runtime.guard;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.guard.Pseudonyms;
import io.signalbox.protocol.seal.Seal;
import io.signalbox.runtime.seal.ContentKeys;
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
public final class PseudonymTable implements Pseudonyms {
  private static final String ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz";
  private static final int LETTERS = 10; // 50 bits, enough to be unique within a run.
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Database database;
  private final ContentKeys keys;

  public PseudonymTable(Database database, ContentKeys keys) {
    this.database = database;
    this.keys = keys;
  }

  @Override
  public CompletionStage<Map<Hidden, String>> of(RunId run, Collection<Hidden> values) {
    return values.isEmpty()
        ? CompletableFuture.completedStage(Map.of())
        : database.call(c -> keep(c, run, new LinkedHashSet<>(values)));
  }

  private Map<Hidden, String> keep(Connection c, RunId run, Set<Hidden> values)
      throws SQLException {
    Map<Hidden, String> kept = new HashMap<>();
    Optional<Seal> seal = keys.of(c, "run|" + run.text());
    // The update changes nothing, but makes the statement return an existing row.
    try (PreparedStatement insert =
        c.prepareStatement(
            "insert into pseudonym (tenant, run, pseudonym, kind, digest, value, closed)"
                + " values (?, ?, ?, ?, ?, ?, ?)"
                + " on conflict (tenant, run, kind, digest) do update set kind = excluded.kind"
                + " returning pseudonym")) {
      for (Hidden value : values) {
        insert.setString(1, run.tenant());
        insert.setString(2, run.id());
        insert.setString(3, fresh(value.kind()));
        insert.setString(4, value.kind());
        insert.setBytes(5, seal.map(key -> key.mark(value.value())).orElse(digest(value.value())));
        insert.setString(6, seal.isPresent() ? "" : value.value());
        insert.setBytes(7, seal.map(key -> close(key, value)).orElse(null));
        try (ResultSet row = insert.executeQuery()) {
          row.next();
          kept.put(value, row.getString(1));
        }
      }
    }
    return kept;
  }

  @Override
  public CompletionStage<Map<String, Hidden>> behind(RunId run, Set<String> pseudonyms) {
    return pseudonyms.isEmpty()
        ? CompletableFuture.completedStage(Map.of())
        : database.call(c -> find(c, run, pseudonyms));
  }

  private Map<String, Hidden> find(Connection c, RunId run, Set<String> pseudonyms)
      throws SQLException {
    try (PreparedStatement select =
        c.prepareStatement(
            "select pseudonym, kind, value, closed from pseudonym"
                + " where tenant = ? and run = ? and pseudonym = any (?)")) {
      select.setString(1, run.tenant());
      select.setString(2, run.id());
      select.setArray(3, c.createArrayOf("text", pseudonyms.toArray()));
      Map<String, Hidden> found = new HashMap<>();
      Optional<Seal> seal = keys.of(c, "run|" + run.text());
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          byte[] closed = rows.getBytes(4);
          if (closed == null) {
            found.put(rows.getString(1), new Hidden(rows.getString(2), rows.getString(3)));
          } else if (seal.isPresent()) { // Without a key, the run is being erased.
            String value = new String(seal.get().open(closed), StandardCharsets.UTF_8);
            found.put(rows.getString(1), new Hidden(rows.getString(2), value));
          }
        }
      }
      return found;
    }
  }

  private static String fresh(String kind) {
    StringBuilder text = new StringBuilder("[").append(kind.toUpperCase(Locale.ROOT)).append('_');
    for (int i = 0; i < LETTERS; i++) {
      text.append(ALPHABET.charAt(RANDOM.nextInt(ALPHABET.length())));
    }
    return text.append(']').toString();
  }

  private static byte[] close(Seal key, Hidden value) {
    return key.close(value.value().getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] digest(String value) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(value.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // Every JDK provides SHA-256.
    }
  }
}
