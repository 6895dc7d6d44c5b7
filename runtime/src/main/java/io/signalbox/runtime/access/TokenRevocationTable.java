package io.signalbox.runtime.access;

import io.signalbox.protocol.access.AccessCommand.Revocation;
import io.signalbox.protocol.access.Principal;
import io.signalbox.runtime.oidc.TokenIdentity;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stores revocations of issuers' tokens. A revocation covers one token, or all tokens issued to a
 * principal before it.
 */
final class TokenRevocationTable {
  private static final int MAX_LISTED = 500;

  private TokenRevocationTable() {}

  /** Every token of a disabled person counts as revoked, whenever it was issued. */
  static boolean isRevoked(Connection connection, Principal principal, TokenIdentity token)
      throws SQLException {
    if (PersonTable.isDisabled(connection, principal.tenant(), principal.id())) {
      return true;
    }
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select exists (select 1 from token_revocation where tenant = ?"
                + " and (subject = ? or (subject = ? and revoked_at >= ?)))")) {
      statement.setString(1, principal.tenant());
      statement.setString(2, token.subject());
      statement.setString(3, principal.id());
      // A token without an issue time counts as issued before any revocation.
      statement.setTimestamp(4, Timestamp.from(token.issuedAt().orElse(Instant.EPOCH)));
      try (ResultSet row = statement.executeQuery()) {
        return row.next() && row.getBoolean(1);
      }
    }
  }

  static void insert(
      Connection connection, String tenant, Revocation revocation, Optional<Instant> expiresAt)
      throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "insert into token_revocation (tenant, subject, revoked_at, revoked_by, reason,"
                + " ends_at) values (?, ?, ?, ?, ?, ?) on conflict (tenant, subject) do update set"
                + " revoked_at = excluded.revoked_at, revoked_by = excluded.revoked_by, reason ="
                + " excluded.reason where excluded.revoked_at >= token_revocation.revoked_at")) {
      statement.setString(1, tenant);
      statement.setString(2, revocation.id());
      statement.setTimestamp(3, Timestamp.from(revocation.revokedAt()));
      statement.setString(4, revocation.by());
      statement.setString(5, revocation.reason());
      statement.setTimestamp(6, expiresAt.map(Timestamp::from).orElse(null));
      statement.executeUpdate();
    }
  }

  /** Lists revocations, newest first. */
  static List<Revocation> list(Connection connection, String tenant) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select subject, revoked_at, revoked_by, reason from token_revocation where tenant = ?"
                + " order by revoked_at desc, subject limit ?")) {
      statement.setString(1, tenant);
      statement.setInt(2, MAX_LISTED);
      List<Revocation> all = new ArrayList<>();
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          all.add(
              new Revocation(
                  row.getString(1),
                  row.getTimestamp(2).toInstant(),
                  row.getString(3),
                  row.getString(4)));
        }
      }
      return all;
    }
  }

  /** Deletes the revocations of expired tokens, with a day's margin for clock differences. */
  static int deleteExpired(Connection connection) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "delete from token_revocation where ends_at < now() - interval '1 day'")) {
      return statement.executeUpdate();
    }
  }
}
