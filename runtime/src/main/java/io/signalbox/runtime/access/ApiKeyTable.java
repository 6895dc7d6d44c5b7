package io.signalbox.runtime.access;

import com.google.common.collect.Sets;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.ApiKey;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.KeyFilter;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.TeamNames;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import io.signalbox.runtime.view.PageQuery;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Stores API keys in the database. Only the hash of a secret is stored. */
final class ApiKeyTable {
  /** The condition for a key that can be used. */
  static final String VALID = "revoked_at is null and (expires_at is null or expires_at > now())";

  private static final String DETAILS =
      "principal, roles, lapsed_roles, expires_at, scopes, name, team, issued_by, personal, last_used_at";
  private static final String COLUMNS = "id, created_at, " + DETAILS;
  private static final String PAYER =
      "coalesce(team, substring(principal from '" + TeamNames.IN_PRINCIPAL + "'))";

  private static final String HOLDERS =
      """
      select k.id, secret_hash, expires_at, tenant, principal, k.roles, lapsed_roles, personal, scopes, team, issued_by, mapped_roles, p.groups, p.roles as mapped, coalesce(last_used_at < now() - interval '1 minute', true) as unrecorded
      from api_key k left join lateral (
        select groups, roles, disabled_at from person where tenant = k.tenant and %s
        order by principal = k.principal and disabled_at is not null desc, claims_at desc nulls last limit 1) p on true
      where p.disabled_at is null and %s"""
          .formatted(PersonTable.isSame("principal", "k.principal"), VALID);

  /**
   * The holder of a key.
   *
   * @param isUseUnrecorded whether the stored last use is more than a minute old
   */
  record Holder(Principal principal, boolean isUseUnrecorded, Instant expires) {}

  /**
   * Returns the holder of the key with this hash, unless the key is invalid or the holder disabled.
   */
  static Optional<Holder> findHolder(Connection connection, String hash) throws SQLException {
    return Sql.first(connection, HOLDERS + " and secret_hash = ?", ApiKeyTable::readHolder, hash);
  }

  /** Returns the holders of the valid keys that have one of these hashes or tenants, by hash. */
  static Map<String, Holder> findHolders(
      Connection connection, Set<String> hashes, Set<String> tenants, int limit)
      throws SQLException {
    Map<String, Holder> holders = new HashMap<>();
    String sql =
        HOLDERS
            + " and (secret_hash = any (?) or tenant = any (?)) order by last_used_at desc nulls last limit ?";
    Sql.RowHandler collect =
        row -> {
          String hash = row.getString("secret_hash");
          UnreadableRows.read("api_key", row.getString("id"), () -> readHolder(row))
              .ifPresent(it -> holders.put(hash, it));
        };
    Sql.forEach(connection, sql, collect, hashes, tenants, limit);
    return holders;
  }

  private static Holder readHolder(ResultSet row) throws SQLException {
    String id = row.getString("principal");
    Set<String> roles =
        row.getBoolean("mapped_roles")
            ? PersonalKeys.rolesFrom(PersonTable.texts(row, "mapped"))
            : heldRoles(row);
    var granted = parseScopes(row.getString("scopes")).map(it -> new Permissions(List.of(it)));
    var principal =
        new Principal(row.getString("tenant"), id, roles, false, granted, Optional.empty());
    var issuer = Sql.optionalText(row, "issued_by");
    Membership membership =
        Membership.ofKey(PersonTable.texts(row, "groups"), Sql.optionalText(row, "team"), issuer);
    Instant expiry = Sql.optionalInstant(row, "expires_at").orElse(Instant.MAX);
    return new Holder(principal.with(membership), row.getBoolean("unrecorded"), expiry);
  }

  /**
   * Returns a key's roles without those that its holder had from the identity provider and has
   * lost. The role {@code external} then keeps the key from becoming a member by default.
   */
  static Set<String> heldRoles(ResultSet row) throws SQLException {
    Set<String> roles = PersonTable.texts(row, "roles");
    Set<String> lapsed = PersonTable.texts(row, "lapsed_roles");
    Set<String> held =
        Sets.difference(
            roles, row.getBoolean("personal") ? PersonalKeys.rolesFrom(lapsed) : lapsed);
    return held.equals(roles) ? roles : Sets.union(held, Set.of(Role.EXTERNAL));
  }

