package io.signalbox.runtime.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.BrowserAccess;
import io.signalbox.protocol.access.BrowserGrant;
import io.signalbox.protocol.access.BrowserTokens;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Stores browser tokens in the database, where every node can find them. Only a token's hash is
 * stored, and its data can be decrypted only with the token.
 */
final class BrowserTokenTable {
  private static final String ACCESS =
      """
      select coalesce((body #> ?::text[])::text, 'null') as browser from resource r
      where r.tenant = %s and kind = ? and namespace = ? and name = ? and deleted_at is null
      order by ordinal desc limit 1
      """;

  /** The recursion reads one index entry per tenant, where a filter by name would read all. */
  private static final String ACCESS_IN_ALL_TENANTS =
      """
      with recursive t (tenant) as (
        select min(tenant) from resource
        union all
        select (select min(tenant) from resource where tenant > t.tenant) from t where t.tenant is not null)
      select browser from t, lateral (%s) latest
      """
          .formatted(ACCESS.formatted("t.tenant"));

  record Row(
      String keyHash,
      Optional<String> team,
      BrowserGrant.Target target,
      String endUser,
      JsonNode data,
      Instant issuedAt) {}

  static void insert(
      Connection connection, String token, BrowserTokens.Request request, Instant expiresAt)
      throws SQLException {
    String sql =
        "insert into browser_token (secret_hash, key_hash, team, kind, name, end_user, data, expires_at)"
            + " values (?, ?, nullif(?, ''), ?, ?, ?, ?, ?)";
    String keyHash = Sha256.hex(request.key().text());
    String team = request.team().orElse("");
    String kind = request.target().kind();
    String name = request.target().name();
    String user = request.endUser();
    byte[] data = cipherOf(token).encrypt(request.data().toString().getBytes(UTF_8));
    Sql.update(
        connection, sql, Sha256.hex(token), keyHash, team, kind, name, user, data, expiresAt);
  }

  /** Returns the token's row, unless it has expired. */
  static Optional<Row> find(Connection connection, String token) throws SQLException {
    return Sql.first(
        connection,
        "select key_hash, team, kind, name, end_user, data, issued_at from browser_token"
            + " where secret_hash = ? and expires_at > now()",
        row ->
            new Row(
                row.getString("key_hash"),
                Sql.optionalText(row, "team"),
                new BrowserGrant.Target(row.getString("kind"), row.getString("name")),
                row.getString("end_user"),
                Sql.parseJson(
                    new String(cipherOf(token).decrypt(row.getBytes("data")), UTF_8),
                    JsonNode.class),
                Sql.instant(row, "issued_at")),
        Sha256.hex(token));
  }

  /** Returns the target's current field {@code browser}, or nothing if the target is deleted. */
  static Optional<BrowserAccess> findAccess(
      Connection connection, String tenant, BrowserGrant.Target target) throws SQLException {
    Location at = Location.of(target);
    return Sql.first(
        connection,
        ACCESS.formatted("?"),
        BrowserTokenTable::readAccess,
        at.path(),
        tenant,
        at.kind(),
        at.namespace(),
        target.name());
  }

  static List<BrowserAccess> findAccessInAllTenants(
      Connection connection, BrowserGrant.Target target) throws SQLException {
    Location at = Location.of(target);
    return Sql.query(
        connection,
        ACCESS_IN_ALL_TENANTS,
        BrowserTokenTable::readAccess,
        at.path(),
        at.kind(),
        at.namespace(),
        target.name());
  }

  static int deleteExpired(Connection connection) throws SQLException {
    return Sql.update(connection, "delete from browser_token where expires_at < now()");
  }

  private static BrowserAccess readAccess(ResultSet row) throws SQLException {
    return row.getString("browser").equals("null")
        ? BrowserAccess.NONE
        : Sql.json(row, "browser", BrowserAccess.class);
  }

  private static ContentCipher cipherOf(String token) {
    return ContentCipher.of(
        HexFormat.of().parseHex(token, BrowserTokens.PREFIX.length(), token.length()));
  }

  /** The place of the field {@code browser} in the catalog. A crew is stored as a workflow. */
  private record Location(String kind, String namespace, String path) {
    static Location of(BrowserGrant.Target target) {
      String crew = WorkflowCatalog.CREW_DEFINITION.substring(1).replace('/', ',');
      return target.kind().equals(ResourceId.CREW)
          ? new Location(ResourceId.WORKFLOW, InternalTools.CREWS, "{" + crew + ",browser}")
          : new Location(ResourceId.AGENT, "", "{browser}");
    }
  }
}
