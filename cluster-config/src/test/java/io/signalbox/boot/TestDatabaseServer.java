package io.signalbox.boot;

import com.google.common.base.Suppliers;
import io.signalbox.boot.database.SchemaMigrations;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.RunningPostgres;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.function.Supplier;

/** A real PostgreSQL server with a migrated template. It starts when a test first needs it. */
record TestDatabaseServer(RunningPostgres postgres) {
  static final String TEMPLATE = "test_template";

  /** The server that only this JVM uses, and that stops with it. */
  static final Supplier<TestDatabaseServer> OWN = Suppliers.memoize(TestDatabaseServer::startOwn);

  /**
   * The server of all JVMs that name the same folder in {@code tests.postgres}, or else the own
   * one.
   */
  static final Supplier<TestDatabaseServer> SHARED =
      Suppliers.memoize(TestDatabaseServer::joinShared);

  /** No test crashes these servers, so they write as little as possible. */
  private static final Map<String, String> SETTINGS =
      Map.ofEntries(
          Map.entry("max_connections", "500"),
          Map.entry("shared_buffers", "256MB"),
          Map.entry("fsync", "off"),
          Map.entry("full_page_writes", "off"),
          Map.entry("wal_init_zero", "off"),
          Map.entry("checkpoint_flush_after", "0"),
          Map.entry("bgwriter_lru_maxpages", "0"));

  /** Stops the shared server in the given folder, and deletes the folder. */
  public static void main(String[] arguments) {
    delete(Path.of(arguments[0]));
  }

  String urlOf(String database) {
    return postgres.url().replaceFirst("/[^/]+$", "/" + database);
  }

  void administer(String sql) throws SQLException {
    try (Connection connection = connect()) {
      Sql.execute(connection, sql);
    }
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection(postgres.url(), postgres.user(), postgres.password());
  }

  private static TestDatabaseServer joinShared() {
    String folder = System.getProperty("tests.postgres", "");
    return folder.isEmpty() ? OWN.get() : startOrAdopt(Path.of(folder));
  }

  private static TestDatabaseServer startOwn() {
    try {
      Path data =
          Files.createTempDirectory(
              "signalbox-test",
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx--x--x")));
      Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> delete(data)));
      return startOrAdopt(data);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static TestDatabaseServer startOrAdopt(Path data) {
    try {
      var server = new TestDatabaseServer(EmbeddedPostgres.start(data, SETTINGS));
      server.postgres.release();
      server.createTemplateOnce();
      return server;
    } catch (IOException | SQLException e) {
      throw new IllegalStateException("The test database in " + data + " cannot be started.", e);
    }
  }

  private void createTemplateOnce() throws SQLException {
    try (Connection connection = connect()) {
      Sql.execute(connection, "select pg_advisory_lock(1)");
      if (Sql.exists(
          connection, "select from pg_database where datname = ? and datistemplate", TEMPLATE)) {
        return;
      }
      // Each connection would hash the password 4,096 times, without the optimizing compiler.
      Sql.execute(
          connection,
          "set scram_iterations = 1; alter role current_user password '%s'"
              .formatted(postgres.password()));
      Sql.execute(connection, "drop database if exists " + TEMPLATE);
      Sql.execute(connection, "create database " + TEMPLATE);
      SchemaMigrations.configure()
          .dataSource(urlOf(TEMPLATE), postgres.user(), postgres.password())
          .load()
          .migrate();
      Sql.execute(connection, "alter database " + TEMPLATE + " is_template true");
    }
  }

  private static void delete(Path data) {
    try {
      EmbeddedPostgres.delete(data);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