  /** Gives the valid key of a team's service to a person of that team, and returns it. */
  static Optional<ApiKey> giveToPerson(
      Connection connection, String tenant, ApiKey key, String hash) throws SQLException {
    return Sql.first(
        connection,
        """
        update api_key set principal = ?, team = ?, roles = ?, scopes = nullif(?, '')::jsonb
        where tenant = ? and secret_hash = ? and team is null and %s = ? and %s returning %s
        """
            .formatted(PAYER, VALID, COLUMNS),
        ApiKeyTable::readKey,
        key.principal(),
        key.label().team().orElse(""),
        PersonTable.array(key.roles()),
        key.scopes().map(it -> Json.tree(it).toString()).orElse(""),
        tenant,
        hash,
        key.label().team().orElse(""));
  }

  static int recordUse(Connection connection, String hash) throws SQLException {
    String sql =
        """
        update api_key set last_used_at = now() where secret_hash =
          (select secret_hash from api_key where secret_hash = ? for update skip locked)
        """;
    return Sql.update(connection, sql, hash);
  }

  /** Returns whether a key with this hash is stored, even if it is revoked or expired. */
  static boolean exists(Connection connection, String hash) throws SQLException {
    return Sql.exists(connection, "select 1 from api_key where secret_hash = ?", hash);
  }

  /** Reports the use of an expired or revoked key. */
  static int reportRefusal(Connection connection, String hash, RefusalQueue refusals)
      throws SQLException {
    String sql =
        "select tenant, principal, %s as team, revoked_at is null as is_expired from api_key where secret_hash = ? and not (%s)"
            .formatted(PAYER, VALID);
    record Refused(String tenant, Owner owner, String code) {}
    Sql.RowMapper<Refused> mapper =
        row ->
            new Refused(
                row.getString("tenant"),
                new Owner(
                    row.getString("principal"), Sql.optionalText(row, "team"), Optional.empty()),
                row.getBoolean("is_expired") ? RefusalQueue.KEY_EXPIRED : RefusalQueue.KEY_REVOKED);
    List<Refused> found = Sql.query(connection, sql, mapper, hash);
    found.forEach(it -> refusals.addOfSender(it.tenant(), it.owner(), it.code()));
    return found.size();
  }

  /** Returns whether the key has been rotated. */
  static boolean isReplaced(Connection connection, String hash) throws SQLException {
    String sql = "select 1 from api_key where secret_hash = ? and replaced_by is not null";
    return Sql.exists(connection, sql, hash);
  }

  /** Returns false if another key has this hash, which a generated secret never has. */
  static boolean insert(Connection connection, String tenant, ApiKey key, String hash)
      throws SQLException {
    return Sql.update(
            connection,
            """
        insert into api_key (tenant, id, principal, roles, secret_hash, created_at, expires_at, scopes,
          name, team, personal, issued_by)
        values (?, ?, ?, ?, ?, ?, nullif(?, '')::timestamptz, nullif(?, '')::jsonb,
          nullif(?, ''), nullif(?, ''), ?, ?)
        on conflict (secret_hash) do nothing
        """,
            tenant,
            key.id(),
            key.principal(),
            PersonTable.array(key.roles()),
            hash,
            key.createdAt(),
            key.expires().map(it -> it.toString().replace("+", "")).orElse(""),
            key.scopes().map(it -> Json.tree(it).toString()).orElse(""),
            key.label().name().orElse(""),
            key.label().team().orElse(""),
            key.personal(),
            key.label().issuedBy())
        > 0;
  }

  /** Returns and locks the key, unless it is expired or revoked. */
  static Optional<ApiKey> findForUpdate(Connection connection, String tenant, String id)
      throws SQLException {
    String sql =
        "select %s from api_key where tenant = ? and id = ? and %s for update"
            .formatted(COLUMNS, VALID);
    return Sql.first(connection, sql, ApiKeyTable::readKey, tenant, id);
  }

