package io.signalbox.boot.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.account.ConnectionKey;
import io.signalbox.protocol.account.UserConnection;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.access.account.JdbcUserConnectionStore;
import io.signalbox.runtime.catalog.NodeCatalog;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.MasterKeyCheck;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that stored secrets and tokens follow the rotation of the master key and stay within a
 * tenant.
 */
class SecretRotationTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final String OLD = "ab".repeat(32);
  private static final String NEW = "cd".repeat(32);
  private static final SecretValue VALUE = new SecretValue("the-value");

  private static Config keyFile(Path folder, String... keys) throws IOException {
    Path file = Files.write(Files.createTempFile(folder, "master", ".key"), List.of(keys));
    return ConfigFactory.parseMap(
        Map.of(
            EntityKeyExchange.KEY_FILE,
            file.toString(),
            "signalbox.runtime.erasure.lost-keys",
            List.of()));
  }

  private static Catalog.Saved put(ContentKeyStore keys) {
    return new CatalogHarness(TestCatalogs.open(DATABASE.database(), List.of(), keys))
        .ask(it -> it.putSecret("acme", "key", VALUE, Optional.empty()));
  }

  private static List<Optional<SecretValue>> read(Config config, String tenant) {
    NodeCatalog catalog =
        TestCatalogs.open(DATABASE.database(), List.of(), ContentKeyStore.of(config));
    return Blocking.await(catalog.tenantRules().connections().load(tenant))
        .secrets()
        .values()
        .stream()
        .map(StoredSecret::value)
        .toList();
  }

  @Test
  void aSecretSurvivesTheRotationOfTheMasterKey(@TempDir Path folder) throws Exception {
    Config onlyNew = keyFile(folder, NEW);
    ContentKeyStore both = ContentKeyStore.of(keyFile(folder, NEW, OLD));
    assertThatThrownBy(() -> put(ContentKeyStore.disabled())).isInstanceOf(RefusalException.class);
    assertThat(put(ContentKeyStore.of(keyFile(folder, OLD))).created()).isTrue();
    assertThat(read(onlyNew, "acme")).containsExactly(Optional.empty());

    try (Connection connection = DATABASE.database().pool().getConnection()) {
      assertThatThrownBy(() -> MasterKeyCheck.run(connection, onlyNew))
          .isInstanceOf(IOException.class);
      DATABASE.database().callBlocking(it -> both.rewrap(it, 10));
      MasterKeyCheck.run(connection, onlyNew);
    }

    assertThat(read(onlyNew, "acme")).containsExactly(Optional.of(VALUE));
    assertThat(read(onlyNew, "globex")).isEmpty();
  }

  @Test
  void aConnectionSurvivesTheRotationOfTheMasterKey(@TempDir Path folder) throws Exception {
    UserConnection connection = connect("rotated", keyFile(folder, OLD));
    var onlyNew = connections(keyFile(folder, NEW));
    assertThat(onlyNew.find(connection.key())).isEmpty();

    ContentKeyStore both = ContentKeyStore.of(keyFile(folder, NEW, OLD));
    DATABASE.database().callBlocking(it -> both.rewrap(it, 10));

    assertThat(onlyNew.find(connection.key()).orElseThrow().tokens()).isEqualTo(VALUE);
  }

  @Test
  void aNewTokenReloadsOnlyTheAccounts(@TempDir Path folder) throws Exception {
    var cache = TestCatalogs.open(DATABASE.database(), List.of()).tenantRules();
    connect("busy", keyFile(folder, NEW));
    var before = Blocking.await(cache.load("busy"));

    UserConnection next = connect("busy", keyFile(folder, NEW));
    var after = Blocking.await(cache.load("busy", before.version() + 1));

    assertThat(after.accounts().orElseThrow().connections()).containsValue(next);
    assertThat(after.accessRules()).isSameAs(before.accessRules());
  }

  @Test
  void aConnectionChangesOnlyTogetherWithItsAuditEntry(@TempDir Path folder) throws Exception {
    Config config = keyFile(folder, NEW);
    var store = connections(config);
    ConnectionKey key = connect("audited", config).key();
    var stored = store.find(key).orElseThrow();
    try (Connection connection = DATABASE.database().pool().getConnection()) {
      Sql.execute(
          connection, "alter table audit_outbox add constraint broken check (false) not valid");
      try {
        assertThatThrownBy(() -> connect("audited", config)).isInstanceOf(RefusalException.class);
        assertThatThrownBy(() -> store.expire(stored)).isInstanceOf(RefusalException.class);
        assertThatThrownBy(() -> store.delete(key)).isInstanceOf(RefusalException.class);
      } finally {
        Sql.execute(connection, "alter table audit_outbox drop constraint broken");
      }
      assertThat(store.find(key)).contains(stored);

      store.expire(stored);
      assertThat(store.delete(key)).isPresent();
      String sql =
          "select notes::json #>> '{0,action}' as action from audit_outbox where notes like '%audited%' order by stored_at";
      assertThat(Sql.query(connection, sql, row -> row.getString("action")))
          .containsExactly("connection.connect", "connection.expire", "connection.disconnect");
    }
  }

  private static JdbcUserConnectionStore connections(Config config) {
    return new JdbcUserConnectionStore(DATABASE.database(), ContentKeyStore.of(config), "");
  }

  private static UserConnection connect(String tenant, Config config) {
    var connection =
        new UserConnection(
            new ConnectionKey(tenant, "user:ann", "tracker"),
            UUID.randomUUID().toString(),
            "ann",
            "binding",
            UserConnection.State.ACTIVE,
            new UserConnection.Scopes(List.of(), List.of()),
            Instant.EPOCH,
            Optional.empty(),
            Optional.empty());
    connections(config).save(connection, VALUE, false);
    return connection;
  }
}
