package io.signalbox.runtime.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.IdempotencyStore;
import io.signalbox.protocol.access.IdempotencyStore.Claim;
import io.signalbox.protocol.access.IdempotencyStore.ClaimResult;
import io.signalbox.protocol.access.IdempotencyStore.StoredResponse;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Stores requests that have an Idempotency-Key, together with their responses. */
final class IdempotencyKeyTable {
  /**
   * Matches abandoned claims: the owning node is gone, or it had no database when it should have
   * released the claim. Nodes of earlier versions do not record an owner.
   */
  private static final String STALE =
      "(i.lapses_at < now() or (i.owner <> '' and not node_lives(i.owner)))";

  private static final String RETENTION = "interval '24 hours'";

  private IdempotencyKeyTable() {}

  /** Maps those of the two keys that are in use to their callers, which are empty if unknown. */
  static Map<String, String> findCallers(
      Connection connection, String tenant, String key, String otherKey) throws SQLException {
    return Sql.query(
            connection,
            "select key, coalesce(caller, '') as caller from idempotency where tenant = ? and key in (?, ?)"
                + " and claimed_at >= now() - "
                + RETENTION,
            row -> Map.entry(row.getString("key"), row.getString("caller")),
            tenant,
            key,
            otherKey)
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /**
   * Claims a key for this node. Returns nothing if that succeeds, and otherwise the stored
   * response.
   */
  static Optional<ClaimResult> claim(Connection connection, String node, String key, Claim claim)
      throws SQLException {
    String sql =
        """
        insert into idempotency as i (tenant, key, request_hash, owner, lapses_at, caller)
        values (?, ?, ?, ?, now() + ? * interval '1 second', ?)
        on conflict (tenant, key) do update
        set caller = excluded.caller, request_hash = excluded.request_hash, owner = excluded.owner,
          lapses_at = excluded.lapses_at, status = null, body = null, runs = null, claimed_at = now()
        where i.claimed_at < now() - %s
          or (i.status is null and i.request_hash = excluded.request_hash and %s)
        """
            .formatted(RETENTION, STALE);
    long seconds = claim.within().toSeconds();
    int claimed =
        Sql.update(
            connection,
            sql,
            claim.tenant(),
            key,
            claim.requestHash(),
            node,
            seconds,
            claim.caller());
    return claimed == 1 ? Optional.empty() : Optional.of(findResponse(connection, key, claim));
  }

  static int storeResponse(
      Connection connection, String node, String tenant, String key, int status, JsonNode body)
      throws SQLException {
    String sql =
        "update idempotency set (status, body, runs) = (?, ?::json, ?) where tenant = ? and key = ?"
            + " and status is null and owner = ?";
    List<JsonNode> ids = body.path(IdempotencyStore.RUNS_FIELD).valueStream().toList();
    var runs = Sql.column(ids, JsonNode::asText);
    return Sql.update(connection, sql, status, body.toString(), runs, tenant, key, node);
  }

  static int release(Connection connection, String node, String tenant, String key)
      throws SQLException {
    String sql =
        "delete from idempotency where tenant = ? and key = ? and status is null and owner = ?";
    return Sql.update(connection, sql, tenant, key, node);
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
        .orElseThrow(IdempotencyKeyTable::inProgress);
  }

  private static StoredResponse readResponse(ResultSet row, Claim claim) throws SQLException {
    if (!row.getString("request_hash").equals(claim.requestHash())) {
      String message = "was used for another request; use a new key for each request";
      throw new RefusalException(
          new Refusal.Invalid(
                  "The Idempotency-Key " + message + ".",
                  List.of(new ValidationError("/headers/Idempotency-Key", message)))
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
