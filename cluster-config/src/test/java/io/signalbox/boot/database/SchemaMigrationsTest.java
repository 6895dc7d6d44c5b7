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
import org.flywaydb.core.api.MigrationInfo;
import org.flywaydb.core.api.configuration.FluentConfiguration;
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
    String url = migrateTo("busy", "215");
    FutureTask<Boolean> upgrade = upgrade(url);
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

  @Test
  @Timeout(240)
  void aCancelledIndexBuildIsRunAgainByAWaitingNodeOrTheNextStart() throws Exception {
    String url = migrateTo("cancelled", "330");
    // A build that obeyed this timeout would never be seen waiting for a second.
    String impatient = new DatabaseAddress(url, "", "").with("options", "-clock_timeout=300").url();
    String building = "locktype = 'virtualxid' and waitstart < clock_timestamp() - interval '1 s'";
    String cancel = "select pg_cancel_backend(pid) from pg_locks where not granted and " + building;
    String invalid =
        "select from pg_index where not indisvalid and indrelid = 'problem_occurrence'::regclass";
    try (Connection admin = open(url)) {
      try (Connection backup = open(url)) {
        backup.setAutoCommit(false);
        backup.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        Sql.execute(backup, "select 1");
        FutureTask<Boolean> first = upgrade(impatient);
        Thread.startVirtualThread(first);
        awaitLockWait(admin, first, building);
        FutureTask<Boolean> second = upgrade(impatient);
        Thread.startVirtualThread(second);
        String waiting =
            "select from pg_stat_activity where query like 'SELECT pg_try_advisory_lock%'";
        while (!Sql.exists(admin, waiting)) {
          assertThat(Blocking.awaitDone(second, Duration.ofMillis(20))).isFalse();
        }

        Sql.execute(admin, cancel);
        assertThatThrownBy(first::get).hasMessageContaining("canceling statement");
        awaitLockWait(admin, second, building);
        Sql.execute(admin, cancel);
        assertThatThrownBy(second::get).hasMessageContaining("canceling statement");
      }
      assertThat(Sql.exists(admin, "select from flyway_schema_history where not success")).isTrue();
      assertThat(Sql.exists(admin, invalid)).isTrue();

      start(url, DATABASE.password());
      assertThat(Sql.exists(admin, invalid)).isFalse();
      Sql.execute(admin, "select 'problem_occurrence_subject'::regclass");

      Sql.update(admin, "update flyway_schema_history set checksum = 1 where version = '331'");
      assertThatThrownBy(() -> start(url, DATABASE.password())).hasMessageContaining("checksum");
    }
  }

  /** Each migration loses its connection once, after its last statement and before its record. */
  @Test
  @Tag("long")
  @Timeout(600)
  void everyMigrationSinceRelease05CanBeInterrupted() throws Exception {
    String url = migrateTo("interrupted", "190");
    MigrationInfo[] pending = flyway(url, "interrupted").load().info().pending();
    assertThat(pending).isNotEmpty();
    try (Connection admin = open(url)) {
      Sql.execute(
          admin,
          """
          create sequence records;
          create function interrupt() returns trigger language plpgsql as $$
          begin
            if nextval('records') % 2 = 1 then
              perform pg_terminate_backend(pg_backend_pid());
            end if;
            return new;
          end $$;
          create trigger interrupt before insert on flyway_schema_history
            for each row execute function interrupt()
          """);
      String recorded = "select from flyway_schema_history where version = ?";
      for (MigrationInfo migration : pending) {
        assertThatThrownBy(() -> start(url, DATABASE.password())).isInstanceOf(IOException.class);
        assertThat(Sql.exists(admin, recorded, migration.getVersion().getVersion())).isFalse();
      }
    }
    start(url, DATABASE.password());
    assertThat(flyway(url, "interrupted").load().info().pending()).isEmpty();
  }

  /** Returns the URL of a new schema at this version. */
  private static String migrateTo(String schema, String version) {
    String url = new DatabaseAddress(DATABASE.url(), "", "").with("currentSchema", schema).url();
    flyway(url, schema).target(version).load().migrate();
    return url;
  }

  private static FluentConfiguration flyway(String url, String schema) {
    return SchemaMigrations.configure()
        .dataSource(url, DATABASE.user(), DATABASE.password())
        .schemas(schema);
  }

  private static FutureTask<Boolean> upgrade(String url) {
    return new FutureTask<>(
        () -> {
          start(url, DATABASE.password());
          return true;
        });
  }

  private static Connection open(String url) throws SQLException {
    return DriverManager.getConnection(url, DATABASE.user(), DATABASE.password());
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
