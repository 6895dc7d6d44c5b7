package io.signalbox.boot.database;

import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens every connection of a node, and only to a server that accepts writes. When another server
 * answers than before, all earlier connections are aborted, and no new one is handed out until the
 * node has found out what that server lacks (decision 33).
 */
public final class PrimaryConnections {
  private static final Logger log = LoggerFactory.getLogger(PrimaryConnections.class);
  private static final Duration MAX_WAIT = Duration.ofSeconds(20);
  private static final String READ_ONLY = "25006";

  /** PostgreSQL resets its statistics when it recovers from the crash of a single process. */
  private static final String IDENTIFY =
      """
      select current_setting('transaction_read_only') = 'on' as read_only,
             extract(epoch from pg_postmaster_start_time()) as started,
             (select extract(epoch from stats_reset) from pg_stat_bgwriter) as stats_reset,
             clock_timestamp() as now
      """;

  private static final Pattern HOSTS = Pattern.compile("^jdbc:postgresql://([^/?]*)");

  private final List<DatabaseAddress> hosts;
  private final int socketTimeoutMillis;
  private volatile int lastPrimary;
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final ReentrantLock changeLock = new ReentrantLock();
  private volatile Optional<Server> current = Optional.empty();
  private volatile ChangeHandler handler = (_, _) -> {};

  /** Identifies a server from its start to its next stop or crash. */
  record Server(String startedAt, String recoveredAt) {
    String id() {
      return startedAt + "/" + recoveredAt;
    }
  }

  /** Prepares the node for a new server. It is called again if it fails. */
  @FunctionalInterface
  interface ChangeHandler {
    void onChange(Connection connection, Server server) throws SQLException;
  }

  public PrimaryConnections(DatabaseAddress address) {
    this.hosts = splitHosts(address);
    this.socketTimeoutMillis =
        Math.clamp(1_000 * seconds(address, "socketTimeout"), 0, Integer.MAX_VALUE);
  }

  /**
   * Returns one address for each host. Their reads time out as soon as a connection attempt does,
   * because a server that hangs still accepts connections.
   */
  static List<DatabaseAddress> splitHosts(DatabaseAddress address) {
    var timeout = seconds(address, "connectTimeout");
    String url = address.url().replaceAll("socketTimeout=[0-9]+", "socketTimeout=" + timeout);
    Matcher hosts = HOSTS.matcher(url);
    Stream<String> urls =
        hosts.find()
            ? Stream.of(hosts.group(1).split(",", -1))
                .map(host -> url.substring(0, hosts.start(1)) + host + url.substring(hosts.end(1)))
            : Stream.of(url);
    return urls.map(it -> new DatabaseAddress(it, address.user(), address.password())).toList();
  }

  private static long seconds(DatabaseAddress address, String property) {
    Matcher value = Pattern.compile("[?&]" + property + "=([0-9]{1,9})").matcher(address.url());
    return value.find() ? Long.parseLong(value.group(1)) : 0;
  }

  void onChange(ChangeHandler newHandler) {
    handler = newHandler;
  }

  /** Opens a connection to the primary. The host that was the primary last is tried first. */
  public Connection open() throws SQLException {
    int first = lastPrimary;
    List<SQLException> failures = new ArrayList<>();
    for (int i = 0; i < hosts.size(); i++) {
      int host = (first + i) % hosts.size();
      try {
        Connection connection = open(hosts.get(host));
        lastPrimary = host;
        return connection;
      } catch (SQLException e) {
        failures.add(e);
      }
    }
    failures.stream().skip(1).forEach(failures.getFirst()::addSuppressed);
    throw failures.getFirst();
  }

  private Connection open(DatabaseAddress address) throws SQLException {
    Connection connection = DatabaseSessions.open(address);
    try {
      for (Connection other : List.copyOf(connections)) {
        if (other.isClosed()) {
          connections.remove(other);
        }
      }
      var _ = verify(connection);
      connection.setNetworkTimeout(Runnable::run, socketTimeoutMillis);
      return connection;
    } catch (SQLException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  /** Returns this source of connections in the form that a pool needs. */
  DataSource dataSource() {
    return ConnectionPools.unpooled(this::open);
  }

  /** Checks that a connection leads to a writable server, and handles a change of server. */
  Server verify(Connection connection) throws SQLException {
    return verify(connection, "");
  }

  /** Verifies the connection, and executes a {@code with} clause in the same statement. */
  Server verify(Connection connection, String with, Object... parameters) throws SQLException {
    Server server = identify(connection, with, parameters);
    lock();
    try {
      if (current.isPresent() && !current.get().equals(server)) {
        log.warn("The database server has changed or restarted. Checking for lost commits.");
        if (!current.get().startedAt().equals(server.startedAt())) {
          abortAllExcept(connection);
        }
        connection.setNetworkTimeout(Runnable::run, socketTimeoutMillis);
        handler.onChange(connection, server);
      }
      current = Optional.of(server);
      connections.add(connection);
      return server;
    } finally {
      changeLock.unlock();
    }
  }

  /** Returns whether a failure shows that the server is a standby or is read-only. */
  static boolean isReadOnly(SQLException failure) {
    return READ_ONLY.equals(failure.getSQLState());
  }

  /**
   * Aborts the other connections, also those that wait on a dead socket. The pools replace them.
   */
  void abortAllExcept(Connection kept) throws SQLException {
    for (Connection connection : List.copyOf(connections)) {
      if (!connection.equals(kept)) {
        connection.abort(Runnable::run);
        connections.remove(connection);
      }
    }
  }

  /** Also sets the node's clock, which is therefore right before the node uses any connection. */
  private static Server identify(Connection connection, String with, Object... parameters)
      throws SQLException {
    long askedAt = System.nanoTime();
    return Sql.single(
        connection,
        with + IDENTIFY,
        row -> {
          if (row.getBoolean("read_only")) {
            throw new SQLException("The database server is a standby or is read-only.", READ_ONLY);
          }
          NodeClock.SOURCE.synchronize(askedAt, Sql.instant(row, "now"));
          return new Server(row.getString("started"), String.valueOf(row.getString("stats_reset")));
        },
        parameters);
  }

  private void lock() throws SQLException {
    try {
      if (!changeLock.tryLock(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new SQLException("This node is still checking the new database server.", "08001");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("The wait for a database connection was interrupted.", "08001", e);
    }
  }
}
