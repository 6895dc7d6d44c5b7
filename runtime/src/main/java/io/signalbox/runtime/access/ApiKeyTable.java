package io.signalbox.runtime.access;

import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.journal.UnreadableRows;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Stores API keys in the database. Only the hash of a secret is stored. */
final class ApiKeyTable {
  private static final int MAX_LISTED = 500;

  private ApiKeyTable() {}

  /** Returns the holder of the key with this hash, unless the key is expired or revoked. */
  static Optional<Principal> findHolder(Connection connection, String hash) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select tenant, principal, roles, scopes from api_key where secret_hash = ?"
                + " and revoked_at is null and (expires_at is null or expires_at > now())")) {
      statement.setString(1, hash);
      try (ResultSet row = statement.executeQuery()) {
        return row.next()
            ? Optional.of(
                new Principal(
                    row.getString(1),
                    row.getString(2),
                    roles(row.getArray(3)),
                    false,
                    KeyScopeCodec.decode(row.getString(4)).map(it -> new Permissions(List.of(it))),
                    Optional.empty()))
            : Optional.empty();
      }
    }
  }

  /** Returns whether the key has been rotated. */
  static boolean isReplaced(Connection connection, String hash) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select exists (select 1 from api_key where secret_hash = ?"
                + " and replaced_by is not null)")) {
      statement.setString(1, hash);
      try (ResultSet row = statement.executeQuery()) {
        return row.next() && row.getBoolean(1);
      }
    }
  }

  static void insert(Connection connection, String tenant, AccessCommand.Key key, String hash)
      throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "insert into api_key (tenant, id, principal, roles, secret_hash, created_at,"
                + " expires_at, scopes) values (?, ?, ?, ?, ?, ?, ?, ?::jsonb)")) {
      statement.setString(1, tenant);
      statement.setString(2, key.id());
      statement.setString(3, key.principal());
      statement.setArray(
          4, connection.createArrayOf("text", key.roles().stream().sorted().toArray()));
      statement.setString(5, hash);
      statement.setTimestamp(6, Timestamp.from(key.createdAt()));
      statement.setTimestamp(7, key.expires().map(Timestamp::from).orElse(null));
      statement.setString(8, key.scopes().map(KeyScopeCodec::encode).orElse(null));
      statement.executeUpdate();
    }
  }

  /** Returns and locks the key, unless it is expired or revoked. */
  static Optional<AccessCommand.Key> findForUpdate(Connection connection, String tenant, String id)
      throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select id, principal, roles, created_at, expires_at, scopes from api_key"
                + " where tenant = ? and id = ? and revoked_at is null"
                + " and (expires_at is null or expires_at > now()) for update")) {
      statement.setString(1, tenant);
      statement.setString(2, id);
      try (ResultSet row = statement.executeQuery()) {
        return row.next() ? Optional.of(readKey(row)) : Optional.empty();
      }
    }
  }

  /** Records the key's successor and sets its expiry, which is never moved to a later time. */
  static void replace(
      Connection connection, String tenant, String id, String successorId, Instant expiresAt)
      throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "update api_key set replaced_by = ?, expires_at = least(expires_at, ?)"
                + " where tenant = ? and id = ?")) {
      statement.setString(1, successorId);
      statement.setTimestamp(2, Timestamp.from(expiresAt));
      statement.setString(3, tenant);
      statement.setString(4, id);
      statement.executeUpdate();
    }
  }

  /** Returns the roles of a principal's expired and revoked keys, unless it has a valid key. */
  static Set<String> formerRolesOf(Connection connection, String tenant, String principal)
      throws SQLException {
    return queryRoles(
        connection,
        "with held as (select * from api_key where tenant = ? and principal = ?)"
            + " select distinct unnest(roles) from held where not exists (select 1 from held"
            + " where revoked_at is null and (expires_at is null or expires_at > now()))",
        tenant,
        principal);
  }

  /** Returns all roles that a principal has through its keys. */
  static Set<String> rolesOf(Connection connection, String tenant, String principal)
      throws SQLException {
    return queryRoles(
        connection,
        "select distinct unnest(roles) from api_key where tenant = ? and principal = ?"
            + " and revoked_at is null and (expires_at is null or expires_at > now())",
        tenant,
        principal);
  }

  private static Set<String> queryRoles(
      Connection connection, String sql, String tenant, String principal) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setString(1, tenant);
      statement.setString(2, principal);
      Set<String> all = new HashSet<>();
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          all.add(row.getString(1));
        }
      }
      return all;
    }
  }

  private static AccessCommand.Key readKey(ResultSet row) throws SQLException {
    return new AccessCommand.Key(
        row.getString(1),
        row.getString(2),
        roles(row.getArray(3)),
        row.getTimestamp(4).toInstant(),
        Optional.ofNullable(row.getTimestamp(5)).map(Timestamp::toInstant),
        KeyScopeCodec.decode(row.getString(6)));
  }

  /** Lists the keys that are not revoked, newest first. */
  static AccessCommand.Reply.Keys list(Connection connection, String tenant) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select id, principal, roles, created_at, expires_at, scopes from api_key where tenant"
                + " = ? and revoked_at is null order by created_at desc, id limit ?")) {
      statement.setString(1, tenant);
      statement.setInt(2, MAX_LISTED);
      List<AccessCommand.Key> keys = new ArrayList<>();
      List<String> unreadable = new ArrayList<>();
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          String id = row.getString(1);
          UnreadableRows.read("api_key", id, () -> readKey(row))
              .ifPresentOrElse(keys::add, () -> unreadable.add(id));
        }
      }
      return new AccessCommand.Reply.Keys(keys, unreadable);
    }
  }

  static boolean revoke(Connection connection, String tenant, String id) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "update api_key set revoked_at = now()"
                + " where tenant = ? and id = ? and revoked_at is null")) {
      statement.setString(1, tenant);
      statement.setString(2, id);
      return statement.executeUpdate() == 1;
    }
  }

  /**
   * Truncates a time to the database's precision, so that the value returned now equals the value
   * read later.
   */
  static Instant truncateToMicros(Instant time) {
    return time.truncatedTo(java.time.temporal.ChronoUnit.MICROS);
  }

  private static Set<String> roles(Array array) throws SQLException {
    return Set.of((String[]) array.getArray());
  }
}
