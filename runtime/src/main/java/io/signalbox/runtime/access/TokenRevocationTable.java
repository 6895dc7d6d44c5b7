package io.signalbox.runtime.access;

import io.signalbox.protocol.access.CredentialStore.Revocation;
import io.signalbox.protocol.access.Principal;
import io.signalbox.runtime.access.oidc.TokenIdentity;
import io.signalbox.runtime.storage.PageCursor;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Stores revocations of issuers' tokens. A revocation covers one token, or all tokens issued to a
 * principal before it.
 */
final class TokenRevocationTable {
  private static final int MAX_LISTED = 500;

  /** Every token of a disabled person counts as revoked, whenever it was issued. */
  static boolean isRevoked(Connection connection, Principal principal, TokenIdentity token)
      throws SQLException {
    if (PersonTable.isDisabled(connection, principal.tenant(), principal.id())) {
      return true;
    }
    return Sql.exists(
        connection,
        "select 1 from token_revocation where tenant = ?"
            + " and (subject = ? or (subject = ? and revoked_at >= ?))",
        principal.tenant(),
        token.subject(),
        PersonTable.spellingOf(connection, principal.tenant(), principal.id()),
        // A token without an issue time counts as issued before any revocation.
        token.issuedAt().orElse(Instant.EPOCH));
  }

  static void insert(
      Connection connection, String tenant, Revocation revocation, Optional<Instant> expiresAt)
      throws SQLException {
    String sql =
        "insert into token_revocation (tenant, subject, revoked_at, revoked_by, reason,"
            + " ends_at) values (?, ?, ?, ?, ?, ?) on conflict (tenant, subject) do update set"
            + " revoked_at = excluded.revoked_at, revoked_by = excluded.revoked_by, reason ="
            + " excluded.reason where excluded.revoked_at >= token_revocation.revoked_at";
    Instant at = revocation.revokedAt();
    String reason = revocation.reason();
    Sql.update(connection, sql, tenant, revocation.id(), at, revocation.by(), reason, expiresAt);
    ClientGrantTable.endRevoked(connection, tenant, revocation);
  }

  /** Revokes the personal keys that a principal made with the tokens that are now revoked. */
  static void revokeDerivedKeys(Connection connection, String tenant, Revocation revocation)
      throws SQLException {
    String sql =
        """
        update api_key set revoked_at = now()
        where tenant = ? and principal = ? and mapped_roles and revoked_at is null and created_at <= ?
        """;
    Sql.update(connection, sql, tenant, revocation.id(), revocation.revokedAt());
  }

  /** Lists revocations, newest first. */
  static Revocation.Page list(Connection connection, String tenant, Optional<PageCursor> after)
      throws SQLException {
    String sql =
        "select subject, revoked_at, revoked_by, reason from token_revocation where tenant = ?"
            + " and coalesce((revoked_at, subject) < (cast(? as timestamptz), ?), true)"
            + " order by revoked_at desc, subject desc limit ?";
    Sql.RowMapper<Revocation> mapper =
        row ->
            new Revocation(
                row.getString("subject"),
                Sql.instant(row, "revoked_at"),
                row.getString("revoked_by"),
                row.getString("reason"));
    String afterId = after.map(PageCursor::id).orElse("");
    List<Revocation> found =
        Sql.query(
            connection, sql, mapper, tenant, after.map(PageCursor::at), afterId, MAX_LISTED + 1);
    if (found.size() <= MAX_LISTED) {
      return new Revocation.Page(found, Optional.empty());
    }
    Revocation last = found.get(MAX_LISTED - 1);
    return new Revocation.Page(
        found.subList(0, MAX_LISTED),
        Optional.of(new PageCursor(last.revokedAt(), last.id()).encode()));
  }

  /** Deletes the revocations of expired tokens, with a day's margin for clock differences. */
  static int deleteExpired(Connection connection) throws SQLException {
    return Sql.update(
        connection, "delete from token_revocation where ends_at < now() - interval '1 day'");
  }
}
