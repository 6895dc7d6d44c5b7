package io.signalbox.boot.database;

import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.runtime.run.failover.LostCommitDetector;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.ServerChanges;
import java.io.InterruptedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares a node for a new database server, before the node uses that server. */
public final class FailoverHandler {
  private static final Logger log = LoggerFactory.getLogger(FailoverHandler.class);
  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final LostCommitDetector detector;
  private final ServerChanges changes;
  private final String node;
  private final Supplier<Set<String>> members;

  private FailoverHandler(
      LostCommitDetector detector,
      ServerChanges changes,
      String node,
      Supplier<Set<String>> members) {
    this.detector = detector;
    this.changes = changes;
    this.node = node;
    this.members = members;
  }

  /**
   * Handles all later changes of server. The database must be migrated, and no run may be active.
   *
   * @param node this node's address
   * @param members the addresses of all nodes of the cluster
   */
  public static void install(
      ActorSystem<?> system,
      PrimaryConnections connections,
      Database database,
      String node,
      Supplier<Set<String>> members)
      throws SQLException {
    LostCommitDetector detector = LostCommitDetector.of(system.classicSystem());
    connections.onChange(
        new FailoverHandler(detector, database.serverChanges(), node, members)::onChange);
    database.callBlocking(
        connection -> {
          WriteProbe.deleteOldRows(connection);
          detector.loadSuspensions(connection);
          return true;
        });
  }

  private void onChange(Connection connection, PrimaryConnections.Server server)
      throws SQLException {
    SchemaMigrations.adoptDatabase(connection);
    detector.compareAll(connection);
    changes.announce(connection);
    WriteProbe.writeRow(connection, node, server);
    awaitPeers(connection, server);
    detector.loadSuspensions(connection);
  }

  /** A run that has moved here may have lost rows that only its previous node remembers. */
  private void awaitPeers(Connection connection, PrimaryConnections.Server server)
      throws SQLException {
    long deadline = System.nanoTime() + PEER_TIMEOUT.toNanos();
    while (true) {
      Set<String> missing = new TreeSet<>(members.get());
      WriteProbe.nodesOn(connection, server).forEach(missing::remove);
      if (missing.isEmpty()) {
        return;
      }
      if (System.nanoTime() - deadline > 0) {
        log.warn("These nodes have not checked for lost commits yet: {}", missing);
        return;
      }
      try {
        RetryPause.of(POLL_INTERVAL);
      } catch (InterruptedIOException e) {
        throw new SQLException("The wait for the other nodes was interrupted.", "08001", e);
      }
    }
  }
}
