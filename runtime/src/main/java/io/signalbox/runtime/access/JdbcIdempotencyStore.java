package io.signalbox.runtime.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.IdempotencyStore;
import io.signalbox.protocol.access.IdempotencyStore.Claim;
import io.signalbox.protocol.access.IdempotencyStore.ClaimResult;
import io.signalbox.protocol.access.IdempotencyStore.StoredResponse;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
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

  /**
   * Matches abandoned claims: the owning node is gone, or it had no database when it should have
   * released the claim. Nodes of earlier versions do not record an owner.
   */
  private static final String STALE =
      "(i.lapses_at < now() or (i.owner <> '' and not node_lives(i.owner)))";

  private static final String RETENTION = "interval '24 hours'";

  /** The party that used a key under an earlier version, as far as its run tells. */
  private enum EarlierUser {
    UNKNOWN,
    CALLER,
    OTHER
  }

  @Override
  public CompletionStage<?> store(String tenant, String key, int status, JsonNode body) {
    String sql =
        "update idempotency set (status, body, runs) = (?, ?::json, ?) where tenant = ? and key = ?"
            + " and status is null and owner = ?";
    var runs = Sql.column(body.path(RUNS_FIELD).valueStream().toList(), JsonNode::asText);
    return limiter.call(
        it -> Sql.update(it, sql, status, body.toString(), runs, tenant, key, node));
  }

  @Override
  public CompletionStage<?> release(String tenant, String key) {
    // The row stays as evidence of an attempt that may have taken effect.
    String sql =
        "update idempotency set lapses_at = '-infinity' where tenant = ? and key = ? and status is null and owner = ?";
    return limiter.call(it -> Sql.update(it, sql, tenant, key, node));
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
    String lock = "select 1 from pg_advisory_xact_lock(hashtextextended(?, 51))";
    Sql.execute(connection, lock, claim.tenant() + "|" + claim.key());
    Map<String, String> callers = findCallers(connection, claim.tenant(), claim.key(), ownKey);
    EarlierUser earlier = findEarlierUser(connection, claim);
    String plainCaller = callers.getOrDefault(claim.key(), claim.caller());
    boolean isUnattributed = plainCaller.isEmpty() && earlier != EarlierUser.OTHER;
    boolean usesPlainKey =
        !callers.containsKey(ownKey) && (isUnattributed || plainCaller.equals(claim.caller()));
    String key = usesPlainKey ? claim.key() : ownKey;
    boolean begunEarlier = earlier == EarlierUser.CALLER || (usesPlainKey && isUnattributed);
    boolean isRetry = callers.containsKey(key);
    return claimKey(connection, key, claim).orElse(new Claimed(key, begunEarlier, isRetry));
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

  /** Maps those of the two keys that are in use to their callers, which are empty if unknown. */
  private static Map<String, String> findCallers(
      Connection connection, String tenant, String key, String otherKey) throws SQLException {
    String sql =
        "select key, coalesce(caller, '') as caller from idempotency where tenant = ? and key in (?, ?)"
            + " and claimed_at >= now() - "
            + RETENTION;
    Map<String, String> callers = new HashMap<>();
    Sql.RowHandler add = row -> callers.put(row.getString("key"), row.getString("caller"));
    Sql.forEach(connection, sql, add, tenant, key, otherKey);
    return callers;
  }

  /**
   * Claims a key for this node. Returns nothing if that succeeds, and otherwise the stored
   * response.
   */
  private Optional<ClaimResult> claimKey(Connection connection, String key, Claim claim)
      throws SQLException {
    String sql =
        """
        insert into idempotency as i (tenant, key, request_hash, owner, lapses_at, caller)
        values (?, ?, ?, ?, now() + ? * interval '1 second', ?)
        on conflict (tenant, key) do update
        set caller = excluded.caller, request_hash = excluded.request_hash, owner = excluded.owner,
          lapses_at = excluded.lapses_at, status = null, body = null, runs = null, claimed_at = now()
        where i.claimed_at < now() - %s or (i.status is null and i.lapses_at = '-infinity')
          or (i.status is null and i.request_hash = excluded.request_hash and %s)
        """
            .formatted(RETENTION, STALE);
    long seconds = claim.within().toSeconds();
    String hash = claim.requestHash();
    int claimed =
        Sql.update(connection, sql, claim.tenant(), key, hash, node, seconds, claim.caller());
    return claimed == 1 ? Optional.empty() : Optional.of(findResponse(connection, key, claim));
  }

  /** Deletes one batch of expired responses. */
  static int deleteExpired(Connection connection) throws SQLException {
    return Sql.update(
        connection,
        "delete from idempotency where (tenant, key) in (select tenant, key from idempotency"
            + " where claimed_at < now() - "
            + RETENTION
            + " limit 10000)");
  }

  private static StoredResponse findResponse(Connection connection, String key, Claim claim)
      throws SQLException {
    String sql = "select request_hash, status, body from idempotency where tenant = ? and key = ?";
    // Without a row, the other claim was released just now.
    return Sql.first(connection, sql, row -> readResponse(row, claim), claim.tenant(), key)
        .orElseThrow(JdbcIdempotencyStore::inProgress);
  }

  private static StoredResponse readResponse(ResultSet row, Claim claim) throws SQLException {
    if (!row.getString("request_hash").equals(claim.requestHash())) {
      String message = "was used for another request; use a new key for each request";
      var errors = List.of(new ValidationError("/headers/Idempotency-Key", message));
      throw new RefusalException(
          new Refusal.Invalid("The Idempotency-Key " + message + ".", errors)
              .withCode(ErrorCode.IDEMPOTENCY_KEY_INVALID));
    }
    int status = row.getInt("status");
    if (row.wasNull()) {
      throw inProgress();
    }
    return new StoredResponse(status, Sql.parseJson(row.getString("body"), JsonNode.class));
  }

  private static RefusalException inProgress() {
    return RefusalException.conflict(
            "A request with this Idempotency-Key is in progress. Retry later.")
        .withCode(ErrorCode.REQUEST_IN_PROGRESS);
  }
}
