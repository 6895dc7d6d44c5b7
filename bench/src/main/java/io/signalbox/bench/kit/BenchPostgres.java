package io.signalbox.bench.kit;

import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.RunningPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * The bundled PostgreSQL with its default durability (fsync and synchronous commit on), and a
 * connection limit high enough for the benchmarks.
 */
public final class BenchPostgres implements AutoCloseable {
  private final RunningPostgres running;
  private final AtomicBoolean closed = new AtomicBoolean();

  private BenchPostgres(RunningPostgres running) {
    this.running = running;
  }

  public static BenchPostgres start(Path folder) throws IOException {
    return start(folder, Map.of());
  }

  /** Starts the server with additional settings. */
  public static BenchPostgres start(Path folder, Map<String, String> extraSettings)
      throws IOException {
    Map<String, String> settings = new HashMap<>(Map.of("max_connections", "500"));
    settings.putAll(extraSettings);
    RunningPostgres running = EmbeddedPostgres.start(folder, settings);
    BenchPostgres postgres = new BenchPostgres(running);
    // Stop the server even if the benchmark is aborted.
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(postgres::close));
    return postgres;
  }

  public long pid() {
    return running.pid();
  }

  /** Kills the server with SIGKILL. It restarts immediately at the same address. */
  public void kill() {
    ProcessHandle.of(running.pid()).ifPresent(ProcessHandle::destroyForcibly);
  }

  /** Sends a signal, such as {@code STOP}, to the server and then to each of its processes. */
  public void signal(String name) throws IOException, InterruptedException {
    ProcessHandle server = ProcessHandle.of(running.pid()).orElseThrow();
    signal(name, server);
    for (ProcessHandle child : server.children().toList()) {
      signal(name, child);
    }
  }

  private static void signal(String name, ProcessHandle process)
      throws IOException, InterruptedException {
    try {
      ExternalCommand.run(
          Path.of("/"),
          Duration.ofSeconds(10),
          Map.of(),
          List.of("sh", "-c", "kill -" + name + " " + process.pid()));
    } catch (IOException e) {
      if (process.isAlive()) {
        throw e;
      }
    }
  }

  /** Creates an empty database, replacing any existing one of that name. */
  public DatabaseHandle createDatabase(String name) throws IOException {
    DatabaseHandle admin = new DatabaseHandle(running.url(), running.user(), running.password());
    admin.execute("drop database if exists " + name + " with (force)");
    admin.execute("create database " + name);
    return database(name);
  }

  /** Returns a database that exists already. */
  public DatabaseHandle database(String name) {
    return new DatabaseHandle(
        running.url().replaceFirst("/[^/]*$", "/" + name), running.user(), running.password());
  }

  /** Returns the CPU time used so far by the server's current processes. */
  public Duration cpuTime() {
    return ProcessHandle.of(running.pid()).stream()
        .flatMap(root -> Stream.concat(Stream.of(root), root.descendants()))
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .reduce(Duration.ZERO, Duration::plus);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      running.close();
    }
  }

  /** One database on the server. */
  public record DatabaseHandle(String url, String user, String password) {
    /** Returns the value of a gateway's {@code --db-url}. */
    public String gatewayUrl() {
      return "postgresql://" + user + ":" + password + "@127.0.0.1:" + port() + "/" + name();
    }

    public Connection connect() throws SQLException {
      return DriverManager.getConnection(url, user, password);
    }

    public int port() {
      return Integer.parseInt(url.replaceFirst(".*:(\\d+)/.*", "$1"));
    }

    public String name() {
      return url.replaceFirst(".*/", "");
    }

    public void execute(String sql) throws IOException {
      try (Connection connection = connect();
          Statement statement = connection.createStatement()) {
        statement.execute(sql);
      } catch (SQLException e) {
        throw new IOException(sql + ": " + e.getMessage(), e);
      }
    }

    /** Returns the columns of the query's first row as numbers. */
    public long[] queryLongs(String sql) throws IOException {
      try (Connection connection = connect();
          Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery(sql)) {
        row.next();
        long[] values = new long[row.getMetaData().getColumnCount()];
        for (int i = 0; i < values.length; i++) {
          values[i] = row.getLong(i + 1);
        }
        return values;
      } catch (SQLException e) {
        throw new IOException(sql + ": " + e.getMessage(), e);
      }
    }
  }
}
