package io.signalbox.boot.cluster;

import io.signalbox.boot.postgres.Pause;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers each live node in the database so that two clusters never share one database. A node
 * starts working only if no other node is working, or if a working node is in its cluster. If
 * overlapping partitions nevertheless split a cluster in two, the part with the oldest node
 * continues.
 */
public final class Register implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Register.class);
  private static final Duration PACE = Duration.ofMillis(100);
  private static final Duration BEAT = Duration.ofSeconds(3);
  // Nodes that start together on busy machines can take a long time to discover each other.
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  // This is longer than a downed node that is paused keeps its entry.
  private static final Duration APART = Duration.ofSeconds(20);

  private static final String ENTER =
      "insert into cluster_node (address, incarnation) values (?, ?) returning id,"
          + " pg_advisory_lock(7420, id)";
  // The lock ends with its connection. The entry of a paused node expires after a while.
  private static final String OTHERS =
      """
      select n.address, n.admitted, n.id < ? from cluster_node n
      where n.id <> ? and n.seen_at > now() - interval '15 s' and node_holds(n.id)
      order by n.id
      """;
  // A node that has only just reconnected draws no conclusions, because the database may have been
  // down for all nodes.
  private static final String ENDED =
      """
      select incarnation from cluster_node
      where incarnation = any (?) and (select backend_start from pg_stat_activity where pid = pg_backend_pid()) < now() - interval '10 s'
      group by incarnation having not bool_or(node_holds(id))
      """;
  private static final String SEEN =
      "update cluster_node set seen_at = now(), admitted = true where id = ?";
  private static final String FORGET =
      "delete from cluster_node where seen_at < now() - interval '1 day'";

  private final Way way;
  private final Node node;
  private volatile Entry entry;
  private volatile boolean closed;

  /** Opens a dedicated connection for the registry. */
  @FunctionalInterface
  public interface Way {
    Connection open() throws SQLException;
  }

  /**
   * The node to register.
   *
   * @param address the address at which other nodes reach it
   * @param incarnation distinguishes it from an earlier node at the same address
   */
  public record Node(String address, String incarnation) {}

  /** Another live node. */
  record Other(String address, boolean admitted, boolean older) {}

  private record Entry(Connection connection, int id) {}

  private Register(Way way, Node node, Entry entry) {
    this.way = way;
    this.node = node;
    this.entry = entry;
  }

  /**
   * Registers a node and returns once it may work.
   *
   * @param members the addresses of all members of its cluster, including itself; empty until it
   *     has joined
   * @param apart runs when another cluster takes precedence on the database
   * @throws IOException if another cluster is using the database
   */
  public static Register enter(Way way, Node node, Supplier<Set<String>> members, Runnable apart)
      throws IOException {
    return enter(way, node, members, apart, APART);
  }

  static Register enter(
      Way way, Node node, Supplier<Set<String>> members, Runnable apart, Duration patience)
      throws IOException {
    try {
      Register register = new Register(way, node, entered(way, node));
      try {
        register.await(members);
      } catch (IOException | SQLException | RuntimeException e) {
        register.close();
        throw e;
      }
      Thread.ofVirtual().name("register").start(() -> register.stay(members, apart, patience));
      return register;
    } catch (SQLException e) {
      throw new IOException("Could not register this node in the database: " + e.getMessage(), e);
    }
  }

  private static Entry entered(Way way, Node node) throws SQLException {
    Connection connection = way.open();
    try (Statement old = connection.createStatement();
        PreparedStatement enter = connection.prepareStatement(ENTER)) {
      old.executeUpdate(FORGET);
      enter.setString(1, node.address());
      enter.setString(2, node.incarnation());
      try (ResultSet row = enter.executeQuery()) {
        row.next();
        return new Entry(connection, row.getInt(1));
      }
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  private void await(Supplier<Set<String>> members) throws IOException, SQLException {
    long joined = 0;
    for (List<String> strangers = strangers(others(), members.get());
        !strangers.isEmpty();
        strangers = strangers(others(), members.get())) {
      if (joined == 0 && !members.get().isEmpty()) {
        joined = System.nanoTime();
      }
      if (joined != 0 && System.nanoTime() - joined > PATIENCE.toNanos()) {
        throw new IOException(
            "Another cluster works on this database: "
                + String.join(", ", strangers)
                + ". Let this node join it (signalbox.cluster), or give the node its own"
                + " database.");
      }
      Pause.of(PACE);
    }
    seen();
  }

  /**
   * Returns the nodes that prevent this node from working. There are none if a working node is
   * already in its cluster.
   */
  static List<String> strangers(List<Other> others, Set<String> members) {
    if (others.stream().anyMatch(it -> it.admitted() && members.contains(it.address()))) {
      return List.of();
    }
    return others.stream()
        .filter(it -> !members.contains(it.address()))
        .filter(
            it ->
                it.admitted()
                    || it.older()) // If two nodes start at once, the older one goes first.
        .map(Other::address)
        .toList();
  }

  /**
   * Returns whether the oldest working node is in another cluster.
   *
   * @param others the other nodes, oldest first
   */
  static boolean isApart(List<Other> others, Set<String> members) {
    return !members.isEmpty()
        && others.stream()
            .filter(Other::admitted)
            .findFirst()
            .filter(it -> it.older() && !members.contains(it.address()))
            .isPresent();
  }

  private List<Other> others() throws SQLException {
    try (PreparedStatement look = entry.connection().prepareStatement(OTHERS)) {
      look.setInt(1, entry.id());
      look.setInt(2, entry.id());
      List<Other> others = new ArrayList<>();
      try (ResultSet row = look.executeQuery()) {
        while (row.next()) {
          others.add(new Other(row.getString(1), row.getBoolean(2), row.getBoolean(3)));
        }
      }
      return others;
    }
  }

  /**
   * Returns the nodes whose database connection has ended. That happens immediately when a process
   * ends, but not when it is only paused.
   *
   * @param nodes the incarnations to check
   */
  Set<String> ended(Set<String> nodes) throws SQLException {
    Connection connection = entry.connection();
    try (PreparedStatement look = connection.prepareStatement(ENDED)) {
      look.setArray(1, connection.createArrayOf("text", nodes.toArray()));
      Set<String> ended = new HashSet<>();
      try (ResultSet row = look.executeQuery()) {
        while (row.next()) {
          ended.add(row.getString(1));
        }
      }
      return ended;
    }
  }

  private void seen() throws SQLException {
    try (PreparedStatement seen = entry.connection().prepareStatement(SEEN)) {
      seen.setInt(1, entry.id());
      seen.executeUpdate();
    }
  }

  /** Keeps the entry alive, and registers again after a database outage. */
  private void stay(Supplier<Set<String>> members, Runnable apart, Duration patience) {
    long together = System.nanoTime();
    while (!closed) {
      try {
        Pause.of(BEAT);
        if (!entry.connection().isValid(2) && !closed) {
          entry.connection().close();
          entry = entered(way, node);
        }
        seen();
        if (!isApart(others(), members.get())) {
          together = System.nanoTime();
        } else if (System.nanoTime() - together > patience.toNanos()) {
          log.error(
              "Another cluster with an older node works on this database, so this node stops.");
          apart.run();
          return;
        }
      } catch (IOException | SQLException e) {
        log.debug("Could not refresh this node's registration.", e);
        together = System.nanoTime();
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    try {
      entry.connection().close();
    } catch (SQLException e) {
      log.debug("Could not close the connection that holds this node's registration.", e);
    }
  }
}
