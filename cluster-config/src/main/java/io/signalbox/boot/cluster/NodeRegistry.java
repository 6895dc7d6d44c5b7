package io.signalbox.boot.cluster;

import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's access to the table {@code cluster_node}. It has a connection of its own, so that a
 * busy pool never delays a heartbeat, and keeps no state in that session. Thread-safe.
 */
public final class NodeRegistry implements AutoCloseable {
  /** Marks the secret of a node that derives its TLS key from it. */
  static final String TLS_PREFIX = "tls ";

  private static final Logger log = LoggerFactory.getLogger(NodeRegistry.class);
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final Duration LONGEST_GAP = Duration.ofSeconds(10);

  private static final String INSERT =
      """
      with expired as (
        delete from cluster_node where seen_at < now() - interval '1 day' and not joined
          or seen_at < now() - interval '30 days')
      insert into cluster_node (address, incarnation, newest_level, secret_digest, starting, backend)
      values (?, ?, ?, ?, true, 0)
      """;
  // A pooler tells its client another process id than the server's.
  private static final String HEARTBEAT =
      """
      with self as (
        update cluster_node
        set seen_at = now(), joined = joined or ?, admitted = admitted or ?, starting = ?,
            database_address = ?,
            backend = case when pg_backend_pid() = ? then pg_backend_pid() else 0 end
        where incarnation = ? returning id, registered_at)
      select n.address, n.incarnation, n.joined, n.starting, n.evicted, n.newest_level,
        n.secret_digest, n.seen_at, n.id < self.id as older, n.seen_at > self.registered_at as heard,
        n.seen_at > now() - interval '15 s' and node_holds(n.id) as connected
      from cluster_node n, self
      where n.id = self.id or n.seen_at > now() - interval '15 s' or n.joined and not n.evicted
      order by n.id
      """;
  // The founding evicts the members by which a copy is recognized, so it also marks the copy.
  // A restore has marked it already, with a clearer reason, if no other node has written since.
  private static final String FOUND =
      """
      with founding as materialized (select found_cluster(?) as is_founder),
      marked as (
        insert into database_copy (reason)
        select reason from founding, cast(? as text) reason where is_founder and reason <> ''
          and not exists (select from database_copy where resumed_at is null
            and found_at > all (select seen_at from cluster_node where incarnation <> ?))
        on conflict do nothing)
      select from founding where is_founder
      """;
  private static final String LEAVE =
      "update cluster_node set joined = false, backend = -1 where incarnation = ?";

  private final ConnectionSource connections;
  private final String address;
  private final String incarnation;
  private final String secret;
  private Optional<Connection> connection = Optional.empty();
  private Optional<CopyDetector> copies = Optional.empty();
  private long connectedAtNanos;
  private long answeredAtNanos;
  private boolean closed;

  /** Opens a dedicated connection for the registry. */
  @FunctionalInterface
  public interface ConnectionSource {
    Connection open() throws SQLException;
  }

  /** How far a node has come. */
  enum Stage {
    OUTSIDE,
    /** A member whose modules are still starting. */
    STARTING,
    READY
  }

  /**
   * Another node.
   *
   * @param isHeard whether it has written since this node registered, which proves that its row is
   *     not part of a copy of another cluster's database
   * @param isOutdated whether its release is too old to share a cluster with this one
   * @param acceptsSecret whether it has this node's secret or none
   */
  record Peer(
      String address,
      String incarnation,
      Stage stage,
      boolean isConnected,
      boolean isHeard,
      boolean isOlder,
      boolean isOutdated,
      boolean acceptsSecret) {
    boolean hasJoined() {
      return stage == Stage.STARTING || stage == Stage.READY;
    }

    boolean isWorking() {
      return isConnected && hasJoined();
    }
  }

  /**
   * The answer to a heartbeat.
   *
   * @param peers the nodes that may be running, oldest first
   * @param connectedFor how long this node has reached the database without a break. Soon after a
   *     break, the silence of another node means nothing.
   * @param heartbeats the time of each incarnation's last heartbeat
   */
  record Roster(
      boolean isEvicted,
      List<Peer> peers,
      Duration connectedFor,
      Map<String, Instant> heartbeats) {}

  private record Row(Peer node, boolean isEvicted, Instant seenAt) {}

  /**
   * Creates the registry of a node, which its first heartbeat registers.
   *
   * @param incarnation distinguishes it from an earlier node at the same address
   * @param secret the cluster's secret, or empty
   */
  public NodeRegistry(
      ConnectionSource connections, String address, String incarnation, String secret) {
    this.connections = connections;
    this.address = address;
    this.incarnation = incarnation;
    this.secret = secret;
  }

  /**
   * Returns whether a node with this secret may meet a peer that does not derive TLS from it: a
   * member that did not sign off.
   */
  static boolean mayMeetPlainPeer(Connection connection, String secret) throws SQLException {
    String sql = "select incarnation, secret_digest from cluster_node where joined and not evicted";
    return Sql.query(
            connection,
            sql,
            row ->
                digest(row.getString("incarnation"), secret).equals(row.getString("secret_digest")))
        .contains(true);
  }

