package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.catalog.Catalog.Saved;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Stores the values of secrets. Each value has a key of its own in {@code content_key}, so the
 * rotation of the master key covers it. Replacing or deleting a secret removes its ciphertext and
 * its key.
 */
final class SecretTable {
  private static final int MAX_SECRETS = 1000;

  /** Stores the value as the secret's next version, unless it equals the current value. */
  static Saved put(
      Connection connection,
      ContentKeyStore keys,
      String tenant,
      String name,
      SecretValue value,
      Optional<List<String>> newOrigins,
      Optional<Principal> caller)
      throws SQLException {
    if (!keys.isEnabled()) {
      throw RefusalException.conflict(ContentKeyStore.NO_MASTER_KEY);
    }

    ResourceRepository.lockAndCheck(connection, tenant, StoredSecret.KIND, "", name);
    Optional<CatalogResource> existing =
        ResourceRepository.findLatest(connection, tenant, StoredSecret.KIND, "", name);
    List<String> earlier = existing.map(SecretTable::originsOf).orElse(List.of());
    List<String> origins = newOrigins.orElse(earlier);
    if (existing.isPresent()
        && origins.equals(earlier)
        && value.equals(read(connection, keys, tenant, List.of(name)).get(name))) {
      return new Saved(existing.get(), false);
    }
    String count = "select count(*) from secret_value where tenant = ?";
    if (existing.isEmpty()
        && Sql.single(connection, count, row -> row.getLong("count"), tenant) >= MAX_SECRETS) {
      throw RefusalException.conflict(
          "The tenant has " + MAX_SECRETS + " secrets, which is the limit. Delete one first.");
    }
    destroy(connection, tenant, name);
    String sql = "insert into secret_value (tenant, name, ciphertext) values (?, ?, ?)";
    Sql.update(
        connection, sql, tenant, name, keys.encrypt(connection, keyPrefix(tenant) + name, value));
    // The random id makes this a new version without revealing anything about the value.
    ObjectNode body = Json.object().put("id", UUID.randomUUID().toString());
    origins.forEach(origin -> body.withArrayProperty("origins").add(origin));
    if (StoredSecret.teamOf(name).isPresent()) {
      var lead = caller.filter(it -> !it.rights().allowsInAllNamespaces("admin:secret:write"));
      body.put("storedBy", lead.map(Principal::id).orElse(Owner.ADMINISTRATORS.principal()));
    }
    return ResourceRepository.put(connection, tenant, StoredSecret.KIND, name, body);
  }

  static void destroy(Connection connection, String tenant, String name) throws SQLException {
    Sql.update(connection, "delete from secret_value where tenant = ? and name = ?", tenant, name);
    Sql.update(
        connection, "delete from content_key where persistence_id = ?", keyPrefix(tenant) + name);
  }

  /** Returns the secrets that have these versions, by name. */
  static Map<String, StoredSecret> load(
      Connection connection,
      ContentKeyStore keys,
      String tenant,
      Map<String, CatalogResource> versions,
      List<String> signingSecrets)
      throws SQLException {
    if (versions.isEmpty()) {
      return Map.of();
    }
    Map<String, SecretValue> values = read(connection, keys, tenant, versions.keySet());
    Map<String, StoredSecret> secrets = new HashMap<>();
    for (CatalogResource it : versions.values()) {
      var value = Optional.ofNullable(values.get(it.name()));
      var storedBy = Optional.ofNullable(it.body().path("storedBy").textValue());
      // A member could otherwise send a hook's secret to their own server, and forge deliveries.
      boolean staysHere = originsOf(it).isEmpty() && signingSecrets.contains(it.name());
      List<String> origins = staysHere ? List.of("the hook that uses it") : originsOf(it);
      secrets.put(it.name(), new StoredSecret(it.version(), value, origins, storedBy));
    }
    return secrets;
  }

  /** One statement reads a value with its key, so a concurrent change cannot separate them. */
  private static Map<String, SecretValue> read(
      Connection connection, ContentKeyStore keys, String tenant, Collection<String> names)
      throws SQLException {
    String sql =
        "select s.tenant, s.name, s.ciphertext, k.master, k.wrapped from secret_value s"
            + " join content_key k on k.persistence_id = ? || s.name"
            + " where s.tenant = ? and s.name = any (?) and k.wrapped is not null";
    Sql.RowMapper<Map.Entry<String, SecretValue>> mapper =
        row -> Map.entry(row.getString("name"), keys.decrypt(row));
    var rows =
        Sql.queryReadable(
            connection, "secret_value", sql, mapper, keyPrefix(tenant), tenant, names);
    return rows.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private static List<String> originsOf(CatalogResource secret) {
    return secret.body().path("origins").valueStream().map(JsonNode::asText).toList();
  }

  private static String keyPrefix(String tenant) {
    return "secret|" + tenant + "|";
  }
}
