package io.signalbox.runtime.access;

import io.signalbox.protocol.access.AccessCommand.Revocation;
import io.signalbox.protocol.access.Principal;
import io.signalbox.runtime.tokens.Issued;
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
final class Revocations {
  private static final int MOST_LISTED = 500;

  private Revocations() {}

  static boolean hold(Connection c, Principal who, Issued token) throws SQLException {
    try (PreparedStatement s =
        c.prepareStatement(
            "select exists (select 1 from token_revocation where tenant = ?"
                + " and (subject = ? or (subject = ? and revoked_at >= ?)))")) {
      s.setString(1, who.tenant());
      s.setString(2, token.subject());
      s.setString(3, who.id());
      // A token without an issue time counts as issued before any revocation.
      s.setTimestamp(4, Timestamp.from(token.at().orElse(Instant.EPOCH)));
      try (ResultSet row = s.executeQuery()) {
        return row.next() && row.getBoolean(1);
      }
    }
  }

  static void keep(Connection c, String tenant, Revocation it, Optional<Instant> ends)
      throws SQLException {
    try (PreparedStatement s =
        c.prepareStatement(
            "insert into token_revocation (tenant, subject, revoked_at, revoked_by, reason,"
                + " ends_at) values (?, ?, ?, ?, ?, ?) on conflict (tenant, subject) do update set"
                + " revoked_at = excluded.revoked_at, revoked_by = excluded.revoked_by, reason ="
                + " excluded.reason")) {
      s.setString(1, tenant);
      s.setString(2, it.id());
      s.setTimestamp(3, Timestamp.from(it.revokedAt()));
      s.setString(4, it.by());
      s.setString(5, it.reason());
      s.setTimestamp(6, ends.map(Timestamp::from).orElse(null));
      s.executeUpdate();
    }
  }

  /** Lists revocations, newest first. */
  static List<Revocation> list(Connection c, String tenant) throws SQLException {
    try (PreparedStatement s =
        c.prepareStatement(
            "select subject, revoked_at, revoked_by, reason from token_revocation where tenant = ?"
                + " order by revoked_at desc, subject limit ?")) {
      s.setString(1, tenant);
      s.setInt(2, MOST_LISTED);
      List<Revocation> all = new ArrayList<>();
      try (ResultSet row = s.executeQuery()) {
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
  static int forget(Connection c) throws SQLException {
    try (PreparedStatement s =
        c.prepareStatement(
            "delete from token_revocation where ends_at < now() - interval '1 day'")) {
      return s.executeUpdate();
    }
  }
}
