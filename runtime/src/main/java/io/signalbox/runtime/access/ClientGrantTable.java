package io.signalbox.runtime.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.ClientGrants;
import io.signalbox.protocol.access.CredentialStore.Revocation;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.runtime.access.oidc.IssuerTokens;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Stores the grants of MCP clients and the hashes of their tokens. A grant stays for at least a
 * day, so that the assertion from which it came cannot be used again.
 */
final class ClientGrantTable {
  private static final int MAX_PER_PERSON = 100;
  private static final int MAX_TOKENS_PER_GRANT = 50;

  /** No grace period reaches back to this end, so open requests end too. */
  private static final String END =
      "update client_grant set ends_at = '-infinity', issuer_token = null where isfinite(ends_at) and ";

  /** A grant. Revocations of its person's tokens cover it if they are later than {@code since}. */
  record Row(
      String id,
      String tenant,
      String principal,
      ClientGrants.Request request,
      JsonNode claims,
      Instant since) {}

  /**
   * A grant that was found by one of its tickets.
   *
   * @param successor the current refresh token, if this one was exchanged for it a moment ago
   */
  record Ticketed(
      Row grant, boolean isUnused, IssuerTokens issuer, Optional<SecretValue> successor) {}

  /** Returns false if the id is taken. The person's least recently used grants are evicted. */
  static boolean insert(
      Connection connection, Row grant, Optional<String> loginHash, Duration lifetime)
      throws SQLException {
    int inserted =
        Sql.update(
            connection,
            """
        insert into client_grant (id, tenant, principal, request, claims, login_hash, began_at, ends_at)
        values (?, ?, ?, ?::json, ?::json, ?, ?, now() + ? * interval '1 second') on conflict do nothing
        """,
            grant.id(),
            grant.tenant(),
            grant.principal(),
            Json.tree(grant.request()).toString(),
            grant.claims().toString(),
            loginHash.orElse(null),
            grant.since(),
            lifetime.toSeconds());
    String sql =
        END
            + "id in (select id from client_grant where tenant = ? and principal = ? and ends_at > now()"
            + " order by coalesce(renewed_at, began_at) desc offset ?)";
    Sql.update(connection, sql, grant.tenant(), grant.principal(), MAX_PER_PERSON);
    return inserted == 1;
  }

  /** Returns the consent that waits for a sign-in. */
  static Optional<Row> findConsent(Connection connection, String loginHash) throws SQLException {
    String sql = "select * from client_grant where login_hash = ? and ends_at > now()";
    return Sql.first(connection, sql, ClientGrantTable::read, loginHash);
  }

  static Optional<Ticketed> lock(Connection connection, GrantTicket ticket) throws SQLException {
    return Sql.first(
        connection,
        """
        select *, rotated_at > now() - interval '10 seconds' as is_just_rotated
        from client_grant where key_hash = ? and ends_at > now() for update
        """,
        row -> {
          Row grant = read(row);
          String currentHash = row.getString("ticket_hash");
          boolean isUnused = ticket.hash().equals(currentHash);
          Optional<SecretValue> successor =
              row.getBoolean("is_just_rotated")
                      && ticket.hash().equals(row.getString("previous_hash"))
                  ? Optional.of(ticket.decrypt(row.getBytes("successor")))
                      .filter(it -> Sha256.hex(it.text()).equals(currentHash))
                  : Optional.empty();
          var encrypted = Optional.ofNullable(row.getBytes("issuer_token")).filter(_ -> isUnused);
          Optional<SecretValue> token = encrypted.map(ticket::decrypt);
          return new Ticketed(grant, isUnused, new IssuerTokens(grant.claims(), token), successor);
        },
        ticket.keyHash());
  }

  /** Reserves the exchange of the grant's ticket for longer than a request can take. */
  static boolean lease(Connection connection, String id) throws SQLException {
    String sql =
        "update client_grant set leased_until = now() + interval '1 minute'"
            + " where id = ? and coalesce(leased_until < now(), true)";
    return Sql.update(connection, sql, id) == 1;
  }

  static int release(Connection connection, String id) throws SQLException {
    return Sql.update(connection, "update client_grant set leased_until = null where id = ?", id);
  }

