package io.signalbox.boot.cluster;

import io.signalbox.boot.cluster.NodeRegistry.Peer;
import io.signalbox.boot.cluster.NodeRegistry.Roster;
import io.signalbox.boot.cluster.NodeRegistry.Stage;
import io.signalbox.boot.config.ClusterSettings;
import io.signalbox.boot.database.StoredFormatCheck;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a node into the cluster that works on its database, or founds that cluster. The node's
 * modules start between the two steps, so that it gets no shard of another node before it is ready.
 * Both steps block, and outlast a database outage.
 */
public final class ClusterJoiner {
  private static final Logger log = LoggerFactory.getLogger(ClusterJoiner.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration WARNING_INTERVAL = Duration.ofSeconds(30);

  /** Members that have only lost the database reconnect in less time than this. */
  private static final Duration RECONNECTION_TIME = Duration.ofSeconds(15);

  /** The state with which the database refuses a node that cannot read its format. */
  private static final String REFUSED = "P0001";

  private final ActorSystem<?> system;
  private final ClusterSettings settings;
  private final ClusterMembership membership;
  private final Cluster cluster;
  private List<String> asked = List.of();
  private boolean isFounder;
  private boolean mayBeOnCopy = true;

  public ClusterJoiner(ActorSystem<?> system, ClusterSettings settings) {
    this.system = system;
    this.settings = settings;
    this.membership = ClusterMembership.of(system);
    this.cluster = Cluster.get(system);
  }

  /** Registers this node, and returns once it has founded the cluster or a member has answered. */
  public void findCluster() throws IOException {
    CompletableFuture<Object> answer = new CompletableFuture<>();
    repeat(
        members -> {
          // A member that is only a row in a fresh copy would answer from the original's cluster.
          for (Peer member : members.stream().filter(Peer::isHeard).toList()) {
            var _ =
                system
                    .classicSystem()
                    .actorSelection(member.address() + "/system/cluster")
                    .resolveOne(WARNING_INTERVAL)
                    .thenAccept(answer::complete);
          }
          return Blocking.awaitDone(answer, Duration.ofSeconds(1));
        });
    mayBeOnCopy = false;
    membership.watch();
  }

  /** Reports that this node's modules have started, and returns once it is a member. */
  public void join() throws IOException {
    membership.markReady();
    repeat(
        members -> {
          List<String> contacts =
              members.stream()
                  .filter(it -> it.stage() == Stage.READY && it.isHeard())
                  .map(Peer::address)
                  .toList();
          if (!contacts.isEmpty() && !contacts.equals(asked)) {
            log.info("This node joins the cluster of {}.", contacts);
            cluster.joinSeedNodes(contacts.stream().map(AddressFromURIString::parse).toList());
            asked = contacts;
          }
          return false;
        });
  }

  /** Tries the working members until the attempt succeeds, or this node is in a cluster. */
  private void repeat(Predicate<List<Peer>> attempt) throws IOException {
    String self = cluster.selfAddress().toString();
    long warnedAt = System.nanoTime();
    long memberSeenAt = System.nanoTime();
    do {
      try {
        boolean isMember = isFounder || !ClusterFormation.members(system).isEmpty();
        Roster roster = membership.heartbeat();
        if (roster.isEvicted()) {
          throw new IOException("The cluster went on without this node. Start it again.");
        }
        if (isMember) {
          return;
        }
        List<Peer> members = roster.peers().stream().filter(Peer::isWorking).toList();
        if (members.isEmpty()) {
          warnedAt = System.nanoTime();
          Duration vacantFor = Duration.ofNanos(System.nanoTime() - memberSeenAt);
          if (mayFound(roster, self, settings.expectsPeers(), vacantFor) && found()) {
            return;
          }
          continue;
        }
        memberSeenAt = System.nanoTime();
        // Such a node was cut off from the database while this one checked its format.
        StoredFormatCheck.requireNone(
            members.stream().filter(Peer::isOutdated).map(Peer::address).toList());
        requireSecret(members);
        if (attempt.test(members.stream().filter(it -> !it.address().equals(self)).toList())) {
          return;
        }
        if (System.nanoTime() - warnedAt > WARNING_INTERVAL.toNanos()) {
          warnedAt = System.nanoTime();
          log.warn(
              "This node ({}) cannot join the nodes that work on its database yet: {}. Check signalbox.cluster.host, discovery.secret, tls and the network on both sides, or give this node its own database.",
              self,
              members.stream().map(Peer::address).toList());
        }
      } catch (SQLException e) {
        if (REFUSED.equals(e.getSQLState())) {
          throw new IOException("The database refuses this node: " + e.getMessage(), e);
        }
        if (System.nanoTime() - warnedAt > WARNING_INTERVAL.toNanos()) {
          warnedAt = System.nanoTime();
          log.warn("This node cannot look for its cluster in the database: {}", e.getMessage());
        }
      }
    } while (membership.pause(POLL_INTERVAL));
    throw new IOException("This node stopped before it joined its cluster.");
  }

  /**
   * Returns whether a node that sees no working member may try to found the cluster. A member that
   * did not sign off gets time to reconnect, unless a later node has its address. A single node
   * that restarts after a crash does not wait for its predecessor.
   */
  static boolean mayFound(Roster roster, String self, boolean expectsPeers, Duration vacantFor) {
    List<String> restarted =
        roster.peers().stream().filter(Peer::isConnected).map(Peer::address).toList();
    long missing =
        roster.peers().stream()
            .filter(it -> it.hasJoined() && !it.address().equals(self))
            .filter(it -> !restarted.contains(it.address()))
            .count();
    return missing <= (expectsPeers ? 0 : 1)
        || (vacantFor.compareTo(RECONNECTION_TIME) > 0
            && roster.connectedFor().compareTo(RECONNECTION_TIME) > 0);
  }

  private boolean found() throws SQLException {
    NodeRegistry registry = membership.registry();
    isFounder = mayBeOnCopy ? registry.foundAndMarkCopy() : registry.found();
    if (isFounder) {
      log.info("No other node works on this database, so this node founds the cluster.");
      cluster.join(cluster.selfAddress());
    }
    return isFounder;
  }

  private static void requireSecret(List<Peer> members) throws IOException {
    List<String> others =
        members.stream().filter(it -> !it.acceptsSecret()).map(Peer::address).toList();
    if (!others.isEmpty()) {
      throw new IOException(
          "Another cluster works on this database: "
              + String.join(", ", others)
              + ". Give this node the same signalbox.cluster.discovery.secret, seeds, discovery.method and tls, or its own database.");
    }
  }
}
