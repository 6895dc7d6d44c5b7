package io.signalbox.boot.cluster;

import com.typesafe.config.Config;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The split brain resolver's lease, on PostgreSQL. To acquire it is to evict the unreachable
 * members, which can then never acquire it. It therefore needs no expiry, renewal or release.
 *
 * <p>The resolver answers a refusal or a failure by downing every node that it reaches. So an
 * attempt waits for the database instead of failing, and each evicted node stops only itself.
 */
public final class DatabaseLease extends Lease {
  private static final Logger log = LoggerFactory.getLogger(DatabaseLease.class);
  private static final Duration MAJORITY_HEAD_START = Duration.ofSeconds(2);

  /** The wait for a larger side has a limit, because that side may be split itself. */
  private static final Duration MAJORITY_TIMEOUT = Duration.ofSeconds(15);

  private final LeaseSettings settings;
  private final ExtendedActorSystem system;
  private volatile String resolver = "/system/cluster/core/daemon/downingProvider";

  public DatabaseLease(LeaseSettings settings, ExtendedActorSystem system) {
    this.settings = settings;
    this.system = system;
  }

  @Override
  public CompletionStage<Boolean> acquire() {
    ClusterMembership membership = ClusterMembership.of(Adapter.toTyped(system));
    List<Member> others = membership.unreachable();
    CompletableFuture<Boolean> acquired = new CompletableFuture<>();
    Thread.ofPlatform().daemon().name("lease").start(() -> claim(membership, others, acquired));
    return acquired;
  }

  @Override
  public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> onLoss) {
    return acquire();
  }

  @Override
  public CompletionStage<Boolean> release() {
    return CompletableFuture.completedStage(true);
  }

  /** Every decision needs an eviction of its own. */
  @Override
  public boolean checkLease() {
    return false;
  }

  @Override
  public LeaseSettings getSettings() {
    return settings;
  }

  private void claim(
      ClusterMembership membership, List<Member> others, CompletableFuture<Boolean> acquired) {
    Config config = system.settings().config().getConfig("signalbox.cluster");
    boolean keepsMajority = config.getString("split-brain").equals("keep-majority");
    Duration wait = extraWait(membership.members().size(), config.getDuration("stable-after"));
    long yieldsUntil = System.nanoTime() + wait.plus(MAJORITY_TIMEOUT).toNanos();
    if (!others.isEmpty() && membership.isOutnumberedBy(others)) {
      wait = wait.plus(MAJORITY_HEAD_START);
    }
    for (; membership.pause(wait); wait = ClusterMembership.POLL_INTERVAL) {
      if (others.isEmpty() || !others.equals(membership.unreachable())) {
        restartResolver();
        return;
      }
      try {
        NodeRegistry.Roster roster = membership.heartbeat();
        boolean yields =
            keepsMajority
                && System.nanoTime() - yieldsUntil < 0
                && membership.hasWorkingMajority(others, roster);
        if (!yields && membership.claim(others, roster)) {
          // After a one-way cut, the waiting resolver would down both ends, and so the last node.
          restartResolver();
          acquired.complete(true);
          return;
        }
      } catch (SQLException | RuntimeException e) {
        log.debug("The decision about {} waits for the database.", others, e);
      }
    }
  }

  /**
   * Returns the time by which a cluster of this size must be stable for longer than configured.
   * Pekko recommends 7 s for five nodes, and 3 s more for each doubling.
   */
  static Duration extraWait(int members, Duration stableAfter) {
    long seconds = members < 5 ? 0 : Math.round(3 * Math.log(members) / Math.log(2));
    return Duration.ofSeconds(Math.max(0, seconds - stableAfter.toSeconds()));
  }

  /**
   * A resolver that waits for its lease ignores all changes, and either answer would make it down
   * nodes that may have returned. A new resolver decides from the present state.
   */
  private void restartResolver() {
    system.actorSelection(resolver).tell(PoisonPill.getInstance(), ActorRef.noSender());
    var props = Cluster.get(system).downingProvider().downingActorProps().get();
    String name = "resolver-" + System.nanoTime();
    resolver = "/system/" + name;
    system.systemActorOf(props.withDispatcher("pekko.actor.internal-dispatcher"), name);
  }
}
