package io.signalbox.boot.cluster;

import com.typesafe.config.Config;
import io.signalbox.protocol.NodeRole;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides when a node may evict other members.
 *
 * @param keepsMajority whether the smaller side of a partition leaves the decision to the larger
 */
record DowningRules(Duration stableAfter, Duration acceptablePause, boolean keepsMajority) {
  private static final Duration MAJORITY_HEAD_START = Duration.ofSeconds(2);

  /** The wait for a larger side has a limit, because that side may be split itself. */
  private static final Duration MAJORITY_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration LONGEST_SILENCE = Duration.ofSeconds(25);

  /** After a common outage, the others get this long to reach the database too. */
  private static final Duration RECONNECTION_TIME = Duration.ofSeconds(45);

  static DowningRules from(Config config) {
    Config cluster = config.getConfig("signalbox.cluster");
    return new DowningRules(
        cluster.getDuration("stable-after"),
        cluster.getDuration("acceptable-pause"),
        cluster.getString("split-brain").equals("keep-majority"));
  }

  /**
   * Returns how long a partition must stay the same before this side evicts the other. Pekko
   * recommends 7 s for five nodes, and 3 s more for each doubling.
   */
  Duration partitionWait(int members, boolean isOutnumbered, boolean hasWorkingMajority) {
    long seconds = members < 5 ? 0 : Math.round(3 * Math.log(members) / Math.log(2));
    Duration stable = seconds > stableAfter.toSeconds() ? Duration.ofSeconds(seconds) : stableAfter;
    if (keepsMajority && hasWorkingMajority) {
      return stable.plus(MAJORITY_TIMEOUT);
    }
    return isOutnumbered ? stable.plus(MAJORITY_HEAD_START) : stable;
  }

  /**
   * Returns whether a member has lost a database that this node reaches.
   *
   * @param silentFor how long the member has written no heartbeat
   * @param connectedFor how long this node has reached the database without a break
   */
  boolean hasLostDatabase(Duration silentFor, Duration connectedFor) {
    return silentFor.compareTo(LONGEST_SILENCE) > 0
        && silentFor.compareTo(acceptablePause) > 0
        && connectedFor.compareTo(RECONNECTION_TIME) > 0;
  }

  /** An eviction that moves no shard would only end the calls that continue in an outage. */
  static boolean canTakeShards(Set<String> ownRoles, Set<String> otherRoles) {
    return Stream.of(NodeRole.RUNTIME.text(), NodeRole.AGENTS.text())
        .anyMatch(it -> ownRoles.contains(it) && otherRoles.contains(it));
  }
}
