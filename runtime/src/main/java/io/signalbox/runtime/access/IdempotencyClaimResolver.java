package io.signalbox.runtime.access;

import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.definition.DefinitionDigests;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/**
 * Gives each caller its own Idempotency-Keys, without repeating a request that a node of an earlier
 * version has already executed.
 *
 * <p>Earlier versions share keys within a tenant. The first caller of a key therefore still uses
 * the row of the plain key, where those versions find it, and every other caller gets a row of its
 * own.
 */
final class IdempotencyClaimResolver {
  /** A fork begins with copies of its source's rows, of which this many are read. */
  private static final int MAX_ROWS = 1000;

  private IdempotencyClaimResolver() {}

  /** The party that used a key under an earlier version, as far as its run tells. */
  private enum EarlierUser {
    UNKNOWN,
    CALLER,
    OTHER
  }

  static Reply claim(
      Connection connection,
      ContentKeyStore keys,
      String node,
      AccessCommand.ClaimIdempotencyKey command)
      throws SQLException {
    // A key cannot contain a space, so no caller can name the row of another.
    String ownKey = command.key() + " " + DefinitionDigests.sha256(command.caller());
    Sql.query(
        connection,
        "select 1 from pg_advisory_xact_lock(hashtextextended(?, 51))",
        row -> row.getInt(1),
        command.tenant() + "|" + command.key());
    Map<String, String> callers =
        IdempotencyKeyTable.findCallers(connection, command.tenant(), command.key(), ownKey);
    EarlierUser earlier = findEarlierUser(connection, keys, command);
    String plainCaller = callers.getOrDefault(command.key(), command.caller());
    boolean isUnattributed = plainCaller.isEmpty() && earlier != EarlierUser.OTHER;
    boolean usesPlainKey =
        !callers.containsKey(ownKey) && (isUnattributed || plainCaller.equals(command.caller()));
    String key = usesPlainKey ? command.key() : ownKey;
    return IdempotencyKeyTable.claim(connection, node, key, command)
        .orElseGet(
            () ->
                new Reply.Claimed(
                    key, earlier == EarlierUser.CALLER || (usesPlainKey && isUnattributed)));
  }

  /** Reads the journal, because the views may not have the run yet. */
  private static EarlierUser findEarlierUser(
      Connection connection, ContentKeyStore keys, AccessCommand.ClaimIdempotencyKey command)
      throws SQLException {
    String persistenceId = "run|" + command.tenant() + "|" + command.sharedRun();
    Optional<String> starter = Optional.empty();
    DecryptingRowReader reader = new DecryptingRowReader(keys, connection);
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select event_payload from event_journal where persistence_id = ? order by sequence_number limit ?")) {
      statement.setString(1, persistenceId);
      statement.setInt(2, MAX_ROWS);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          RunEventBatch batch =
              reader.readBatch(persistenceId, rows.getBytes(1), RunEventBatch.class);
          for (RunEvent event : batch.facts()) {
            if (event instanceof RunEvent.RunStarted it) {
              starter = Optional.of(it.startedBy());
            } else if (event instanceof RunEvent.RunForked it) {
              starter = Optional.of(it.by());
            }
          }
          if (batch.copiedFrom().isEmpty()) {
            break;
          }
        }
      }
    }
    return starter
        .map(it -> it.equals(command.caller()) ? EarlierUser.CALLER : EarlierUser.OTHER)
        .orElse(EarlierUser.UNKNOWN);
  }
}
