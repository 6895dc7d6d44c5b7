package io.signalbox.runtime.access;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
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
            "select key, coalesce(caller, '') from idempotency where tenant = ? and key in (?, ?)"
                + " and claimed_at >= now() - "
                + RETENTION,
            row -> Map.entry(row.getString(1), row.getString(2)),
            tenant,
            key,
            otherKey)
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /**
   * Claims a key for a request that this node is about to process. Returns nothing if that
   * succeeds, and otherwise the reply to the request.
   */
  static Optional<Reply> claim(
      Connection connection, String node, String key, AccessCommand.ClaimIdempotencyKey command)
      throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "insert into idempotency as i (tenant, key, request_hash, owner, lapses_at, caller)"
                + " values (?, ?, ?, ?, now() + ? * interval '1 second', ?)"
                + " on conflict (tenant, key) do update"
                + " set caller = excluded.caller,"
                + " request_hash = excluded.request_hash, owner = excluded.owner, lapses_at ="
                + " excluded.lapses_at, status = null, body = null, runs = null, claimed_at = now() where"
                + " i.claimed_at < now() - "
                + RETENTION
                + " or (i.status is null and i.request_hash = excluded.request_hash and "
                + STALE
                + ")")) {
      statement.setString(1, command.tenant());
      statement.setString(2, key);
      statement.setString(3, command.requestHash());
      statement.setString(4, node);
      statement.setLong(5, command.within().toSeconds());
      statement.setString(6, command.caller());
      return statement.executeUpdate() == 1
          ? Optional.empty()
          : Optional.of(replyForExisting(connection, command.tenant(), key, command.requestHash()));
    }
  }

  /** Stores the response, unless another node has taken over the claim. */
  static void storeResponse(
      Connection connection, String node, String tenant, String key, int status, JsonNode body)
      throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "update idempotency set (status, body, runs) = (?, ?::json, ?) where tenant = ? and key = ?"
                + " and status is null and owner = ?")) {
      statement.setInt(1, status);
      statement.setString(2, body.toString());
      statement.setArray(
          3,
          Sql.textArray(
              connection,
              body.path(AccessCommand.RUNS_FIELD).valueStream().toList(),
              JsonNode::asText));
      statement.setString(4, tenant);
      statement.setString(5, key);
      statement.setString(6, node);
      statement.executeUpdate();
    }
  }

  /** Releases this node's claim. */
  static void release(Connection connection, String node, String tenant, String key)
      throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "delete from idempotency where tenant = ? and key = ? and status is null"
                + " and owner = ?")) {
      statement.setString(1, tenant);
      statement.setString(2, key);
      statement.setString(3, node);
      statement.executeUpdate();
    }
  }

  /** Deletes one batch of expired responses. */
  static int deleteExpired(Connection connection) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "delete from idempotency where (tenant, key) in (select tenant, key from idempotency"
                + " where claimed_at < now() - "
                + RETENTION
                + " limit 10000)")) {
      return statement.executeUpdate();
    }
  }

  private static Reply replyForExisting(
      Connection connection, String tenant, String key, String hash) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select request_hash, status, body from idempotency where tenant = ? and key = ?")) {
      statement.setString(1, tenant);
      statement.setString(2, key);
      try (ResultSet row = statement.executeQuery()) {
        if (!row.next()) {
          return inProgress(); // The claim was released just now.
        }
        if (!row.getString(1).equals(hash)) {
          String message = "was used for another request; use a new key for each request";
          return new Reply.Refused(
              new Refusal.Invalid(
                      "The Idempotency-Key " + message + ".",
                      List.of(new ValidationError("/headers/Idempotency-Key", message)))
                  .withCode(ErrorCode.IDEMPOTENCY_KEY_INVALID));
        }
        int status = row.getInt(2);
        return row.wasNull() ? inProgress() : new Reply.Replay(status, parseJson(row.getString(3)));
      }
    }
  }

  private static Reply inProgress() {
    return new Reply.Refused(
        new Refusal.Conflict("A request with this Idempotency-Key is in progress. Retry later.")
            .withCode(ErrorCode.REQUEST_IN_PROGRESS));
  }

  private static JsonNode parseJson(String text) throws SQLException {
    try {
      return Json.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new SQLException("A stored response is not valid JSON.", e);
    }
  }
}