  /** Adds this node's row. The database refuses a node that cannot read its format. */
  public synchronized void register() throws SQLException {
    String digest = secret.isEmpty() ? "" : digest(incarnation, secret);
    Sql.update(connect(), INSERT, address, incarnation, FormatLevel.NEWEST, digest);
  }

  /** Reports that this node lives. If it has no row, as after a failover, it registers. */
  synchronized Roster heartbeat(boolean isMember, boolean isStarting) throws SQLException {
    try {
      int backend = connect().unwrap(PGConnection.class).getBackendPID();
      String database = copies.map(CopyDetector::address).orElse(null);
      @Nullable Object[] values = {isMember, isMember, isStarting, database, backend, incarnation};
      List<Row> rows = Sql.query(connect(), HEARTBEAT, this::read, values);
      if (rows.isEmpty()) {
        register();
        rows = Sql.query(connect(), HEARTBEAT, this::read, values);
      }
      long now = System.nanoTime();
      if (now - answeredAtNanos > LONGEST_GAP.toNanos()) {
        connectedAtNanos = now; // This process was paused, and the others may have been too.
      }
      answeredAtNanos = now;
      return new Roster(
          rows.stream().anyMatch(it -> isSelf(it) && it.isEvicted()),
          rows.stream()
              .filter(it -> !isSelf(it) && (!it.isEvicted() || it.node().isConnected()))
              .map(Row::node)
              .toList(),
          Duration.ofNanos(now - connectedAtNanos),
          rows.stream()
              .collect(
                  Collectors.toMap(
                      it -> it.node().incarnation(), Row::seenAt, (_, later) -> later)));
    } catch (SQLException e) {
      disconnect();
      throw e;
    }
  }

  /** Returns whether this node has become the founder, which needs no member to be connected. */
  synchronized boolean found() throws SQLException {
    return Sql.exists(connect(), FOUND, incarnation, "", incarnation);
  }

  /** Founds the cluster like {@link #found}, and marks the database if it is a copy. */
  synchronized boolean foundAndMarkCopy() throws SQLException {
    var members = CopyDetector.read(connect(), incarnation, this::isOfOwnSecret);
    String reason = copies.flatMap(it -> it.findReason(members)).orElse("");
    return Sql.exists(connect(), FOUND, incarnation, reason, incarnation);
  }

  /** Makes this node record its database's address. It must precede the first heartbeat. */
  public synchronized void detectCopiesWith(CopyDetector detector) {
    copies = Optional.of(detector);
  }

  /** A cluster may turn TLS on or off at a restart. */
  private boolean isOfOwnSecret(String node, String digest) {
    String bare = secret.replaceFirst("^" + TLS_PREFIX, "");
    return List.of("", digest(node, bare), digest(node, TLS_PREFIX + bare)).contains(digest);
  }

  /** Evicts other nodes for good. Returns false if this node was evicted first. */
  synchronized boolean evict(List<String> incarnations) throws SQLException {
    return Sql.exists(connect(), "select where evict_nodes(?, ?)", incarnation, incarnations);
  }

  /** Records that this node has stopped, so that the next founder need not wait for it. */
  @Override
  public synchronized void close() {
    try {
      if (connection.isPresent()) {
        Sql.update(connection.get(), LEAVE, incarnation);
      }
    } catch (SQLException e) {
      log.debug("Could not record that this node has stopped.", e);
    }
    closed = true;
    disconnect();
  }

  private boolean isSelf(Row row) {
    return row.node().incarnation().equals(incarnation);
  }

  private Row read(ResultSet row) throws SQLException {
    Stage asMember = row.getBoolean("starting") ? Stage.STARTING : Stage.READY;
    String digest = row.getString("secret_digest");
    Peer node =
        new Peer(
            row.getString("address"),
            row.getString("incarnation"),
            row.getBoolean("joined") ? asMember : Stage.OUTSIDE,
            row.getBoolean("connected"),
            row.getBoolean("heard"),
            row.getBoolean("older"),
            row.getInt("newest_level") < FormatLevel.OLDEST,
            digest.isEmpty() || digest.equals(digest(row.getString("incarnation"), secret)));
    return new Row(node, row.getBoolean("evicted"), Sql.instant(row, "seen_at"));
  }

  private static String digest(String node, String secret) {
    return Sha256.hex(node + " " + secret);
  }

  private Connection connect() throws SQLException {
    if (closed) {
      throw new SQLException("This node has stopped.", "08003");
    }
    if (connection.isEmpty()) {
      connection = Optional.of(connections.open());
      connection.get().setNetworkTimeout(Runnable::run, TIMEOUT_MILLIS);
      connectedAtNanos = System.nanoTime();
    }
    return connection.get();
  }

  private void disconnect() {
    try (Connection _ = connection.orElse(null)) {
      connection = Optional.empty();
    } catch (SQLException e) {
      log.debug("Could not close the registry's connection.", e);
    }
  }
}
