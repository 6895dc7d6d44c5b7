package io.signalbox.boot;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.agents.hands.kit.Secret;
import io.signalbox.agents.hands.sql.GatewayDatabase;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.ConfigurationFault;
import io.signalbox.boot.config.DatabaseSettings;
import io.signalbox.boot.database.DatabaseAddress;
import io.signalbox.boot.database.Migrations;
import io.signalbox.boot.database.Pool;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.Pause;
import io.signalbox.boot.postgres.Running;
import io.signalbox.protocol.journal.Seals;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.storage.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gateway's embedded or external database, with the connection pool for everything except the
 * journal.
 */
final class Store implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Store.class);
  private static final String NO_KEY = "none";
  private static final String JOURNAL = "pekko-persistence-jdbc.shared-databases.slick.db.";

  private final DatabaseAddress given;
  private final DatabaseAddress address;
  private final Optional<Running> embedded;
  private final HikariDataSource pool;
  private final HikariDataSource unhurried;
  private final Optional<Path> contentKey;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  private Store(
      DatabaseAddress given,
      Optional<Running> embedded,
      Optional<Path> contentKey,
      DatabaseSettings settings) {
    this.contentKey = contentKey;
    this.given = given;
    this.address = given.limited();
    this.embedded = embedded;
    this.pool = Pool.open(address, settings);
    this.unhurried = Pool.open(address.unhurried(), settings);
  }

  /** Validates the database address and the master key file. */
  static void check(DatabaseSettings settings, Config config) throws ConfigurationFault {
    if (!settings.url().isBlank()) {
      var _ = DatabaseAddress.parse(settings);
    }
    String keyFile = config.getString(Seals.KEY_FILE);
    if (!keyFile.isBlank() && !keyFile.equals(NO_KEY)) {
      try {
        ContentKeys.check(Path.of(keyFile));
      } catch (IOException e) {
        throw new ConfigurationFault(Seals.KEY_FILE + ": " + e.getMessage());
      }
    }
  }

  /**
   * Opens the connection pools. The embedded database is running when this returns, but an external
   * one may still be unavailable.
   *
   * @param watches whether this node, as opposed to another one, runs the embedded database
   */
  static Store open(BootSettings settings, boolean watches) throws IOException, ConfigurationFault {
    DatabaseSettings wanted = settings.database();
    if (!wanted.url().isBlank()) {
      return new Store(
          tuned(DatabaseAddress.parse(wanted), wanted), Optional.empty(), Optional.empty(), wanted);
    }
    Optional<Path> key = Optional.of(settings.data().resolve("content.key"));
    if (!watches) {
      EmbeddedPostgres.Found found = find(settings);
      var address = new DatabaseAddress(found.url(), found.user(), found.password());
      return new Store(tuned(address, wanted), Optional.empty(), key, wanted);
    }
    Running running = EmbeddedPostgres.start(settings.data());
    var address = new DatabaseAddress(running.url(), running.user(), running.password());
    return new Store(tuned(address, wanted), Optional.of(running), key, wanted);
  }

  /** Waits for the database without a time limit and migrates its schema to this version. */
  void migrate() throws IOException {
    try (unhurried) {
      Migrations.run(unhurried, address);
    }
  }

  /** Opens a connection outside the pool. */
  Connection open() throws SQLException {
    return DriverManager.getConnection(address.url(), address.user(), address.password());
  }

  Database database() {
    return new Database(pool, threads);
  }

  /**
   * Returns the address for tools that may read the gateway's database. They set their own
   * connection options.
   */
  GatewayDatabase gateway() {
    return new GatewayDatabase(given.url(), given.user(), new Secret(given.password()));
  }

  /**
   * Adds the journal's connection settings to the configuration. For the embedded database it also
   * adds a master key in the data folder. With an external database, the operator supplies that
   * key.
   */
  Config journal(Config config) throws IOException {
    Map<String, Object> set = new HashMap<>();
    set.put(JOURNAL + "url", address.with("reWriteBatchedInserts", true).url());
    if (!address.user().isEmpty()) {
      set.put(JOURNAL + "user", address.user());
      set.put(JOURNAL + "password", address.password());
    }
    String keyFile = config.getString(Seals.KEY_FILE);
    if (keyFile.equals(NO_KEY)) {
      set.put(Seals.KEY_FILE, "");
    } else if (keyFile.isBlank() && contentKey.isPresent()) {
      ContentKeys.make(contentKey.get());
      set.put(Seals.KEY_FILE, contentKey.get().toString());
    }
    return ConfigFactory.parseMap(set, "the database's address").withFallback(config);
  }

  /**
   * Releases the resources after a failed start. A database that was already running keeps running.
   */
  void undo() {
    unhurried.close();
    pool.close();
    threads.shutdown();
    embedded.filter(Running::adopted).ifPresent(Running::release);
    embedded.filter(running -> !running.adopted()).ifPresent(Running::close);
  }

  @Override
  public void close() {
    unhurried.close();
    pool.close();
    threads.shutdown();
    embedded.ifPresent(Running::close);
  }

  private static EmbeddedPostgres.Found find(BootSettings settings) throws IOException {
    for (int tries = 0; ; tries++) {
      Optional<EmbeddedPostgres.Found> found = EmbeddedPostgres.find(settings.data());
      if (found.isPresent()) {
        return found.get();
      }
      if (tries % 10 == 0) {
        log.warn("Waiting for the first node to start the database in {}.", settings.data());
      }
      Pause.of(Duration.ofMillis(300));
    }
  }

  private static DatabaseAddress tuned(DatabaseAddress address, DatabaseSettings settings) {
    return address
        .with("ApplicationName", "signalbox")
        .with("connectTimeout", Math.max(1, settings.connectionTimeout().toSeconds()))
        .with("socketTimeout", settings.socketTimeout().toSeconds())
        .with("tcpKeepAlive", true);
  }
}
