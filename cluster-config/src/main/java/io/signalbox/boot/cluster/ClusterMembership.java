package io.signalbox.boot.cluster;

import io.signalbox.boot.cluster.NodeRegistry.Peer;
import io.signalbox.boot.cluster.NodeRegistry.Roster;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.ExtensionSetup;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's cluster in agreement with the database. A node downs others only after it has
 * evicted them there, and stops when it finds itself evicted. So one side of every partition goes
 * on, however small it is, a node that has lost the database gives up its shards, and no node is
 * downed while the database is away for all.
 */
public final class ClusterMembership implements Extension {
  private static final Logger log = LoggerFactory.getLogger(ClusterMembership.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(3);

  /** After an outage, the network gets time to heal, and then the larger side claims first. */
  private static final Duration MAJORITY_WAIT = Duration.ofSeconds(5);

  private static final Duration MINORITY_WAIT = Duration.ofSeconds(10);

  private static final Duration NEWCOMER_AGE = Duration.ofMinutes(5);

  /** This is longer than a paused node counts as connected. */
  private static final Duration SPLIT_TIMEOUT = Duration.ofSeconds(20);

  private static final Set<MemberStatus> GONE = Set.of(MemberStatus.down(), MemberStatus.exiting());
  private static final ExtensionId<ClusterMembership> ID =
      new ExtensionId<>() {
        @Override
        public ClusterMembership createExtension(ActorSystem<?> system) {
          throw new IllegalStateException("This actor system was started without a database.");
        }
      };

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final NodeRegistry registry;
  private final DowningRules rules;
  private final Future<?> stopped;
  private volatile boolean isStarting = true;

  private ClusterMembership(
      ActorSystem<?> system, NodeRegistry.ConnectionSource database, String secret) {
    this.system = system;
    this.cluster = Cluster.get(system);
    this.registry =
        new NodeRegistry(
            database, cluster.selfAddress().toString(), incarnation(cluster.selfMember()), secret);
    this.rules = DowningRules.from(system.settings().config());
    this.stopped = system.getWhenTerminated().toCompletableFuture();
  }

  static Setup setup(NodeRegistry.ConnectionSource database, String secret) {
    return new ExtensionSetup<>(ID, system -> new ClusterMembership(system, database, secret)) {};
  }

  public static ClusterMembership of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public NodeRegistry registry() {
    return registry;
  }

  void markReady() {
    isStarting = false;
  }

  Roster heartbeat() throws SQLException {
    return registry.heartbeat(!ClusterFormation.members(system).isEmpty(), isStarting);
  }

  /** Waits, and returns whether this node still runs. */
  boolean pause(Duration duration) {
    return !Blocking.awaitDone(stopped, duration);
  }

  /** Returns the members that have not left or been downed, in the order of their addresses. */
  List<Member> members() {
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
        .filter(it -> !GONE.contains(it.status()))
        .toList();
  }

  /**
   * Returns the other side of a partition. This node's own observations take precedence, because a
   * node that can only send reports all others as unreachable.
   */
  List<Member> unreachable() {
    var detector = cluster.failureDetector();
    var reported = members().stream().filter(cluster.state().getUnreachable()::contains).toList();
    var silent =
        reported.stream()
            .filter(
                it -> !detector.isMonitoring(it.address()) || !detector.isAvailable(it.address()))
            .toList();
    return silent.isEmpty() ? reported : silent;
  }

  /**
   * Returns whether a larger side reaches the database and will evict this one there. A node that
   * has just started is slow, so it also gives way to an equal side that has the oldest member.
   */
  private boolean hasWorkingMajority(List<Member> others, Roster roster) {
    int lead = connected(others, roster).size() - (members().size() - others.size());
    boolean isNewcomer =
        system.uptime() < NEWCOMER_AGE.toSeconds()
            && members().stream().min(Member.ageOrdering()).filter(others::contains).isPresent();
    return lead > 0 || (lead == 0 && isNewcomer);
  }

  /** Returns whether the other side is larger, or is as large and has the lowest address. */
  private boolean isOutnumberedBy(List<Member> others) {
    List<Member> members = members();
    return 2 * others.size() > members.size()
        || (2 * others.size() == members.size() && others.contains(members.getFirst()));
  }

  /** Tries to evict and down unreachable members, and returns whether it did. */
  boolean claim(List<Member> others, Roster roster) throws SQLException {
    boolean isMinority = isOutnumberedBy(others);
    if (!members().contains(cluster.selfMember())
        || roster.connectedFor().compareTo(isMinority ? MINORITY_WAIT : MAJORITY_WAIT) < 0) {
      return false;
    }
    return evict(others, "is unreachable");
  }

  private boolean evict(List<Member> others, String reason) throws SQLException {
    if (!registry.evict(others.stream().map(ClusterMembership::incarnation).toList())) {
      return false;
    }
    // A new incarnation may have taken an address in the meantime.
    for (Member evicted : members().stream().filter(others::contains).toList()) {
      log.warn("Node {} {}. Other nodes take over its work.", evicted.address(), reason);
      cluster.down(evicted.address());
    }
    return true;
  }

  /** Starts the heartbeats, on a thread that never waits behind busy virtual threads. */
  void watch() {
    Thread.ofPlatform().daemon().name("membership").start(this::sendHeartbeats);
  }

  private void sendHeartbeats() {
    long answeredAt = System.nanoTime();
    long unifiedAt = System.nanoTime();
    Unchanged<List<Member>> partition = new Unchanged<>();
    Map<Member, Unchanged<Optional<Instant>>> heartbeats = new HashMap<>();
    while (pause(POLL_INTERVAL)) {
      try {
        List<Member> others = unreachable();
        Duration stableFor = partition.observe(others);
        // During a partition, a node must learn of its eviction before its shards are taken over.
        if (others.isEmpty() && System.nanoTime() - answeredAt < HEARTBEAT_INTERVAL.toNanos()) {
          continue;
        }
        Roster roster = heartbeat();
        answeredAt = System.nanoTime();
        if (!isInWrongCluster(roster.peers(), ClusterFormation.members(system))) {
          unifiedAt = answeredAt;
        }
        if (roster.isEvicted()) {
          stop("The cluster has gone on without this node");
        } else if (answeredAt - unifiedAt > SPLIT_TIMEOUT.toNanos()) {
          stop("Another cluster with an older node works on this database");
        } else {
          resolvePartition(others, stableFor, roster);
          evictSilentMembers(heartbeats, roster);
        }
      } catch (SQLException | RuntimeException e) {
        log.debug("Could not refresh this node's registration.", e);
        unifiedAt = System.nanoTime();
      }
    }
  }

  /** Each side's leader decides. Nodes that have lost the database too need no such wait. */
  private void resolvePartition(List<Member> others, Duration stableFor, Roster roster)
      throws SQLException {
    if (others.isEmpty() || !others.equals(unreachable())) {
      return;
    }
    Duration wait =
        rules.partitionWait(
            members().size(), isOutnumberedBy(others), hasWorkingMajority(others, roster));
    boolean isLeader = cluster.selfAddress().equals(cluster.state().getLeader());
    if (connected(others, roster).isEmpty() || (isLeader && stableFor.compareTo(wait) >= 0)) {
      var _ = claim(others, roster);
    }
  }

  /**
   * Evicts the members that have lost only the database. They hear of it by gossip and stop, and
   * Pekko moves their shards only once they no longer answer. Silence is measured on this node, so
   * a jump of the database's clock evicts nobody.
   */
  private void evictSilentMembers(
      Map<Member, Unchanged<Optional<Instant>>> heartbeats, Roster roster) throws SQLException {
    List<Member> members = members();
    heartbeats.keySet().retainAll(members);
    List<Member> silent = new ArrayList<>();
    for (Member member : members) {
      var last = Optional.ofNullable(roster.heartbeats().get(incarnation(member)));
      Duration silentFor = heartbeats.computeIfAbsent(member, _ -> new Unchanged<>()).observe(last);
      if (!member.equals(cluster.selfMember())
          && rules.hasLostDatabase(silentFor, roster.connectedFor())
          && DowningRules.canTakeShards(cluster.getSelfRoles(), member.getRoles())) {
        silent.add(member);
      }
    }
    if (!silent.isEmpty() && members.contains(cluster.selfMember())) {
      var _ = evict(silent, "has lost the database");
    }
  }

  /**
   * Returns whether the oldest working node is in another cluster. This can follow a failover that
   * lost an eviction.
   */
  static boolean isInWrongCluster(List<Peer> peers, Set<String> members) {
    return !members.isEmpty()
        && peers.stream()
            .filter(Peer::isWorking)
            .findFirst()
            .filter(it -> it.isOlder() && !members.contains(it.address()))
            .isPresent();
  }

  private void stop(String reason) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    if (shutdown.getShutdownReason().isEmpty()) {
      log.error("{}, so this node stops.", reason);
    }
    // Downing alone waits for gossip, and a shutdown alone does nothing to a node that is leaving.
    cluster.down(cluster.selfAddress());
    var _ = shutdown.runAll(CoordinatedShutdown.clusterDowningReason());
  }

  private static List<Peer> connected(List<Member> members, Roster roster) {
    List<String> incarnations = members.stream().map(ClusterMembership::incarnation).toList();
    return roster.peers().stream()
        .filter(it -> it.isConnected() && incarnations.contains(it.incarnation()))
        .toList();
  }

  private static String incarnation(Member member) {
    return member.uniqueAddress().toString();
  }

  /** Measures how long a value has stayed the same. */
  private static final class Unchanged<T> {
    private Optional<T> last = Optional.empty();
    private long sinceNanos;

    Duration observe(T value) {
      if (!last.equals(Optional.of(value))) {
        last = Optional.of(value);
        sinceNanos = System.nanoTime();
      }
      return Duration.ofNanos(System.nanoTime() - sinceNanos);
    }
  }
}
