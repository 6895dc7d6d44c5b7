package io.signalbox.boot;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.boot.database.SchemaMigrations;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.RunningPostgres;
import io.signalbox.runtime.storage.Database;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A fresh, migrated database for each test class, on one real server for the whole JVM. Use it as
 * {@code @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();}
 */
public final class TestDatabase implements BeforeAllCallback, AfterAllCallback {
  /** No test crashes this server, so it writes as little as possible. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "fsync",
          "off",
          "full_page_writes",
          "off",
          "wal_init_zero",
          "off",
          "checkpoint_flush_after",
          "0",
          "bgwriter_lru_maxpages",
          "0");

  private static final AtomicInteger COUNT = new AtomicInteger();

  private final String name = "test_" + COUNT.incrementAndGet();
  private HikariDataSource pool = new HikariDataSource();

  /** The server, started at first use and stopped with the JVM. */
  private static final class Server {
    static final Path DATA = data();
    static final RunningPostgres RUNNING = start();

    private static Path data() {
      try {
        return Files.createTempDirectory(
            "signalbox-test",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx--x--x")));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private static RunningPostgres start() {
      try {
        RunningPostgres running = EmbeddedPostgres.start(DATA, SETTINGS);
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> stop(running)));
        return running;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private static void stop(RunningPostgres running) {
      running.close();
      try {
        delete(DATA);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** The database that is migrated once and then copied for each test class. */
  private static final class Template {
    static final String NAME = create("test_template");

    private static String create(String name) {
      try {
        // Each connection would hash the password 4,096 times, without the optimizing compiler.
        administer(
            "set scram_iterations = 1; alter role current_user password '%s'"
                .formatted(Server.RUNNING.password()));
        administer("create database " + name);
      } catch (SQLException e) {
        throw new IllegalStateException("The template database cannot be created.", e);
      }
      SchemaMigrations.configure()
          .dataSource(urlOf(name), Server.RUNNING.user(), Server.RUNNING.password())
          .load()
          .migrate();
      return name;
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) throws SQLException {
    administer("create database " + name + " template " + Template.NAME);
    pool = new HikariDataSource();
    pool.setJdbcUrl(url());
    pool.setUsername(user());
    pool.setPassword(password());
    pool.setMaximumPoolSize(8);
    pool.setMinimumIdle(0);
  }

  @Override
  public void afterAll(ExtensionContext context) throws SQLException {
    pool.close();
    administer("drop database " + name + " with (force)");
  }

  public String url() {
    return urlOf(name);
  }

  private static String urlOf(String name) {
    return Server.RUNNING.url().replaceFirst("/[^/]+$", "/" + name);
  }

  public String user() {
    return Server.RUNNING.user();
  }

  public String password() {
    return Server.RUNNING.password();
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

  private static void administer(String sql) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(
                Server.RUNNING.url(), Server.RUNNING.user(), Server.RUNNING.password());
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
