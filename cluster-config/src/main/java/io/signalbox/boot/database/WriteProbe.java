package io.signalbox.boot.database;

import io.signalbox.http.HealthCheck;
import io.signalbox.protocol.outage.OutageDetector;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the database accepts writes, by committing one. It has a connection of its own, so
 * that it finds a new primary even while every pooled connection waits on a dead socket. One thread
 * at a time may check.
 */
public final class WriteProbe implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(WriteProbe.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** An update reuses its page, so only a statement that takes new space finds a full disk. */
  private static final String TAKE_SPACE =
      "create table database_probe_space as select repeat(md5(cast(n as text)), 32)"
          + " from generate_series(1, 256) n";

  /** A commit that waits for a standby keeps its lock, and further probes must not pile up. */
  private static final String WRITE =
      """
      with written as (insert into database_probe (node, server)
        select ?, '' from set_config('lock_timeout', '1s', true)
        on conflict (node) do update set at = now())
      """;

  private final PrimaryConnections connections;
  private volatile Optional<String> node = Optional.empty();
  private volatile Optional<Connection> open = Optional.empty();
  private boolean diskFull;
  private String recordedServer = "";

  public WriteProbe(PrimaryConnections connections) {
    this.connections = connections;
  }

  /** Starts to write. Until the database is migrated, the probe only asks if it is read-only. */
  public void startWriting(String nodeAddress) {
    node = Optional.of(nodeAddress);
  }

  /**
   * Returns the readiness check {@code database}.
   *
   * @param diskWasFull whether a write has failed for lack of space since the last check
   */
  public HealthCheck check(boolean diskWasFull) {
    diskFull |= diskWasFull;
    try {
      Connection connection = open.isPresent() ? open.get() : connections.open();
      open = Optional.of(connection);
      write(connection);
      return new HealthCheck("database", true, "answers");
    } catch (SQLException e) {
      log.debug("The database accepts no writes.", e);
      diskFull |= OutageDetector.isDiskFull(e);
      close();
      return new HealthCheck("database", false, describe(e));
    }
  }

  private void write(Connection connection) throws SQLException {
    connection.setNetworkTimeout(Runnable::run, (int) TIMEOUT.toMillis());
    try {
      if (node.isEmpty()) {
        var _ = connections.verify(connection);
        return;
      }
      if (diskFull) {
        connection.setAutoCommit(false);
        Sql.update(connection, TAKE_SPACE);
        connection.rollback();
        connection.setAutoCommit(true);
        diskFull = false;
      }
      PrimaryConnections.Server server = connections.verify(connection, WRITE, node.get());
      if (!server.id().equals(recordedServer)) {
        writeRow(connection, node.get(), server);
        recordedServer = server.id();
      }
    } catch (SQLException e) {
      if (PrimaryConnections.isReadOnly(e)) {
        connections.abortAllExcept(connection);
      }
      throw e;
    }
  }

  private static String describe(SQLException failure) {
    if (OutageDetector.isDiskFull(failure)) {
      return "has no disk space left";
    }
    if (PrimaryConnections.isReadOnly(failure)) {
      return "is read-only";
    }
    String state = String.valueOf(failure.getSQLState());
    return state.startsWith("08") || state.startsWith("57")
        ? "cannot be reached, does not answer or has no writable server"
        : "accepts no writes (SQLSTATE " + state + ")";
  }

  static void writeRow(Connection connection, String node, PrimaryConnections.Server server)
      throws SQLException {
    String sql =
        "insert into database_probe (node, server) values (?, ?)"
            + " on conflict (node) do update set server = excluded.server, at = now()";
    Sql.update(connection, sql, node, server.id());
  }

  /** Returns the nodes that have compared their recent writes with this server. */
  static List<String> nodesOn(Connection connection, PrimaryConnections.Server server)
      throws SQLException {
    String sql = "select node from database_probe where server = ?";
    return Sql.query(connection, sql, row -> row.getString("node"), server.id());
  }

  static void deleteOldRows(Connection connection) throws SQLException {
    Sql.update(connection, "delete from database_probe where at < now() - interval '1 day'");
  }

  @Override
  public void close() {
    Optional<Connection> connection = open;
    open = Optional.empty();
    try {
      if (connection.isPresent()) {
        connection.get().close();
      }
    } catch (SQLException e) {
      log.debug("Could not close the connection of the write probe.", e);
    }
  }
}
