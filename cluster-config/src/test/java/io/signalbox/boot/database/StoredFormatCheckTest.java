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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Older nodes are stand-ins that execute the statements of their releases. */
@Timeout(120)
class StoredFormatCheckTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final String REGISTER =
      "insert into cluster_node (address, incarnation) values ('old:1', 'old:1#1') returning id,"
          + " pg_try_advisory_lock(7420, id)";
  private static final String ADMIT =
      "update cluster_node set seen_at = now(), admitted = true where id = ?";

  @BeforeEach
  void startAtTheFirstLevel() throws SQLException {
    try (Connection connection = open(DATABASE.url())) {
      setLevel(connection, StoredFormatCheck.FIRST_LEVEL);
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

  @ParameterizedTest(name = "release {0}")
  @CsvSource({
    "0.3, 24, ",
    "0.4, 144, joined = true",
    "0.5, 145, newest_level = 8",
    "0.6, 257, 'newest_level = 9, backend = pg_backend_pid()'"
  })
  void theSchemaOfAnOldReleaseIsMigratedOnlyOnceItsNodeHasDied(
      String release, String version, String columns) throws Exception {
    String schema = "old" + version;
    String url = new DatabaseAddress(DATABASE.url(), "", "").with("currentSchema", schema).url();
    SchemaMigrations.configure()
        .dataSource(source(url))
        .schemas(schema)
        .target(version + "?")
        .load()
        .migrate();
    String migrated = "select from flyway_schema_history where version = '400'";
    try (Connection other = open(url)) {
      try (Connection old = open(url)) {
        int id = register(old);
        if (columns != null) {
          Sql.update(old, "update cluster_node set " + columns);
        }
        Sql.update(old, ADMIT, id);
        assertThatThrownBy(() -> migrate(url))
            .hasMessageContainingAll("old:1", "Stop all nodes", "upgrade them to 0.7");
        assertThat(Sql.exists(other, migrated)).isFalse();
        int pid = Sql.single(old, "select pg_backend_pid() as pid", row -> row.getInt("pid"));
        Sql.execute(other, "select pg_terminate_backend(?, 60000)", pid);
      }
      migrate(url);
      assertThat(Sql.exists(other, migrated)).isTrue();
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
