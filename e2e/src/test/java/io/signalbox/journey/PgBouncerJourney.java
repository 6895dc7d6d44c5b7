package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.signalbox.bench.kit.BenchPostgres.DatabaseHandle;
import io.signalbox.bench.kit.PgBouncer;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.database.DatabaseAddress;
import io.signalbox.boot.database.DatabaseSessions;
import io.signalbox.boot.database.SchemaMigrations;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The gateway reaches its database only through a real PgBouncer in transaction mode. */
@Timeout(240)
class PgBouncerJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  @Test
  void connectionsShareOneSessionAndLeaveNothingInIt(@TempDir Path folder) throws Exception {
    try (PgBouncer pooler = start(folder, direct(), "default_pool_size = 1");
        Connection first = DatabaseSessions.open(address(pooler));
        Connection second = DatabaseSessions.open(address(pooler));
        Connection unpooled = direct().connect()) {
      assertThat(DatabaseSessions.isPooled(first)).isTrue();
      assertThat(DatabaseSessions.isPooled(unpooled)).isFalse();
      for (int round = 0; round < 8; round++) {
        for (Connection connection : List.of(first, second)) {
          connection.setAutoCommit(false);
          try (ResultSet rows = Sql.open(connection, 1, "select generate_series(1, ?)", 2)) {
            assertThat(idleTimeout(connection)).isEqualTo("15s");
            assertThat(List.of(rows.next(), rows.next(), rows.next()))
                .containsExactly(true, true, false);
          }
          connection.setAutoCommit(true);
          assertThat(idleTimeout(connection)).isEqualTo("0");
        }
      }
      assertThat(Sql.exists(first, "select from pg_prepared_statements")).isFalse();
    }
  }

  @Test
  void twoNodesMigrateAtOnceAndLeaveNoLock(@TempDir Path folder) throws Exception {
    try (PgBouncer pooler = start(folder, ownerOfSchema("migrated"))) {
      Callable<Boolean> migration =
          () -> {
            SchemaMigrations.run(address(pooler).with("currentSchema", "migrated"));
            return true;
          };
      for (var result :
          Executors.newVirtualThreadPerTaskExecutor().invokeAll(List.of(migration, migration))) {
        result.get();
      }
      assertThat(direct().queryLongs("select count(*) from migrated.view_offset"))
          .containsExactly(1);
      assertThat(sessionLocks("migrated")).isZero();
    }
  }

  /** Behind a pooler, a node cannot clear the timeout of its role. */
  @Test
  void anIndexBuildThatMeetsTheRolesLockTimeoutIsRunAgain(@TempDir Path folder) throws Exception {
    DatabaseHandle owner = ownerOfSchema("impatient");
    SchemaMigrations.configure()
        .dataSource(owner.url(), owner.user(), owner.password())
        .target("330")
        .load()
        .migrate();
    direct().execute("alter role impatient set lock_timeout = '500ms'");
    try (PgBouncer pooler = start(folder, owner);
        Connection backup =
            DriverManager.getConnection(owner.url(), owner.user(), owner.password())) {
      backup.setAutoCommit(false);
      backup.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      Sql.execute(backup, "select 1");
      FutureTask<Boolean> upgrade =
          new FutureTask<>(
              () -> {
                SchemaMigrations.run(address(pooler));
                return true;
              });
      Thread.startVirtualThread(upgrade);
      // Each attempt creates the index anew.
      String index = "select coalesce(to_regclass('problem_occurrence_subject')::oid::bigint, 0)";
      Set<Long> builds = new HashSet<>();
      while (builds.size() < 2) {
        LongStream.of(owner.queryLongs(index)).filter(it -> it != 0).forEach(builds::add);
        assertThat(Blocking.awaitDone(upgrade, Duration.ofMillis(100))).isFalse();
      }
      backup.commit();
      assertThat(upgrade.get()).isTrue();
      assertThat(owner.queryLongs("select count(*) from pg_index where not indisvalid"))
          .containsExactly(0);
    }
  }

  @Test
  void aMigrationThatCommittedWithoutItsRecordIsNotRunTwice(@TempDir Path folder) throws Exception {
    DatabaseHandle owner = ownerOfSchema("unrecorded");
    SchemaMigrations.configure()
        .dataSource(owner.url(), owner.user(), owner.password())
        .target("324")
        .load()
        .migrate();
    owner.execute(
        """
        create function interrupt() returns trigger language plpgsql as $$
          begin perform pg_terminate_backend(pg_backend_pid()); return new; end $$;
        create constraint trigger interrupt after insert on flyway_schema_history
          initially deferred for each row execute function interrupt()
        """);
    // Migration 330 adds the column, and 331 builds the index.
    String state =
        """
        select (select count(*) from flyway_schema_history where version = '330'),
          (select count(other_subjects) from problem),
          (to_regclass('problem_occurrence_subject') is not null)::int
        """;
    try (PgBouncer pooler = start(folder, owner)) {
      assertThatThrownBy(() -> SchemaMigrations.run(address(pooler)))
          .isInstanceOf(IOException.class);
      assertThat(owner.queryLongs(state)).containsExactly(0, 0, 0);
      owner.execute("drop trigger interrupt on flyway_schema_history");

      SchemaMigrations.run(address(pooler));
      assertThat(owner.queryLongs(state)).containsExactly(1, 0, 1);
    }
  }

  @Test
  void aSchemaOrOptionThatThePoolerDropsEndsTheStart(@TempDir Path folder) throws Exception {
    try (PgBouncer pooler = start(folder, direct())) {
      assertThatThrownBy(() -> SchemaMigrations.run(address(pooler).with("currentSchema", "mine")))
          .hasMessageContaining("alter role current_user set search_path = mine");
      assertThatThrownBy(() -> SchemaMigrations.run(address(pooler).with("options", "-cjit=off")))
          .hasMessageContaining("unsupported startup parameter");
    }
  }

  private static long sessionLocks(String role) throws IOException {
    String sql =
        "select count(*) from pg_locks join pg_stat_activity using (pid)"
            + " where locktype = 'advisory' and state = 'idle' and usename = '%s'".formatted(role);
    return direct().queryLongs(sql)[0];
  }

  private static String idleTimeout(Connection connection) throws SQLException {
    return Sql.single(
        connection,
        "select current_setting(?) as setting",
        it -> it.getString("setting"),
        "idle_in_transaction_session_timeout");
  }

  private static DatabaseHandle ownerOfSchema(String name) throws IOException {
    direct()
        .execute(
            "create role %1$s login password 'pooled'; create schema authorization %1$s; alter role %1$s set search_path = %1$s"
                .formatted(name));
    return new DatabaseHandle(DATABASE.url(), name, "pooled");
  }

  private static PgBouncer start(Path folder, DatabaseHandle target, String... settings)
      throws IOException {
    assumeTrue(PgBouncer.find().isPresent(), "pgbouncer is not installed");
    return PgBouncer.start(folder, target, settings);
  }

  private static DatabaseHandle direct() {
    return new DatabaseHandle(DATABASE.url(), DATABASE.user(), DATABASE.password());
  }

  private static DatabaseAddress address(PgBouncer pooler) {
    DatabaseHandle database = pooler.database();
    return new DatabaseAddress(database.url(), database.user(), database.password());
  }
}
