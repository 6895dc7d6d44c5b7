package io.signalbox.runtime.access;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Fault;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

/** Stores requests that have an Idempotency-Key, together with their responses. */
final class Claims {
  /**
   * Matches abandoned claims: the owning node is gone, or it had no database when it should have
   * released the claim. Nodes of earlier versions do not record an owner.
   */
  private static final String STALE =
      "(i.lapses_at < now() or (i.owner <> '' and not node_lives(i.owner)))";

  private static final String KEPT = "interval '24 hours'";

  private Claims() {}

  /** Claims a key for a request that this node is about to process. */
  static Reply claim(Connection c, String node, AccessCommand.Claim it) throws SQLException {
    try (PreparedStatement s =
        c.prepareStatement(
            "insert into idempotency as i (tenant, key, request_hash, owner, lapses_at) values (?,"
                + " ?, ?, ?, now() + ? * interval '1 second') on conflict (tenant, key) do update"
                + " set request_hash = excluded.request_hash, owner = excluded.owner, lapses_at ="
                + " excluded.lapses_at, status = null, body = null, claimed_at = now() where"
                + " i.claimed_at < now() - "
                + KEPT
                + " or (i.status is null and i.request_hash = excluded.request_hash and "
                + STALE
                + ")")) {
      s.setString(1, it.tenant());
      s.setString(2, it.key());
      s.setString(3, it.requestHash());
      s.setString(4, node);
      s.setLong(5, it.within().toSeconds());
      return s.executeUpdate() == 1
          ? new Reply.Fresh()
          : earlier(c, it.tenant(), it.key(), it.requestHash());
    }
  }

  /** Stores the response, unless another node has taken over the claim. */
  static void keep(Connection c, String node, String tenant, String key, int status, JsonNode body)
      throws SQLException {
    try (PreparedStatement s =
        c.prepareStatement(
            "update idempotency set status = ?, body = ?::json where tenant = ? and key = ?"
                + " and status is null and owner = ?")) {
      s.setInt(1, status);
      s.setString(2, body.toString());
      s.setString(3, tenant);
      s.setString(4, key);
      s.setString(5, node);
      s.executeUpdate();
    }
  }

  /** Releases this node's claim. */
  static void release(Connection c, String node, String tenant, String key) throws SQLException {
    try (PreparedStatement s =
        c.prepareStatement(
            "delete from idempotency where tenant = ? and key = ? and status is null"
                + " and owner = ?")) {
      s.setString(1, tenant);
      s.setString(2, key);
      s.setString(3, node);
      s.executeUpdate();
    }
  }

  /** Deletes one batch of expired responses. */
  static int forget(Connection c) throws SQLException {
    try (PreparedStatement s =
        c.prepareStatement(
            "delete from idempotency where (tenant, key) in (select tenant, key from idempotency"
                + " where claimed_at < now() - "
                + KEPT
                + " limit 10000)")) {
      return s.executeUpdate();
    }
  }

  private static Reply earlier(Connection c, String tenant, String key, String hash)
      throws SQLException {
    try (PreparedStatement s =
        c.prepareStatement(
            "select request_hash, status, body from idempotency where tenant = ? and key = ?")) {
      s.setString(1, tenant);
      s.setString(2, key);
      try (ResultSet row = s.executeQuery()) {
        if (!row.next()) {
          return underWay(); // The claim was released just now.
        }
        if (!row.getString(1).equals(hash)) {
          String message = "was used for another request; use a new key for each request";
          return new Reply.Refused(
              new Refusal.Invalid(
                      "The Idempotency-Key " + message + ".",
                      List.of(new Fault("/headers/Idempotency-Key", message)))
                  .withCode(ErrorCode.IDEMPOTENCY_KEY_INVALID));
        }
        int status = row.getInt(2);
        return row.wasNull() ? underWay() : new Reply.Replay(status, json(row.getString(3)));
      }
    }
  }

  private static Reply underWay() {
    return new Reply.Refused(
        new Refusal.Conflict("A request with this Idempotency-Key is in progress. Retry later.")
            .withCode(ErrorCode.REQUEST_IN_PROGRESS));
  }

  private static JsonNode json(String text) throws SQLException {
    try {
      return Json.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new SQLException("A stored response is not valid JSON.", e);
    }
  }
}
