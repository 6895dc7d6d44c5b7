package io.signalbox.boot.postgres;

import io.signalbox.boot.postgres.Postmaster.State;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The PostgreSQL server that is bundled with the gateway. It survives if the gateway is killed, and
 * the next start on the same data folder adopts it.
 */
public final class EmbeddedPostgres {
  static final String USER = "signalbox";
  static final String DATABASE = "signalbox";
  private static final Logger log = LoggerFactory.getLogger(EmbeddedPostgres.class);
  private static final int ATTEMPTS = 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  private EmbeddedPostgres() {}

  /**
   * Starts the data folder's database, or adopts it if it is already running. The database is
   * restarted if it dies.
   */
  public static RunningPostgres start(Path data) throws IOException {
    return start(data, Map.of());
  }

  /** Starts the database with additional server settings, such as {@code max_connections}. */
  public static RunningPostgres start(Path data, Map<String, String> settings) throws IOException {
    PostgresLayout layout = PostgresLayout.of(data, settings);
    try (FileChannel channel = openLock(layout);
        FileLock _ = channel.lock()) {
      if (!Files.exists(layout.cluster().resolve("PG_VERSION"))) {
        if (Files.exists(layout.restoring())) {
          throw new IOException(
              "A restore into %s was interrupted. Run `signalbox server restore` again, or delete %s to start with an empty database."
                  .formatted(data, layout.restoring()));
        }
        try {
          initialise(layout);
        } catch (IOException e) {
          throw withRemedy(e);
        }
      }
      return startOrAdopt(layout);
    }
  }

  /** Returns whether the folder has a database. A folder that no node has used stays untouched. */
  public static boolean exists(Path data) throws IOException {
    // The database itself may be stored outside the folder.
    return (Files.exists(data.resolve("pg")) || Files.exists(data.resolve("node-1.lock")))
        && Files.exists(PostgresLayout.of(data, Map.of()).cluster().resolve("PG_VERSION"));
  }

  /** Returns the data folder's database if another process is running it, after its start. */
  public static Optional<ConnectionInfo> find(Path data) throws IOException {
    PostgresLayout layout = PostgresLayout.of(data, Map.of());
    if (!Files.exists(Postmaster.pidFile(layout.folder()))) {
      return Optional.empty();
    }
    // A new server accepts connections before the holder of the lock has created the database.
    try (FileChannel channel = openLock(layout);
        FileLock _ = channel.lock()) {
      Optional<Postmaster> named = Postmaster.read(layout.folder());
      if (named.isEmpty() || named.get().probe() != State.READY) {
        return Optional.empty();
      }
      return Optional.of(
          new ConnectionInfo(url(named.get().port(), DATABASE), USER, layout.password()));
    } catch (OverlappingFileLockException startingInThisProcess) {
      return Optional.empty();
    }
  }

  private static FileChannel openLock(PostgresLayout layout) throws IOException {
    return FileChannel.open(layout.lock(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  /** Stops the data folder's database if it is running, and deletes it with the data folder. */
  public static void delete(Path data) throws IOException {
    try {
      PostgresLayout layout = PostgresLayout.of(data, Map.of());
      stop(layout);
      DataFolders.delete(layout.folder());
    } finally {
      DataFolders.delete(data);
    }
  }

  /** Returns whether a database runs in another gateway's data folder. */
  public static boolean isRunningIn(Path data) {
    try {
      Optional<Postmaster> named = Postmaster.read(data.resolve("pg"));
      return named.isPresent() && named.get().probe() != State.GONE;
    } catch (IOException e) {
      log.debug("The folder {} cannot be read.", data, e);
      return false;
    }
  }

  /** The connection details of a database that another node on this machine supervises. */
  public record ConnectionInfo(String url, String user, String password) {}

  /**
   * Retries, because a server that was just killed may linger and an adopted one may still be
   * starting.
   */
  private static RunningPostgres startOrAdopt(PostgresLayout layout) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        Optional<Postmaster> existing = findSurvivor(layout);
        existing.ifPresent(
            found -> log.info("Adopting the running database with pid {}.", found.pid()));
        Postmaster postmaster =
            existing.isPresent() ? existing.get() : launch(layout, layout.port());
        createDatabase(postmaster.port(), layout.password());
        return new RunningPostgres(layout, postmaster, existing.isPresent());
      } catch (IOException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
        log.warn("The embedded database does not start yet: {}", e.getMessage());
        RetryPause.of(Duration.ofMillis(Math.min(2_000, 100L << attempt)));
      }
    }
  }

  /** Starts a server that has died on its previous port, unless another process has done so. */
  static Postmaster restart(PostgresLayout layout, int port) throws IOException {
    try (FileChannel channel = openLock(layout);
        FileLock lock = channel.tryLock()) {
      if (lock == null) {
        throw new IOException("Another process is starting the database.");
      }
      Optional<Postmaster> existing = findSurvivor(layout);
      if (existing.isPresent() && existing.get().port() != port) {
        throw new IOException(
            "Another process has started the database on port %d. Restart the gateway."
                .formatted(existing.get().port()));
      }
      return existing.isPresent() ? existing.get() : launch(layout, port);
    } catch (OverlappingFileLockException e) {
      throw new IOException("Another thread is looking for the database.", e);
    }
  }

