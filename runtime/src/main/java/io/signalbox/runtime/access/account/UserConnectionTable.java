package io.signalbox.runtime.access.account;

import io.signalbox.protocol.account.ConnectionKey;
import io.signalbox.protocol.account.UserConnection;
import io.signalbox.protocol.account.UserConnectionStore.Stored;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Reads and deletes the rows of {@code user_connection}. */
public final class UserConnectionTable {
  /** The prefix of the name under which a connection's tokens are stored. */
  static final String TOKENS = "tokens|";

  private UserConnectionTable() {}

  /** Reads the facts in a row that has all of the table's columns. */
  public static UserConnection read(ResultSet row) throws SQLException {
    return new UserConnection(
        new ConnectionKey(
            row.getString("tenant"), row.getString("principal"), row.getString("server")),
        row.getString("id"),
        row.getString("account"),
        row.getString("binding"),
        UserConnection.State.valueOf(row.getString("state")),
        new UserConnection.Scopes(Sql.texts(row, "scopes"), Sql.texts(row, "missing_scopes")),
        Sql.instant(row, "connected_at"),
        Sql.optionalInstant(row, "last_used_at"),
        Optional.ofNullable(row.getString("renewal_error")));
  }

  /** One statement reads tokens with their key and version, so a renewal cannot separate them. */
  static List<Stored> load(
      Connection connection, ContentKeyStore keys, String condition, Object... parameters)
      throws SQLException {
    String sql =
        """
        select c.*, s.ciphertext, k.master, k.wrapped from user_connection c
        join connection_secret s using (tenant, principal)
        join content_key k on k.persistence_id = s.key_id
        left join person p using (tenant, principal)
        where s.name = '%s' || server and %s
        """
            .formatted(TOKENS, condition);
    return Sql.queryReadable(
        connection,
        "user_connection",
        sql,
        row -> new Stored(read(row), keys.decrypt(row), row.getLong("version")),
        parameters);
  }

  /**
   * Destroys a principal's connection to one server or to all, and returns the tokens to revoke.
   */
  public static List<Stored> delete(
      Connection connection,
      ContentKeyStore keys,
      String tenant,
      String principal,
      Optional<String> server)
      throws SQLException {
    var secrets = new ConnectionSecretTable(connection, keys, tenant, principal).lock();
    String condition = "tenant = ? and principal = ? and ? in ('', server)";
    List<Stored> deleted = load(connection, keys, condition, tenant, principal, server.orElse(""));
    for (String table : List.of("user_connection", "mcp_account_offer")) {
      String sql = "delete from " + table + " where " + condition;
      Sql.update(connection, sql, tenant, principal, server.orElse(""));
    }
    secrets.destroy(server.map(TOKENS::concat));
    return deleted;
  }
}