  /** Records the key's successor and sets its expiry, which is never moved to a later time. */
  static void replace(
      Connection connection, String tenant, String id, String successorId, Instant expiresAt)
      throws SQLException {
    String update =
        "update api_key set replaced_by = ?, expires_at = least(expires_at, ?)"
            + " where tenant = ? and id = ?";
    Sql.update(connection, update, successorId, expiresAt, tenant, id);
    String inherit =
        """
        update api_key k set parent = old.parent, mapped_roles = old.mapped_roles from api_key old
        where k.tenant = ? and k.id = ? and old.tenant = k.tenant and old.id = ?
        """;
    Sql.update(connection, inherit, tenant, successorId, id);
    String sql = "update api_key set parent = ? where tenant = ? and parent = ?";
    Sql.update(connection, sql, successorId, tenant, id);
  }

  /** Returns the roles of a principal's expired and revoked keys, unless it has a valid key. */
  static Set<String> formerRolesOf(Connection connection, String tenant, String principal)
      throws SQLException {
    String sql =
        "with held as (select * from api_key where tenant = ? and principal = ? and not personal)"
            + " select distinct unnest(roles) as role from held where not exists (select 1 from held where "
            + VALID
            + ")";
    return queryRoles(connection, sql, tenant, principal);
  }

  /** Returns all roles that a principal has through the keys that it was given. */
  static Set<String> rolesOf(Connection connection, String tenant, String principal)
      throws SQLException {
    String sql =
        "select distinct role from api_key, unnest(roles || case when roles && lapsed_roles then '{external}'::text[] end) role"
            + " where role <> all (lapsed_roles) and tenant = ? and principal = ?"
            + " and not personal and "
            + VALID;
    return queryRoles(connection, sql, tenant, principal);
  }

  private static Set<String> queryRoles(
      Connection connection, String sql, String tenant, String principal) throws SQLException {
    return new HashSet<>(
        Sql.query(connection, sql, row -> row.getString("role"), tenant, principal));
  }

  private static ApiKey readKey(ResultSet row) throws SQLException {
    var issuer = Sql.optionalText(row, "issued_by");
    return new ApiKey(
        row.getString("id"),
        row.getString("principal"),
        heldRoles(row),
        Sql.instant(row, "created_at"),
        Sql.optionalInstant(row, "expires_at"),
        parseScopes(row.getString("scopes")),
        new ApiKey.Label(Sql.optionalText(row, "name"), Sql.optionalText(row, "team"), issuer),
        row.getBoolean("personal"),
        Sql.optionalInstant(row, "last_used_at"));
  }

  /** Lists the keys that are not revoked, newest first. */
  static ApiKey.Page list(Connection connection, String tenant, KeyFilter filter)
      throws SQLException {
    PageQuery query = new PageQuery("api_key", "created_at", tenant);
    query.where("revoked_at is null");
    query.where(new VisibilitySql("principal", PAYER, "null::text").spending(filter.visibility()));
    filter.id().ifPresent(it -> query.where("id = ?", it));
    filter.principal().ifPresent(it -> query.where(PersonTable.isSame("principal", "?"), it, it));
    filter.team().ifPresent(it -> query.where(PAYER + " = ?", it));
    String contains = "strpos(lower(concat_ws(' ', id, name, principal)), lower(?)) > 0";
    filter.text().ifPresent(it -> query.where(contains, it));
    return query.read(
        connection,
        DETAILS,
        filter.limit(),
        filter.after(),
        ApiKeyTable::readKey,
        (keys, next, unreadable) -> new ApiKey.Page(keys, unreadable, next));
  }

  /** Revokes a key and the personal keys that were created with it, directly or not. */
  static boolean revoke(Connection connection, String tenant, String id) throws SQLException {
    String sql =
        """
        with recursive doomed as (
          select tenant, id from api_key where tenant = ? and id = ? and revoked_at is null
          union select k.tenant, k.id from api_key k join doomed d on k.tenant = d.tenant and k.parent = d.id)
        update api_key set revoked_at = now()
        where (tenant, id) in (select tenant, id from doomed) and revoked_at is null
        """;
    return Sql.update(connection, sql, tenant, id) > 0;
  }

  /**
   * Truncates a time to the database's precision, so that the value returned now equals the value
   * read later.
   */
  static Instant truncateToMicros(Instant time) {
    return time.truncatedTo(java.time.temporal.ChronoUnit.MICROS);
  }

  private static Optional<Set<Grant>> parseScopes(@Nullable String text) {
    return Optional.ofNullable(text).map(it -> Set.of(Sql.parseJson(it, Grant[].class)));
  }
}