  /** Makes this the only valid ticket, unless the grant has ended. */
  static boolean replaceTicket(
      Connection connection, String id, GrantTicket ticket, IssuerTokens issuer, Instant end)
      throws SQLException {
    String sql =
        """
        update client_grant set key_hash = ?, ticket_hash = ?, claims = ?::json, issuer_token = ?,
          ends_at = ?, login_hash = null, leased_until = null where id = ? and ends_at > now()
        """;
    String claims = issuer.claims().toString();
    byte[] token = issuer.refreshToken().map(ticket::encrypt).orElse(null);
    return Sql.update(connection, sql, ticket.keyHash(), ticket.hash(), claims, token, end, id)
        == 1;
  }

  /** Lets the renewals that overlap with this one get the same refresh token. */
  static void recordRotation(Connection connection, String id, GrantTicket used, GrantTicket next)
      throws SQLException {
    String sql =
        "update client_grant set previous_hash = ?, successor = ?, rotated_at = now() where id = ?";
    Sql.update(connection, sql, used.hash(), used.encrypt(new SecretValue(next.text())), id);
  }

  static void addToken(Connection connection, String id, String hash, Duration lifetime)
      throws SQLException {
    String sql =
        """
        with renewed as (update client_grant set renewed_at = now() where id = ?),
        oldest as (delete from client_token where secret_hash in (
          select secret_hash from client_token where grant_id = ? order by expires_at desc offset ?))
        insert into client_token (secret_hash, grant_id, expires_at) values (?, ?, now() + ? * interval '1 second')
        """;
    Sql.update(connection, sql, id, id, MAX_TOKENS_PER_GRANT, hash, id, lifetime.toSeconds());
  }

  /** Finds the grant of an access token that expired at most {@code grace} ago. */
  static Optional<Row> findByToken(Connection connection, String hash, Duration grace)
      throws SQLException {
    String sql =
        """
        select g.* from client_token t join client_grant g on g.id = t.grant_id
        where t.secret_hash = ? and least(t.expires_at, g.ends_at) > now() - ? * interval '1 second'
        """;
    return Sql.first(connection, sql, ClientGrantTable::read, hash, grace.toSeconds());
  }

  /** Finds the grant of an access or refresh token, even of one that is no longer valid. */
  static Optional<Row> findToRevoke(Connection connection, String token) throws SQLException {
    return Sql.first(
        connection,
        "select * from client_grant where key_hash = ?"
            + " or id = (select grant_id from client_token where secret_hash = ?)",
        ClientGrantTable::read,
        GrantTicket.parse(GrantTicket.REFRESH_TOKEN, token).map(GrantTicket::keyHash).orElse(""),
        Sha256.hex(token));
  }

  static List<ClientGrants.Summary> list(Connection connection, Principal person)
      throws SQLException {
    return Sql.query(
        connection,
        "select * from client_grant where tenant = ? and principal = ?"
            + " and renewed_at is not null and ends_at > now() order by began_at desc",
        row -> {
          Row it = read(row);
          Instant renewedAt = Sql.instant(row, "renewed_at");
          return new ClientGrants.Summary(
              it.id(), it.request().clientName(), it.request().resource(), it.since(), renewedAt);
        },
        person.tenant(),
        person.id());
  }

  static boolean end(Connection connection, String tenant, String principal, String id)
      throws SQLException {
    String sql = END + "tenant = ? and principal = ? and id = ?";
    return Sql.update(connection, sql, tenant, principal, id) == 1;
  }

  /** Ends the grant that a revocation names, or the earlier grants of the person that it names. */
  static void endRevoked(Connection connection, String tenant, Revocation revocation)
      throws SQLException {
    String sql = END + "tenant = ? and (id = ? or (principal = ? and began_at <= ?))";
    Sql.update(connection, sql, tenant, revocation.id(), revocation.id(), revocation.revokedAt());
  }

  static void endLoggedOut(Connection connection, JsonNode logout) throws SQLException {
    ConsoleSessionTable.updateLoggedOut(connection, END, logout);
  }

  static int deleteExpired(Connection connection) throws SQLException {
    return Sql.update(
        connection,
        "delete from client_grant where greatest(began_at, ends_at) < now() - interval '1 day'");
  }

  private static Row read(ResultSet row) throws SQLException {
    return new Row(
        row.getString("id"),
        row.getString("tenant"),
        row.getString("principal"),
        Sql.json(row, "request", ClientGrants.Request.class),
        Sql.json(row, "claims", JsonNode.class),
        Sql.instant(row, "began_at"));
  }
}
