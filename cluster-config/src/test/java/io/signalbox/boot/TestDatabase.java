package io.signalbox.boot;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A fresh, migrated database for each test class, on a real server that JVMs share. Use it as
 * {@code @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();}
 */
public final class TestDatabase implements BeforeAllCallback, AfterAllCallback {
  private static final AtomicInteger COUNT = new AtomicInteger();

  /**
   * With {@code -Dtests.finalized=false}, a gateway runs as it does between upgrade and finalizing.
   */
  public static final boolean IS_FINALIZED =
      Boolean.parseBoolean(System.getProperty("tests.finalized", "true"));

  private final String name =
      "test_" + ProcessHandle.current().pid() + "_" + COUNT.incrementAndGet();
  private final Supplier<TestDatabaseServer> server;
  private HikariDataSource pool = new HikariDataSource();

  public TestDatabase() {
    this(TestDatabaseServer.SHARED);
  }

  private TestDatabase(Supplier<TestDatabaseServer> server) {
    this.server = server;
  }

  /**
   * Returns a database on a server that no other class uses meanwhile. Transactions in other
   * databases appear in {@code pg_locks}, hold back a vacuum, and briefly hold back the journal's
   * settled position.
   */
  public static TestDatabase onQuietServer() {
    return new TestDatabase(TestDatabaseServer.OWN);
  }

  @Override
  public void beforeAll(ExtensionContext context) throws SQLException {
    create();
  }

  /** Creates the database of a test that cannot share one with its class. */
  public void create() throws SQLException {
    server.get().administer("create database " + name + " template " + TestDatabaseServer.TEMPLATE);
    pool = new HikariDataSource();
    pool.setJdbcUrl(url());
    pool.setUsername(user());
    pool.setPassword(password());
    pool.setMaximumPoolSize(8);
    pool.setMinimumIdle(0);
    if (!IS_FINALIZED) {
      keepLastReleasesLevel();
    }
  }

  /** A node gives an unused database the newest level, so this one gets a deleted definition. */
  public void keepLastReleasesLevel() throws SQLException {
    try (Connection connection = pool.getConnection()) {
      Sql.update(connection, "update format_level set level = ?", FormatLevel.OLDEST);
      Sql.update(
          connection,
          """
          insert into resource (tenant, kind, namespace, name, version, digest, body, source, deleted_at)
          values ('last-release', 'tool', '', 'deleted', '1', '', '{}', '', now())
          """);
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws SQLException {
    drop();
  }

  public void drop() throws SQLException {
    pool.close();
    server.get().administer("drop database " + name + " with (force)");
  }

  public String url() {
    return server.get().urlOf(name);
  }

  public String user() {
    return server.get().postgres().user();
  }

  public String password() {
    return server.get().postgres().password();
  }

  public HikariConfig pool() {
    return pool;
  }

  /** Returns the database as the modules use it. */
  public Database database() {
    return new Database(pool, Executors.newVirtualThreadPerTaskExecutor());
  }

  static void delete(Path folder) throws IOException {
    List<Path> all;
    try (Stream<Path> found = Files.walk(folder)) {
      all = found.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path path : all) {
      Files.deleteIfExists(path);
    }
  }
}
