package io.signalbox.http.admission;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjDoubleConsumer;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * Decides which request starts next under overload. Permits are distributed evenly among active
 * tenants, and each tenant's permits among its teams. Unused permits go to the others (max-min
 * fairness). A team that stays below its share therefore never waits, however much the others
 * request. This class uses no clock and is not thread-safe.
 *
 * @param <T> the type of a waiting item
 */
final class FairShareQueues<T> {
  private static final double DECAY_FACTOR = 0.9;

  private final double burst;
  private final int maxWaiting;
  private final Map<AdmissionParty, PartyQueue<T>> queues = new HashMap<>();

  private static final class PartyQueue<T> {
    final Deque<T> waiting = new ArrayDeque<>();
    double permits;
    double recentRequests;
    int idleWindows;

    PartyQueue(double permits) {
      this.permits = permits;
    }
  }

  /**
   * Creates queues in which each party may start {@code burst} requests at once after an idle
   * period.
   *
   * @param maxWaiting the capacity of each party's queue
   */
  FairShareQueues(double burst, int maxWaiting) {
    this.burst = burst;
    this.maxWaiting = maxWaiting;
  }

  /** Returns the number of recently active tenants. */
  int tenants() {
    return byTenant().size();
  }

  /** Returns the number of recently active parties. */
  int parties() {
    return queues.size();
  }

  private Collection<List<PartyQueue<T>>> byTenant() {
    Map<String, List<PartyQueue<T>>> tenants = new HashMap<>();
    queues.forEach(
        (party, queue) ->
            tenants.computeIfAbsent(party.tenant(), _ -> new ArrayList<>()).add(queue));
    return tenants.values();
  }

  int waiting() {
    return queues.values().stream().mapToInt(queue -> queue.waiting.size()).sum();
  }

  int waiting(AdmissionParty party) {
    PartyQueue<T> queue = queues.get(party);
    return queue == null ? 0 : queue.waiting.size();
  }

  /** Returns the first item of a party whose queue is not empty. */
  T oldest(AdmissionParty party) {
    return queueOf(party).waiting.getFirst();
  }

  /** Records a request that is admitted without a permit. */
  void recordAdmission(AdmissionParty party) {
    PartyQueue<T> queue = queueOf(party);
    queue.idleWindows = 0;
    queue.recentRequests++;
  }

  /** Returns whether any tenant's demand is less than half of an even share. */
  boolean isDemandUneven() {
    DoubleSummaryStatistics demand =
        byTenant().stream()
            .mapToDouble(teams -> teams.stream().mapToDouble(FairShareQueues::demand).sum())
            .summaryStatistics();
    return 2 * demand.getMin() < demand.getAverage();
  }

  private static double demand(PartyQueue<?> queue) {
    return queue.recentRequests + queue.waiting.size();
  }

  /** Takes a permit if the party may start a request immediately. */
  boolean tryAcquire(AdmissionParty party) {
    PartyQueue<T> queue = queueOf(party);
    queue.idleWindows = 0;
    if (queue.waiting.isEmpty() && queue.permits >= 1) {
      queue.permits--;
      queue.recentRequests++;
      return true;
    }
    return false;
  }

  /** Appends an item to its party's queue. Returns false if the queue is full. */
  boolean enqueue(AdmissionParty party, T item) {
    PartyQueue<T> queue = queueOf(party);
    return queue.waiting.size() < maxWaiting && queue.waiting.add(item);
  }

  /** Removes and returns the expired items. */
  List<T> removeExpired(Predicate<T> isExpired) {
    List<T> dropped = new ArrayList<>();
    for (PartyQueue<T> queue : queues.values()) {
      queue.waiting.removeIf(it -> isExpired.test(it) && dropped.add(it));
    }
    return dropped;
  }

  /**
   * Distributes permits and returns the items that may start now, in round-robin order of parties.
   */
  List<T> distribute(double permits) {
    divide(
        permits,
        byTenant(),
        teams -> teams.stream().mapToDouble(this::missingPermits).sum(),
        (teams, ofTenant) ->
            divide(
                ofTenant, teams, this::missingPermits, (queue, share) -> queue.permits += share));
    return dequeueReady();
  }

  private static <R> void divide(
      double permits,
      Collection<R> receivers,
      ToDoubleFunction<R> need,
      ObjDoubleConsumer<R> give) {
    double remaining = permits;
    List<R> byNeed = receivers.stream().sorted(Comparator.comparingDouble(need)).toList();
    for (int i = 0; i < byNeed.size(); i++) {
      double share = Math.min(need.applyAsDouble(byNeed.get(i)), remaining / (byNeed.size() - i));
      give.accept(byNeed.get(i), share);
      remaining -= share;
    }
  }

  /**
   * Decays the recorded demand, and removes parties that have been idle for the given number of
   * calls to this method.
   */
  void decay(int maxIdleCalls) {
    queues.values().forEach(queue -> queue.recentRequests *= DECAY_FACTOR);
    queues
        .values()
        .removeIf(queue -> queue.waiting.isEmpty() && ++queue.idleWindows > maxIdleCalls);
  }

  private double missingPermits(PartyQueue<T> queue) {
    return Math.max(0, queue.waiting.size() + burst - queue.permits);
  }

  private List<T> dequeueReady() {
    List<T> ready = new ArrayList<>();
    int before;
    do {
      before = ready.size();
      for (PartyQueue<T> queue : queues.values()) {
        if (queue.permits >= 1 && !queue.waiting.isEmpty()) {
          queue.permits--;
          queue.recentRequests++;
          ready.add(queue.waiting.remove());
        }
      }
    } while (ready.size() > before);
    return ready;
  }

  private PartyQueue<T> queueOf(AdmissionParty party) {
    return queues.computeIfAbsent(party, _ -> new PartyQueue<>(burst));
  }
}
