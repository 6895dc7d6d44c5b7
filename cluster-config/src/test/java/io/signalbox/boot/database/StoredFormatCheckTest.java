package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.cluster.NodeRegistry;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.ds.PGSimpleDataSource;

/** Older nodes are stand-ins that execute the statements of their releases. */
@Timeout(120)
class StoredFormatCheckTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final String REGISTER =
      "insert into cluster_node (address, incarnation) values ('old:1', 'old:1#1') returning id,"
          + " pg_try_advisory_lock(7420, id)";
  private static final String ADMIT_0_3 =
      "update cluster_node set seen_at = now(), admitted = true where id = ?";
  private static final String ADMIT_0_4 =
      "update cluster_node set seen_at = now(), admitted = true, joined = false where id = ?";

  @BeforeEach
  void startAtThePreviousLevel() throws SQLException {
    try (Connection connection = open(DATABASE.url())) {
      setLevel(connection, FormatLevel.PREVIOUS);
    }
  }

  @Test
  void anUpgradeThatIsNotFinalizedAdmitsOnlyThePreviousRelease() throws SQLException {
    try (Connection connection = open(DATABASE.url())) {
      assertThat(Sql.update(connection, ADMIT_0_4, register(connection))).isOne();
      assertThatThrownBy(() -> Sql.update(connection, ADMIT_0_3, register(connection)))
          .hasMessageContaining("format level 7, which is too new");
    }
  }

  @Test
  void dataThatIsTooNewEndsTheStartBeforeTheMigration() throws SQLException {
    try (Connection connection = open(DATABASE.url())) {
      setLevel(connection, FormatLevel.NEWEST + 1);
    }
    assertThatThrownBy(() -> migrate(DATABASE.url()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("format level " + (FormatLevel.NEWEST + 1));
  }

  @Test
  void aNodeThatStartsDuringAFinalizationWaitsAndIsRefused() throws SQLException {
    FutureTask<NodeRegistry> start =
        new FutureTask<>(
            () -> {
              try (var registry =
                  new NodeRegistry(() -> open(DATABASE.url()), "a:1", "a:1#1", "")) {
                registry.register();
                return registry;
              }
            });
    try (Connection finalizing = open(DATABASE.url())) {
      finalizing.setAutoCommit(false);
      setLevel(finalizing, FormatLevel.NEWEST + 1);
      Thread.startVirtualThread(start);
      String blocked =
          "select 1 from pg_locks where not granted and pg_backend_pid() = any (pg_blocking_pids(pid))";
      while (!Sql.exists(finalizing, blocked)) {
        assertThat(start).isNotDone();
      }
      finalizing.commit();
    }
    assertThatThrownBy(start::get).hasMessageContaining("too new for this release");
  }

  @Test
  void theSchemaOfAnOldReleaseIsNotMigratedWhileItsNodeRuns() throws SQLException {
    String url = new DatabaseAddress(DATABASE.url(), "", "").with("currentSchema", "old").url();
    SchemaMigrations.configure()
        .dataSource(source(url))
        .schemas("old")
        .target("24")
        .load()
        .migrate();
    try (Connection old = open(url)) {
      Sql.update(old, ADMIT_0_3, register(old));
      assertThatThrownBy(() -> migrate(url)).hasMessageContainingAll("before 0.4", "old:1");
      assertThat(Sql.exists(old, "select 1 from flyway_schema_history where version = '145'"))
          .isFalse();
    }
  }

  private static int register(Connection connection) throws SQLException {
    return Sql.single(connection, REGISTER, row -> row.getInt("id"));
  }

  private static void setLevel(Connection connection, int level) throws SQLException {
    Sql.update(connection, "update format_level set level = ?", level);
  }

  private static void migrate(String url) throws IOException {
    SchemaMigrations.run(new DatabaseAddress(url, DATABASE.user(), DATABASE.password()));
  }

  private static PGSimpleDataSource source(String url) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(url);
    source.setUser(DATABASE.user());
    source.setPassword(DATABASE.password());
    return source;
  }

  private static Connection open(String url) throws SQLException {
    return DriverManager.getConnection(url, DATABASE.user(), DATABASE.password());
  }
}
