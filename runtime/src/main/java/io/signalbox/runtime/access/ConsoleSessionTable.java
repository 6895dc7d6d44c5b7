package io.signalbox.runtime.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Stores console sessions in the database, where every node can find them. Only the hash of a
 * session's secret is stored.
 */
final class ConsoleSessionTable {
  /**
   * This is more than any person needs. A script that signs in repeatedly keeps its latest
   * sessions.
   */
  private static final int MAX_SESSIONS_PER_KEY = 50;

  /** Using a session extends it, but at most once per interval. */
  private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(1);

  /** The credential with which a session started. */
  sealed interface Origin {
    /** An API key. The session lasts no longer than the key. */
    record Key(String hash) implements Origin {}

    /** The claims of an issuer, which are evaluated again on each use. */
    record Claims(JsonNode claims, Instant since) implements Origin {}
  }

  static void insert(
      Connection connection, String hash, Origin origin, ConsoleSessionSettings settings)
      throws SQLException {
    Sql.update(
        connection,
        "insert into console_session (secret_hash, key_hash, claims, idle_at, ends_at)"
            + " values (?, ?, ?::json, now() + ? * interval '1 second',"
            + " now() + ? * interval '1 second')",
        hash,
        origin instanceof Origin.Key(String key) ? key : null,
        origin instanceof Origin.Claims it ? it.claims().toString() : null,
        settings.idleTimeout().toSeconds(),
        settings.maxLifetime().toSeconds());
    if (origin instanceof Origin.Key(String key)) {
      deleteOldest(connection, key);
    }
  }

  private static void deleteOldest(Connection connection, String key) throws SQLException {
    String sql =
        "delete from console_session where secret_hash in (select secret_hash from"
            + " console_session where key_hash = ? order by began_at desc offset ?)";
    Sql.update(connection, sql, key, MAX_SESSIONS_PER_KEY);
  }

  /** Returns the origin of an active session, and counts the lookup as use of the session. */
  static Optional<Origin> use(
      Connection connection, String hash, ConsoleSessionSettings settings, boolean renews)
      throws SQLException {
    return Sql.first(
        connection,
        "select key_hash, claims, began_at, idle_at < now() + ? * interval '1 second' as stale"
            + " from console_session where secret_hash = ? and idle_at > now()"
            + " and ends_at > now()",
        row -> {
          if (renews && row.getBoolean("stale")) {
            renew(connection, hash, settings);
          }
          String key = row.getString("key_hash");
          return key == null
              ? new Origin.Claims(
                  Sql.json(row, "claims", JsonNode.class), Sql.instant(row, "began_at"))
              : new Origin.Key(key);
        },
        settings.idleTimeout().minus(RENEWAL_INTERVAL).toSeconds(),
        hash);
  }

  private static void renew(Connection connection, String hash, ConsoleSessionSettings settings)
      throws SQLException {
    String sql =
        "update console_session set idle_at = now() + ? * interval '1 second'"
            + " where secret_hash = ?";
    Sql.update(connection, sql, settings.idleTimeout().toSeconds(), hash);
  }

  static boolean delete(Connection connection, String hash) throws SQLException {
    return Sql.update(connection, "delete from console_session where secret_hash = ?", hash) > 0;
  }

  /** Deletes the sessions that a logout token names. Repeating it ends no later session. */
  static void deleteLoggedOut(Connection connection, JsonNode logout) throws SQLException {
    updateLoggedOut(connection, "delete from console_session where ", logout);
  }

  /** Completes a statement with the condition that a row's claims match a logout token. */
  static void updateLoggedOut(Connection connection, String statement, JsonNode logout)
      throws SQLException {
    String sql =
        statement
            + """
        claims ->> 'iss' = ?
          and ? in ('', claims ->> 'sub') and coalesce(? in ('', claims ->> 'sid'), ? <> '')
          and coalesce((claims ->> 'iat')::numeric, 0) <= ?
        """;
    String issuer = logout.path("iss").asText();
    String subject = logout.path("sub").asText();
    long issuedAt = logout.path("iat").asLong(Long.MAX_VALUE);
    Sql.update(connection, sql, issuer, subject, logout.path("sid").asText(), subject, issuedAt);
  }

  /** Deletes expired sessions. */
  static int deleteExpired(Connection connection) throws SQLException {
    return Sql.update(
        connection, "delete from console_session where ends_at < now() or idle_at < now()");
  }
}
