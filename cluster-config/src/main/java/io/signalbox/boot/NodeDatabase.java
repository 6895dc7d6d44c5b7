package io.signalbox.boot;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.tool.sql.GatewayDatabase;
import io.signalbox.agents.tool.support.ConfiguredSecret;
import io.signalbox.boot.cluster.ClusterFormation;
import io.signalbox.boot.cluster.CopyDetector;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.DatabaseSettings;
import io.signalbox.boot.config.InvalidConfigurationException;
import io.signalbox.boot.database.ConnectionPools;
import io.signalbox.boot.database.DatabaseAddress;
import io.signalbox.boot.database.DatabasePathRepairer;
import io.signalbox.boot.database.DatabaseSessions;
import io.signalbox.boot.database.FailoverHandler;
import io.signalbox.boot.database.JournalDatabaseProvider;
import io.signalbox.boot.database.PrimaryConnections;
import io.signalbox.boot.database.SchemaMigrations;
import io.signalbox.boot.database.WatchedPool;
import io.signalbox.boot.database.WriteProbe;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.FolderIdentity;
import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.boot.postgres.RunningPostgres;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.cluster.UpgradeReport;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.outage.OutageDetector;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.MasterKeyCheck;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.ServerChanges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gateway's embedded or external database, with its connection pools. */
final class NodeDatabase implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NodeDatabase.class);
  private static final String NO_KEY = "none";

  private final DatabaseAddress address;
  private final Optional<RunningPostgres> embedded;
  private final PrimaryConnections connections;
  private final WriteProbe probe;
  private final ServerChanges serverChanges = new ServerChanges();
  private final Database database;
  private final WatchedPool pool;
  private final WatchedPool journalPool;
  private final Optional<Path> contentKey;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  private NodeDatabase(
      DatabaseAddress given,
      Optional<RunningPostgres> embedded,
      Optional<Path> contentKey,
      DatabaseSettings settings) {
    this.contentKey = contentKey;
    this.address = withConnectionOptions(given, settings);
    this.embedded = embedded;
    this.connections = new PrimaryConnections(address);
    this.probe = new WriteProbe(connections);
    this.pool =
        ConnectionPools.open(
            "signalbox", OutageDetector.Path.POOL, connections, settings.poolSize(), settings);
    int size = settings.journalConnections();
    this.journalPool =
        ConnectionPools.open(
            "journal", OutageDetector.Path.JOURNAL_POOL, connections, size, settings);
    this.database = new Database(pool, threads, serverChanges);
  }

  /** Validates the database address and the master key file. */
  static void validate(DatabaseSettings settings, Config config)
      throws InvalidConfigurationException {
    if (!settings.url().isBlank()) {
      var _ = DatabaseAddress.parse(settings);
    }
    String keyFile = config.getString(EntityKeyExchange.KEY_FILE);
    if (!keyFile.isBlank() && !keyFile.equals(NO_KEY)) {
      try {
        ContentKeyStore.validateKeyFile(Path.of(keyFile));
      } catch (IOException e) {
        throw new InvalidConfigurationException(EntityKeyExchange.KEY_FILE + ": " + e.getMessage());
      }
    }
  }

  /**
   * Opens the connection pools. The embedded database is running when this returns, but an external
   * one may still be unavailable.
   *
   * @param ownsEmbedded whether this node, as opposed to another one, runs the embedded database
   */
  static NodeDatabase open(BootSettings settings, boolean ownsEmbedded)
      throws IOException, InvalidConfigurationException {
    DatabaseSettings databaseSettings = settings.database();
    if (!databaseSettings.url().isBlank()) {
      var address = DatabaseAddress.parse(databaseSettings);
      return new NodeDatabase(address, Optional.empty(), Optional.empty(), databaseSettings);
    }
    Optional<Path> key = Optional.of(settings.data().resolve("content.key"));
    if (!ownsEmbedded) {
      EmbeddedPostgres.ConnectionInfo found = awaitEmbedded(settings);
      var address = new DatabaseAddress(found.url(), found.user(), found.password());
      return new NodeDatabase(address, Optional.empty(), key, databaseSettings);
    }
    RunningPostgres running = EmbeddedPostgres.start(settings.data());
    var address = new DatabaseAddress(running.url(), running.user(), running.password());
    return new NodeDatabase(address, Optional.of(running), key, databaseSettings);
  }

  /** Waits for the database without a time limit and migrates its schema to this version. */
  void migrate() throws IOException {
    SchemaMigrations.run(address);
    // After an outage, a pool pauses between its attempts for longer than a caller waits.
    SchemaMigrations.awaitConnection(pool, address);
    SchemaMigrations.awaitConnection(journalPool, address);
  }

  /** Fails if the stored content needs a master key that this configuration lacks. */
  void checkMasterKeys(Config config) throws IOException, SQLException {
    try (Connection connection = DatabaseSessions.openPatient(address)) {
      MasterKeyCheck.run(connection, config);
    }
  }

  /** Runs the upgrade check on a connection of its own, because it can take long. */
  UpgradeReport checkUpgrade(Config config) {
    try (Connection connection = DatabaseSessions.openPatient(address)) {
      return UpgradeInspector.inspect(connection, config, System.getenv());
    } catch (IOException | SQLException e) {
      log.warn("The upgrade check failed.", e);
      throw RefusalException.busy("The upgrade check cannot read the database. Try again.");
    }
  }

  /** Marks an embedded database as a copy if its files are not those that a node last used. */
  void markCopiedFolder(Path data) throws IOException, SQLException {
    if (contentKey.isEmpty()) {
      return;
    }
    FolderIdentity identity = FolderIdentity.of(data);
    try (Connection connection = DatabaseSessions.openPatient(address)) {
      identity.markIfCopied(connection, data);
    }
    if (embedded.isPresent()) {
      identity.renew();
    }
  }

  /** The embedded database is known by its folder, because its port can change. */
  CopyDetector copyDetector(Path data) throws IOException {
    if (contentKey.isEmpty()) {
      return new CopyDetector(address.toString().replaceFirst("^jdbc:", ""), _ -> false);
    }
    Path own = data.toRealPath();
    return new CopyDetector(
        "%s (inode %s)".formatted(own, Files.getAttribute(own, "unix:ino")),
        other -> {
          Path folder = Path.of(other.replaceFirst(" \\(inode \\d+\\)$", ""));
          return !folder.equals(own) && EmbeddedPostgres.isRunningIn(folder);
        });
  }

  /** Opens a connection outside the pool. */
  Connection open() throws SQLException {
    return connections.open();
  }

  /** Starts the health checks of this node. */
  ReadinessMonitor monitor(ActorSystem<?> system) {
    OutageDetector detector = DatabaseOutage.of(system).detector();
    return new ReadinessMonitor(
        system, probe, new DatabasePathRepairer(connections, pool, journalPool, detector));
  }

  /** Returns the journal's pool in the form that the actor system takes. */
  JournalDatabaseProvider.JournalPool journalPool() {
    return new JournalDatabaseProvider.JournalPool(journalPool, journalPool.getMaximumPoolSize());
  }

  /** Starts to look for lost commits whenever the server changes. The schema must be migrated. */
  void followFailovers(ActorSystem<?> system) throws SQLException {
    String node = Cluster.get(system).selfMember().address().toString();
    FailoverHandler.install(
        system, connections, database(), node, () -> ClusterFormation.members(system));
    probe.startWriting(node);
  }

  Database database() {
    return database;
  }

  /**
   * Returns the address for tools that may read the gateway's database. They set their own
   * connection options.
   */
  GatewayDatabase gatewayDatabase() {
    return new GatewayDatabase(
        address.url(), address.user(), new ConfiguredSecret(address.password()));
  }

  /**
   * Makes the journal use this node's pool. For the embedded database it also adds a master key in
   * the data folder. With an external database, the operator supplies that key.
   */
  Config withJournalConfig(Config config) throws IOException {
    Map<String, Object> overrides = new HashMap<>();
    overrides.put(
        "pekko-persistence-jdbc.database-provider-fqcn", JournalDatabaseProvider.class.getName());
    String keyFile = config.getString(EntityKeyExchange.KEY_FILE);
    if (keyFile.equals(NO_KEY)) {
      overrides.put(EntityKeyExchange.KEY_FILE, "");
    } else if (keyFile.isBlank() && contentKey.isPresent()) {
      ContentKeyStore.createKeyFile(contentKey.get());
      overrides.put(EntityKeyExchange.KEY_FILE, contentKey.get().toString());
    }
    return ConfigFactory.parseMap(overrides, "the database's address").withFallback(config);
  }

  /**
   * Releases the resources after a failed start. A database that was already running keeps running.
   */
  void abortStartup() {
    closePools();
    embedded.filter(RunningPostgres::wasAdopted).ifPresent(RunningPostgres::release);
    embedded.filter(running -> !running.wasAdopted()).ifPresent(RunningPostgres::close);
  }

  @Override
  public void close() {
    closePools();
    embedded.ifPresent(RunningPostgres::close);
  }

  private void closePools() {
    pool.close();
    journalPool.close();
    probe.close();
    threads.shutdown();
  }

  private static EmbeddedPostgres.ConnectionInfo awaitEmbedded(BootSettings settings)
      throws IOException {
    for (int attempts = 0; ; attempts++) {
      Optional<EmbeddedPostgres.ConnectionInfo> found = EmbeddedPostgres.find(settings.data());
      if (found.isPresent()) {
        return found.get();
      }
      if (attempts % 10 == 0) {
        log.warn("Waiting for the first node to start the database in {}.", settings.data());
      }
      RetryPause.of(Duration.ofMillis(300));
    }
  }

  private static DatabaseAddress withConnectionOptions(
      DatabaseAddress address, DatabaseSettings settings) {
    return address
        .with("ApplicationName", "signalbox")
        .with("connectTimeout", Math.max(1, settings.connectionTimeout().toSeconds()))
        .with("socketTimeout", settings.socketTimeout().toSeconds())
        .with("targetServerType", "primary")
        .with("tcpKeepAlive", true);
  }
}
