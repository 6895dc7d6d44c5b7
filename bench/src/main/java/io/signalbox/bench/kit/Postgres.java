package io.signalbox.bench.kit;

import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.Running;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * The bundled PostgreSQL with its default durability (fsync and synchronous commit on), and a
 * connection limit high enough for the benchmarks.
 */
public final class Postgres implements AutoCloseable {
  private final Running running;
  private final AtomicBoolean closed = new AtomicBoolean();

  private Postgres(Running running) {
    this.running = running;
  }

  public static Postgres start(Path folder) throws IOException {
    return start(folder, Map.of());
  }

  /** Starts the server with additional settings. */
  public static Postgres start(Path folder, Map<String, String> more) throws IOException {
    Map<String, String> settings = new HashMap<>(Map.of("max_connections", "500"));
    settings.putAll(more);
    Running running = EmbeddedPostgres.start(folder, settings);
    Postgres postgres = new Postgres(running);
    // Stop the server even if the benchmark is aborted.
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(postgres::close));
    return postgres;
  }

  /** Kills the server with SIGKILL. It restarts immediately at the same address. */
  public void kill() {
    ProcessHandle.of(running.pid()).ifPresent(ProcessHandle::destroyForcibly);
  }

  /** Creates an empty database, replacing any existing one of that name. */
  public Base fresh(String name) throws IOException {
    Base own = new Base(running.url(), running.user(), running.password());
    own.run("drop database if exists " + name + " with (force)");
    own.run("create database " + name);
    return new Base(running.url().replaceFirst("/[^/]*$", "/" + name), own.user(), own.password());
  }

  /** Returns the CPU time used so far by the server's current processes. */
  public Duration processorTime() {
    return ProcessHandle.of(running.pid()).stream()
        .flatMap(top -> Stream.concat(Stream.of(top), top.descendants()))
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
  public record Base(String url, String user, String password) {
    public Connection connect() throws SQLException {
      return DriverManager.getConnection(url, user, password);
    }

    public int port() {
      return Integer.parseInt(url.replaceFirst(".*:(\\d+)/.*", "$1"));
    }

    public String name() {
      return url.replaceFirst(".*/", "");
    }

    public void run(String sql) throws IOException {
      try (Connection c = connect();
          Statement s = c.createStatement()) {
        s.execute(sql);
      } catch (SQLException e) {
        throw new IOException(sql + ": " + e.getMessage(), e);
      }
    }

    /** Returns the columns of the query's first row as numbers. */
    public long[] numbers(String sql) throws IOException {
      try (Connection c = connect();
          Statement s = c.createStatement();
          ResultSet row = s.executeQuery(sql)) {
        row.next();
        long[] found = new long[row.getMetaData().getColumnCount()];
        for (int i = 0; i < found.length; i++) {
          found[i] = row.getLong(i + 1);
        }
        return found;
      } catch (SQLException e) {
        throw new IOException(sql + ": " + e.getMessage(), e);
      }
    }
  }
}
