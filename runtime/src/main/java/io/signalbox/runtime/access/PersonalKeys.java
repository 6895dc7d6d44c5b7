package io.signalbox.runtime.access;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.ApiKey;
import io.signalbox.protocol.access.Role;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates the keys that people make for themselves. A key that is made with a token has the roles
 * to which the person is currently mapped. A key that is made with another key has that key's
 * roles, expires no later, and is revoked with it. Neither is a member by default or an
 * administrator.
 */
final class PersonalKeys {
  private static final int MAX_KEYS = 20;

  private record Parent(
      String id, Set<String> roles, boolean hasMappedRoles, Optional<Instant> expires) {}

  /** Returns the roles that a personal key has in place of these. */
  static Set<String> rolesFrom(Set<String> roles) {
    return Stream.concat(Stream.of(Role.EXTERNAL), roles.stream())
        .filter(it -> !it.equals(Role.OPERATOR))
        .map(it -> it.equals(Role.ADMIN) ? Role.MEMBER : it)
        .collect(Collectors.toSet());
  }

  /**
   * Stores a personal key within the limits of the credential that asks for it.
   *
   * @param credential the hash of that credential
   */
  static ApiKey.Issued create(
      Connection connection, String tenant, ApiKey wanted, String secret, String credential)
      throws SQLException {
    String person = wanted.principal();
    PersonTable.ensure(connection, tenant, person);
    // The lock orders this request with others of the same person, and with offboarding.
    String sql = "select 1 from person where tenant = ? and principal = ? for update";
    Sql.execute(connection, sql, tenant, person);
    if (count(connection, tenant, person) >= MAX_KEYS) {
      throw RefusalException.conflict(
          "%s has %d personal keys, which is the limit. Revoke one with DELETE /v1/me/keys/ID."
              .formatted(person, MAX_KEYS));
    }
    Optional<Parent> parent = findParent(connection, credential);
    if (parent.isPresent()
        && ApiKeyTable.findForUpdate(connection, tenant, parent.get().id()).isEmpty()) {
      throw RefusalException.conflict("The key of this request is no longer valid. Sign in again.");
    }
    Optional<Instant> latest = parent.flatMap(Parent::expires);
    if (latest.isPresent() && wanted.expires().filter(latest.get()::isBefore).isPresent()) {
      String message =
          "must not be after " + latest.get() + ", when the key of this request expires";
      throw new RefusalException(
          new Refusal.Invalid(
              "/expires " + message, List.of(new ValidationError("/expires", message))));
    }
    boolean isAdminKey = parent.isEmpty() && AdminCredential.is(tenant, person);
    Set<String> roles =
        parent.map(Parent::roles).orElse(isAdminKey ? Set.of(Role.MEMBER) : Set.of());
    ApiKey key =
        new ApiKey(
            wanted.id(),
            person,
            rolesFrom(roles),
            wanted.createdAt(),
            wanted.expires().or(() -> latest),
            wanted.scopes(),
            wanted.label(),
            true,
            Optional.empty());
    ApiKeyTable.insert(connection, tenant, key, Sha256.hex(secret));
    String setParent =
        "update api_key set parent = nullif(?, ''), mapped_roles = ? where tenant = ? and id = ?";
    boolean isMapped = parent.map(Parent::hasMappedRoles).orElse(!isAdminKey);
    Sql.update(
        connection, setParent, parent.map(Parent::id).orElse(""), isMapped, tenant, key.id());
    return new ApiKey.Issued(key, secret);
  }

  private static int count(Connection connection, String tenant, String person)
      throws SQLException {
    String sql =
        "select count(*) as keys from api_key where tenant = ? and principal = ? and personal and "
            + ApiKeyTable.VALID;
    return Sql.single(connection, sql, row -> row.getInt("keys"), tenant, person);
  }

  /** Finds the key that is the credential, or with which its console session began. */
  private static Optional<Parent> findParent(Connection connection, String credential)
      throws SQLException {
    String sql =
        """
        select id, roles, lapsed_roles, personal, mapped_roles, expires_at from api_key
        where secret_hash in (?, (select key_hash from console_session where secret_hash = ?))
        """;
    Sql.RowMapper<Parent> mapper =
        row ->
            new Parent(
                row.getString("id"),
                ApiKeyTable.heldRoles(row),
                row.getBoolean("mapped_roles"),
                Sql.optionalInstant(row, "expires_at"));
    return Sql.first(connection, sql, mapper, credential, credential);
  }
}
