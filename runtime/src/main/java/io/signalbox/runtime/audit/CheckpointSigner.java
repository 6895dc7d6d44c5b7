package io.signalbox.runtime.audit;

import io.signalbox.protocol.Sha256;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.Collection;

/**
 * Creates signed checkpoints, each of which covers the heads of all entities at one journal
 * position. The journal reader creates one in the same transaction that advances the heads, so the
 * stored heads always match the latest checkpoint.
 */
public final class CheckpointSigner {
  private static final String PRUNE =
      """
      delete from audit_checkpoint old where at < now() - ? * interval '1 millisecond'
        and at > now() - ? * interval '1 millisecond' - interval '2 days'
        and exists (select 1 from audit_checkpoint later where later.number > old.number
          and date_trunc(cast(? as text), later.at) = date_trunc(cast(? as text), old.at))
      """;
  private static final long HOUR_MILLIS = 3_600_000;

  private final AuditSettings settings;
  private final InstantSource clock;

  public CheckpointSigner(AuditSettings settings, InstantSource clock) {
    this.settings = settings;
    this.clock = clock;
  }

  /** Validates the signing key file, and creates it if it does not exist. */
  public static void validateKeyFile(Path keyFile) throws IOException {
    try {
      CheckpointSigningKey key = CheckpointSigningKey.loadOrCreate(keyFile);
      if (!Ed25519Signatures.verify(key.publicKey(), "a text", key.sign("a text"))) {
        throw new IOException("The two keys in " + keyFile + " do not belong together.");
      }
    } catch (FileSystemException e) {
      throw new IOException(
          "The audit key " + keyFile + " can be neither read nor created: " + e.getMessage(), e);
    }
  }

  /**
   * Creates a checkpoint in the caller's transaction.
   *
   * @param changed the tree positions of the heads that changed
   * @param entities the total number of entities
   * @param xid together with {@code ordering}, the last row that was read
   */
  public void createCheckpoint(
      Connection connection, Collection<Long> changed, long entities, String xid, long ordering)
      throws SQLException {
    String root = new MerkleTreeTable(connection).update(changed, entities);
    Latest previous = latest(connection);
    store(
        connection,
        new AuditCheckpoint(
            previous.number() + 1, clock.instant(), previous.hash(), entities, root, xid, ordering),
        loadKey());
  }

  /**
   * Reads the key every time, so that a rotation on one node reaches the nodes that share the file.
   */
  private CheckpointSigningKey loadKey() {
    try {
      return CheckpointSigningKey.loadOrCreate(settings.keyFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The number and hash of the latest statement. The number is 0 before the first. */
  private record Latest(long number, String hash) {}

  private static Latest latest(Connection connection) throws SQLException {
    return Sql.first(
            connection,
            "select number, statement from audit_checkpoint order by number desc limit 1",
            row -> new Latest(row.getLong("number"), Sha256.hex(row.getString("statement"))))
        .orElse(new Latest(0, ""));
  }

  private static void store(
      Connection connection, AuditCheckpoint checkpoint, CheckpointSigningKey key)
      throws SQLException {
    Sql.update(
        connection,
        "insert into audit_key (id, public_key) values (?, ?) on conflict do nothing",
        key.id(),
        key.publicKey());
    Sql.update(
        connection,
        "insert into audit_checkpoint (number, at, statement, key_id, signature)"
            + " values (?, ?, ?, ?, ?)",
        checkpoint.number(),
        checkpoint.at(),
        checkpoint.statement(),
        key.id(),
        key.sign(checkpoint.statement()));
  }

  /**
   * Prunes checkpoints older than an hour to the last of each minute, and later to the last of each
   * hour.
   */
  public int prune(Connection connection) throws SQLException {
    return prune(connection, "minute", HOUR_MILLIS)
        + prune(connection, "hour", settings.ledger().keepCheckpoints().toMillis());
  }

  private static int prune(Connection connection, String granularity, long olderMillis)
      throws SQLException {
    return Sql.update(connection, PRUNE, olderMillis, olderMillis, granularity, granularity);
  }
}
