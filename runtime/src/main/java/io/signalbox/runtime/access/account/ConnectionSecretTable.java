package io.signalbox.runtime.access.account;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.UUID;

/**
 * The encrypted values of one principal's connections. As with stored secrets, each value has a key
 * in {@code content_key}, which is rewrapped after a rotation and destroyed with the value.
 *
 * @param principal empty for the gateway's own values
 */
record ConnectionSecretTable(
    Connection connection, ContentKeyStore keys, String tenant, String principal) {

  /** Serializes the principal's changes, including its offboarding, until the transaction ends. */
  ConnectionSecretTable lock() throws SQLException {
    String lock = tenant + "|" + principal;
    Sql.execute(connection, "select pg_advisory_xact_lock(hashtextextended(?, 120))", lock);
    return this;
  }

  Optional<SecretValue> find(String name) throws SQLException {
    String sql =
        """
        select s.key_id, s.ciphertext, k.master, k.wrapped
        from connection_secret s join content_key k on k.persistence_id = s.key_id
        where s.tenant = ? and s.principal = ? and s.name = ?
        """;
    return Sql.queryReadable(
            connection, "connection_secret", sql, keys::decrypt, tenant, principal, name)
        .stream()
        .findFirst();
  }

  void put(String name, SecretValue value) throws SQLException {
    if (!keys.isEnabled()) {
      throw RefusalException.conflict(ContentKeyStore.NO_MASTER_KEY);
    }
    destroy(Optional.of(name));
    String keyId = "connection|" + tenant + "|" + UUID.randomUUID();
    String sql =
        "insert into connection_secret (tenant, principal, name, key_id, ciphertext) values (?, ?, ?, ?, ?)";
    Sql.update(
        connection, sql, tenant, principal, name, keyId, keys.encrypt(connection, keyId, value));
  }

  /** Destroys the named value, or all of the principal's. */
  void destroy(Optional<String> name) throws SQLException {
    String sql =
        """
        with gone as (delete from connection_secret
          where tenant = ? and principal = ? and ? in ('', name) returning key_id)
        delete from content_key where persistence_id = any (array(select key_id from gone))
        """;
    Sql.update(connection, sql, tenant, principal, name.orElse(""));
  }
}