  /** Returns the folder's running server, or makes way for a new one. The caller holds the lock. */
  private static Optional<Postmaster> findSurvivor(PostgresLayout layout) throws IOException {
    Optional<Postmaster> named = Postmaster.read(layout.folder());
    // A crash of the machine can leave an empty pid file.
    return switch (named.isPresent() ? named.get().probe() : State.GONE) {
      case READY -> named;
      case UNCONFIRMED -> throw new IOException("The running database is not ready.");
      // PostgreSQL would mistake a zombie, or any process that has the same id, for the old
      // server. Its shared memory still keeps it from starting beside remaining backends.
      case GONE -> {
        Files.deleteIfExists(Postmaster.pidFile(layout.folder()));
        yield Optional.empty();
      }
      // The pid file stays, so PostgreSQL refuses to start if its process exists.
      case FOREIGN -> Optional.empty();
    };
  }

  /** Stops the folder's server gracefully. A pid file that a dead server left is not obeyed. */
  static void stop(PostgresLayout layout) {
    try {
      Optional<Postmaster> named = Postmaster.read(layout.folder());
      State state = named.isPresent() ? named.get().probe() : State.GONE;
      if (state == State.FOREIGN) {
        throw new IOException("The server on its port does not accept its password.");
      }
      if (state != State.GONE) {
        var program = layout.program("pg_ctl");
        String timeout = "--timeout=" + STOP_TIMEOUT.toSeconds();
        String data = "--pgdata=" + layout.cluster();
        Duration maxWait = STOP_TIMEOUT.plusSeconds(5);
        layout.account().run(maxWait, program, "stop", "--wait", "--mode=fast", timeout, data);
      }
    } catch (IOException e) {
      log.warn("The embedded database did not stop gracefully: {}", e.getMessage());
    }
  }

  /** Java calls a user without an entry in /etc/passwd "?", and initdb refuses such a user. */
  private static IOException withRemedy(IOException failure) {
    String remedy = " Add this user to /etc/passwd, run the container image, or specify --db-url.";
    return "?".equals(System.getProperty("user.name"))
        ? new IOException(failure.getMessage() + "." + remedy, failure)
        : failure;
  }

  private static void initialise(PostgresLayout layout) throws IOException {
    long startedAt = System.nanoTime();
    Path staging = layout.folder().resolve("data.new");
    DataFolders.delete(staging);
    layout.password();
    layout
        .account()
        .run(
            TIMEOUT,
            layout.program("initdb"),
            "--pgdata=" + staging,
            "--username=" + USER,
            "--pwfile=" + layout.passwordFile(),
            "--auth=scram-sha-256",
            "--encoding=UTF8",
            "off".equals(layout.settings().get("fsync")) ? "--no-sync" : "--sync-method=fsync",
            "--locale=C");
    Files.move(staging, layout.cluster());
    log.info(
        "Initialized the embedded database in {} ms.", (System.nanoTime() - startedAt) / 1_000_000);
  }

  /** Starts the server and returns once it accepts connections. */
  static Postmaster launch(PostgresLayout layout, int port) throws IOException {
    String options =
        "-p "
            + port
            + " -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c max_connections=120"
            + " -c jit=off -c logging_collector=on -c log_directory=log"
            + " -c log_filename=postgresql-%a.log -c log_truncate_on_rotation=on"
            + " -c log_rotation_age=1d -c log_rotation_size=0"
            + layout.settings().entrySet().stream()
                .map(setting -> " -c " + setting.getKey() + "=" + setting.getValue())
                .collect(Collectors.joining());
    // PostgreSQL refuses a folder that its group can write to, as after Kubernetes' fsGroup.
    DataFolders.createPrivate(layout.cluster(), layout.account());
    var logs = PostgresLogReader.open(layout);
    try {
      var program = layout.program("pg_ctl");
      String timeout = "--timeout=" + TIMEOUT.toSeconds();
      String data = "--pgdata=" + layout.cluster();
      String log = "--log=" + layout.log();
      Duration maxWait = TIMEOUT.plusSeconds(5);
      var account = layout.account();
      account.run(maxWait, program, "start", "--wait", timeout, data, log, "--options=" + options);
    } catch (IOException e) {
      throw new IOException(logs.lastFatalError().orElse(e.getMessage()), e);
    }
    return Postmaster.read(layout.folder())
        .orElseThrow(() -> new IOException("The database stopped immediately after it started."));
  }

  private static void createDatabase(int port, String password) throws IOException {
    try (Connection connection = connect(port, password)) {
      connection.setNetworkTimeout(Runnable::run, (int) TIMEOUT.toMillis());
      if (!Sql.exists(connection, "select 1 from pg_database where datname = ?", DATABASE)) {
        Sql.execute(connection, "create database " + DATABASE);
      }
    } catch (SQLException e) {
      throw new IOException("The embedded database does not answer: " + e.getMessage(), e);
    }
  }

  /** Connects to the database that every server has, with a short timeout. */
  static Connection connect(int port, String password) throws SQLException {
    String options = "?sslmode=disable&connectTimeout=10&socketTimeout=10";
    return DriverManager.getConnection(url(port, "postgres") + options, USER, password);
  }

  static String url(int port, String database) {
    return "jdbc:postgresql://127.0.0.1:" + port + "/" + database;
  }
}
