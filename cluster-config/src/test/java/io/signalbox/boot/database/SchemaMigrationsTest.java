package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.cluster.NodeRegistry;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class SchemaMigrationsTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();

  private static void start(String url, String password) throws IOException {
    SchemaMigrations.run(new DatabaseAddress(url, DATABASE.user(), password));
  }

  @Test
  void aWrongPasswordEndsTheStartAtOnce() {
    assertThatThrownBy(() -> start(DATABASE.url(), "wrong"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("rejected the connection as " + DATABASE.user());
  }

  @Test
  void gatewaysInTwoSchemasOfOneDatabaseWorkSideBySide() throws Exception {
    try (NodeRegistry _ = registerIn("staging");
        NodeRegistry _ = registerIn("production");
        Connection connection =
            DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password());
        ResultSet counts =
            connection
                .createStatement()
                .executeQuery(
                    "select (select count(*) from staging.cluster_node), (select count(*) from production.cluster_node)")) {
      assertThat(counts.next()).isTrue();
      assertThat(List.of(counts.getInt(1), counts.getInt(2))).containsExactly(1, 1);
    }
  }

  /** Migration 220 locks the two tables in the opposite order. */
  @Test
  @Tag("long")
  @Timeout(240)
  void aMigrationGivesWayToARunningNode() throws Exception {
    String url = new DatabaseAddress(DATABASE.url(), "", "").with("currentSchema", "busy").url();
    SchemaMigrations.configure()
        .dataSource(url, DATABASE.user(), DATABASE.password())
        .schemas("busy")
        .target("215")
        .load()
        .migrate();
    FutureTask<Boolean> upgrade =
        new FutureTask<>(
            () -> {
              start(url, DATABASE.password());
              return true;
            });
    try (Connection node = DriverManager.getConnection(url, DATABASE.user(), DATABASE.password())) {
      node.setAutoCommit(false);
      Sql.execute(node, "select from schedule");
      Thread.startVirtualThread(upgrade);
      awaitLockWait(node, upgrade, "relation = 'schedule'::regclass");
      Sql.execute(node, "select from run_view");
      node.commit();

      // A concurrent index build cannot be rolled back, so it must outwait an older snapshot.
      node.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      awaitLockWait(
          node,
          upgrade,
          "locktype = 'virtualxid' and waitstart < clock_timestamp() - interval '1 s'");
    }
    assertThat(upgrade.get()).isTrue();
  }

  private static void awaitLockWait(Connection node, Future<?> upgrade, String condition)
      throws SQLException {
    while (!Sql.exists(node, "select from pg_locks where not granted and " + condition)) {
      assertThat(Blocking.awaitDone(upgrade, Duration.ofMillis(20))).isFalse();
    }
  }

  private static NodeRegistry registerIn(String schema) throws Exception {
    String url = new DatabaseAddress(DATABASE.url(), "", "").with("currentSchema", schema).url();
    start(url, DATABASE.password());
    NodeRegistry registry =
        new NodeRegistry(
            () -> DriverManager.getConnection(url, DATABASE.user(), DATABASE.password()),
            schema,
            schema,
            "");
    registry.register();
    return registry;
  }

  @Test
  void aMissingDatabaseEndsTheStartAtOnce() {
    String url = DATABASE.url().replaceFirst("/[^/?]+(\\?|$)", "/nowhere$1");
    assertThatThrownBy(() -> start(url, DATABASE.password()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("nowhere");
  }
}
