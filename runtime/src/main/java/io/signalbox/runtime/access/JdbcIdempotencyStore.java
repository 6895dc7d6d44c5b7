package io.signalbox.runtime.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.IdempotencyStore;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Gives each caller its own Idempotency-Keys, without repeating a request that a node of an earlier
 * version has already executed.
 *
 * <p>Earlier versions share keys within a tenant. The first caller of a key therefore still uses
 * the row of the plain key, where those versions find it, and every other caller gets a row of its
 * own.
 */
record JdbcIdempotencyStore(AccessLimiter limiter, ContentKeyStore keys, String node)
    implements IdempotencyStore {
  /** A fork begins with copies of its source's rows, of which this many are read. */
  private static final int MAX_ROWS = 1000;

  private static final int MAX_KEY_LENGTH = 200;

  /** The party that used a key under an earlier version, as far as its run tells. */
  private enum EarlierUser {
    UNKNOWN,
    CALLER,
    OTHER
  }

  @Override
  public CompletionStage<?> store(String tenant, String key, int status, JsonNode body) {
    return limiter.call(
        it -> IdempotencyKeyTable.storeResponse(it, node, tenant, key, status, body));
  }

  @Override
  public CompletionStage<?> release(String tenant, String key) {
    return limiter.call(it -> IdempotencyKeyTable.release(it, node, tenant, key));
  }

  @Override
  public CompletionStage<ClaimResult> claim(Claim claim) {
    if (claim.key().isBlank() || claim.key().length() > MAX_KEY_LENGTH) {
      return CompletableFuture.failedStage(
          RefusalException.invalidField(
              "/headers/Idempotency-Key", "must have 1 to " + MAX_KEY_LENGTH + " characters"));
    }
    return limiter.call(connection -> claim(connection, claim));
  }

  private ClaimResult claim(Connection connection, Claim claim) throws SQLException {
    // A key cannot contain a space, so no caller can name the row of another.
    String ownKey = claim.key() + " " + Sha256.hex(claim.caller());
    Sql.execute(
        connection,
        "select 1 from pg_advisory_xact_lock(hashtextextended(?, 51))",
        claim.tenant() + "|" + claim.key());
    Map<String, String> callers =
        IdempotencyKeyTable.findCallers(connection, claim.tenant(), claim.key(), ownKey);
    EarlierUser earlier = findEarlierUser(connection, claim);
    String plainCaller = callers.getOrDefault(claim.key(), claim.caller());
    boolean isUnattributed = plainCaller.isEmpty() && earlier != EarlierUser.OTHER;
    boolean usesPlainKey =
        !callers.containsKey(ownKey) && (isUnattributed || plainCaller.equals(claim.caller()));
    String key = usesPlainKey ? claim.key() : ownKey;
    return IdempotencyKeyTable.claim(connection, node, key, claim)
        .orElseGet(
            () ->
                new Claimed(
                    key, earlier == EarlierUser.CALLER || (usesPlainKey && isUnattributed)));
  }

  /** Reads the journal, because the views may not have the run yet. */
  private EarlierUser findEarlierUser(Connection connection, Claim claim) throws SQLException {
    String persistenceId = "run|" + claim.tenant() + "|" + claim.sharedRun();
    Optional<String> starter = Optional.empty();
    DecryptingRowReader reader = new DecryptingRowReader(keys, connection);
    String sql =
        "select event_payload from event_journal where persistence_id = ? order by sequence_number limit ?";
    for (byte[] payload :
        Sql.query(connection, sql, row -> row.getBytes("event_payload"), persistenceId, MAX_ROWS)) {
      RunEventBatch batch = reader.readBatch(persistenceId, payload, RunEventBatch.class);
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
    return starter
        .map(it -> it.equals(claim.caller()) ? EarlierUser.CALLER : EarlierUser.OTHER)
        .orElse(EarlierUser.UNKNOWN);
  }
}
