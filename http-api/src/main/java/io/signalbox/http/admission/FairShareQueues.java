package io.signalbox.http.admission;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The requests that wait for admission. Tenants take turns, and so do the teams of a tenant and the
 * kinds of request of a team. A team that stays below its share keeps permits with which it starts
 * at once, however much the others request. This class uses no clock and is not thread-safe.
 */
final class FairShareQueues {
  private static final double DECAY_FACTOR = 0.9;

  private final int burst;
  private final int maxWaiting;
  private final SequencedMap<String, SequencedMap<String, TeamQueue>> tenants =
      new LinkedHashMap<>();
  private long freeBytes;
  private int waiting;

  /**
   * A waiting request.
   *
   * @param ahead the number of requests of its kind and team that were waiting when it arrived
   * @param turn completes with the time that it has waited
   */
  record Waiter(
      AdmissionKind kind,
      long bytes,
      long sinceNanos,
      int ahead,
      CompletableFuture<Duration> turn) {}

  /** The requests of one team. */
  final class TeamQueue {
    private final SequencedMap<AdmissionKind, Deque<Waiter>> lanes = new LinkedHashMap<>();
    private int size;
    private long heldBytes;
    private double permits = burst;
    private double recentRequests;
    private int idleWindows;

    /** Takes one of the team's own permits, unless the request would overtake another. */
    boolean takePermit() {
      if (size > 0 || permits < 1) {
        return false;
      }
      permits--;
      return true;
    }

    /** A team never holds more memory than remains free, so that other teams can still queue. */
    boolean hasRoom(long bytes) {
      return size < maxWaiting && heldBytes + bytes <= freeBytes;
    }

    Waiter add(AdmissionKind kind, long bytes, long nowNanos) {
      Deque<Waiter> lane = lane(kind);
      lane.add(new Waiter(kind, bytes, nowNanos, lane.size(), new CompletableFuture<>()));
      count(lane.getLast(), 1);
      return lane.getLast();
    }

    long longestWaitNanos(long nowNanos) {
      var oldest = lanes.values().stream().filter(it -> !it.isEmpty()).map(Deque::getFirst);
      return oldest.mapToLong(it -> nowNanos - it.sinceNanos()).max().orElse(0);
    }

    /**
     * Predicts the wait of a new request from the pace at which the oldest one has moved forward.
     * It returns zero until that request has waited for {@code minSampleNanos}.
     */
    long predictWaitNanos(AdmissionKind kind, long nowNanos, long minSampleNanos) {
      Deque<Waiter> lane = lane(kind);
      long waited = lane.isEmpty() ? 0 : nowNanos - lane.getFirst().sinceNanos();
      return waited <= minSampleNanos ? 0 : waited / (lane.getFirst().ahead() + 1) * lane.size();
    }

    private Deque<Waiter> lane(AdmissionKind kind) {
      return lanes.computeIfAbsent(kind, _ -> new ArrayDeque<>());
    }

    private Optional<Waiter> pollIf(Deque<Waiter> lane, Predicate<Waiter> condition) {
      if (lane.isEmpty() || !condition.test(lane.getFirst())) {
        return Optional.empty();
      }
      count(lane.getFirst(), -1);
      return Optional.of(lane.removeFirst());
    }

    private void count(Waiter waiter, int change) {
      size += change;
      waiting += change;
      heldBytes += change * waiter.bytes();
      freeBytes -= change * waiter.bytes();
    }
  }

  /**
   * Creates queues in which each team may start {@code burst} requests at once after an idle
   * period.
   *
   * @param maxWaiting the capacity of each team's queue
   * @param maxBytes the memory that all waiting requests may hold
   */
  FairShareQueues(int burst, int maxWaiting, long maxBytes) {
    this.burst = burst;
    this.maxWaiting = maxWaiting;
    this.freeBytes = maxBytes;
  }

  /** Counts a new request towards its party's demand, and returns the party's queue. */
  TeamQueue arrive(AdmissionParty party) {
    TeamQueue team =
        tenants
            .computeIfAbsent(party.tenant(), _ -> new LinkedHashMap<>())
            .computeIfAbsent(party.team(), _ -> new TeamQueue());
    team.idleWindows = 0;
    team.recentRequests++;
    return team;
  }

  /** Returns the number of recently active tenants. */
  int tenants() {
    return tenants.size();
  }

  int waiting() {
    return waiting;
  }

  /** Removes the request whose turn it is, among those that meet the condition. */
  Optional<Waiter> poll(Predicate<Waiter> condition) {
    Function<TeamQueue, Optional<Waiter>> ofTeam =
        team -> takeTurn(team.lanes, lane -> team.pollIf(lane, condition));
    return waiting == 0 ? Optional.empty() : takeTurn(tenants, teams -> takeTurn(teams, ofTeam));
  }

  /** Takes a request from the first member that has one, and moves that member to the end. */
  private static <K, V> Optional<Waiter> takeTurn(
      SequencedMap<K, V> members, Function<V, Optional<Waiter>> take) {
    for (Map.Entry<K, V> member : members.entrySet()) {
      Optional<Waiter> taken = take.apply(member.getValue());
      if (taken.isPresent()) {
        members.putLast(member.getKey(), member.getValue());
        return taken;
      }
    }
    return Optional.empty();
  }

  /** Removes the expired requests. No team loses its turn through this. */
  List<Waiter> removeExpired(Predicate<Waiter> isExpired) {
    List<Waiter> expired = new ArrayList<>();
    for (TeamQueue team : tenants.values().stream().flatMap(it -> it.values().stream()).toList()) {
      for (Deque<Waiter> lane : team.lanes.values()) {
        while (team.pollIf(lane, isExpired).map(expired::add).isPresent()) {
          // A lane's requests expire in their order.
        }
      }
    }
    return expired;
  }

  /** Divides permits evenly among the tenants, and each tenant's among its teams. */
  void refill(double permits) {
    for (Map<String, TeamQueue> teams : tenants.values()) {
      double share = permits / tenants.size() / teams.size();
      teams.values().forEach(it -> it.permits = Math.min(burst, it.permits + share));
    }
  }

  /** Returns whether any tenant's demand is less than half of an even share. */
  boolean isDemandUneven() {
    DoubleSummaryStatistics demand =
        tenants.values().stream()
            .mapToDouble(
                teams ->
                    teams.values().stream().mapToDouble(it -> it.recentRequests + it.size).sum())
            .summaryStatistics();
    return 2 * demand.getMin() < demand.getAverage();
  }

  /** Decays the demand, and forgets the teams that have been idle for this many calls of it. */
  void decay(int maxIdleCalls) {
    for (Map<String, TeamQueue> teams : tenants.values()) {
      teams.values().forEach(it -> it.recentRequests *= DECAY_FACTOR);
      teams.values().removeIf(it -> it.size == 0 && ++it.idleWindows > maxIdleCalls);
    }
    tenants.values().removeIf(Map::isEmpty);
  }
}
