package io.signalbox.http.admission;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides which request starts next under overload. Permits are distributed evenly among active
 * tenants, and unused permits go to the others (max-min fairness). A tenant that stays below its
 * share therefore never waits, however much the others request. This class uses no clock and is not
 * thread-safe.
 *
 * @param <T> the type of a waiting item
 */
final class FairShareQueues<T> {
  private static final double DECAY_FACTOR = 0.9;

  private final double burst;
  private final int maxWaiting;
  private final Map<String, TenantQueue<T>> queues = new HashMap<>();

  private static final class TenantQueue<T> {
    final Deque<T> waiting = new ArrayDeque<>();
    double permits;
    double recentRequests;
    int idleWindows;

    TenantQueue(double permits) {
      this.permits = permits;
    }
  }

  /**
   * Creates queues in which each tenant may start {@code burst} requests at once after an idle
   * period.
   *
   * @param maxWaiting the capacity of each tenant's queue
   */
  FairShareQueues(double burst, int maxWaiting) {
    this.burst = burst;
    this.maxWaiting = maxWaiting;
  }

  /** Returns the number of recently active tenants. */
  int tenants() {
    return queues.size();
  }

  int waiting() {
    return queues.values().stream().mapToInt(queue -> queue.waiting.size()).sum();
  }

  int waiting(String tenant) {
    TenantQueue<T> queue = queues.get(tenant);
    return queue == null ? 0 : queue.waiting.size();
  }

  /** Records a request that is admitted without a permit. */
  void recordAdmission(String tenant) {
    TenantQueue<T> queue = queueOf(tenant);
    queue.idleWindows = 0;
    queue.recentRequests++;
  }

  /** Returns whether any tenant's demand is less than half of an even share. */
  boolean isDemandUneven() {
    double totalDemand = queues.values().stream().mapToDouble(FairShareQueues::demand).sum();
    return queues.values().stream()
        .anyMatch(queue -> 2 * demand(queue) * queues.size() < totalDemand);
  }

  private static double demand(TenantQueue<?> queue) {
    return queue.recentRequests + queue.waiting.size();
  }

  /** Takes a permit if the tenant may start a request immediately. */
  boolean tryAcquire(String tenant) {
    TenantQueue<T> queue = queueOf(tenant);
    queue.idleWindows = 0;
    if (queue.waiting.isEmpty() && queue.permits >= 1) {
      queue.permits--;
      queue.recentRequests++;
      return true;
    }
    return false;
  }

  /** Appends an item to its tenant's queue. Returns false if the queue is full. */
  boolean enqueue(String tenant, T item) {
    TenantQueue<T> queue = queueOf(tenant);
    return queue.waiting.size() < maxWaiting && queue.waiting.add(item);
  }

  /** Removes and returns the expired items at the head of each queue. */
  List<T> removeExpired(Predicate<T> isExpired) {
    List<T> dropped = new ArrayList<>();
    for (TenantQueue<T> queue : queues.values()) {
      while (!queue.waiting.isEmpty() && isExpired.test(queue.waiting.element())) {
        dropped.add(queue.waiting.remove());
      }
    }
    return dropped;
  }

  /**
   * Distributes permits and returns the items that may start now, in round-robin order of tenants.
   */
  List<T> distribute(double permits) {
    double remaining = permits;
    List<TenantQueue<T>> byDemand = new ArrayList<>(queues.values());
    byDemand.sort(Comparator.comparingDouble(this::missingPermits));
    for (int i = 0; i < byDemand.size(); i++) {
      TenantQueue<T> queue = byDemand.get(i);
      double share = Math.min(missingPermits(queue), remaining / (byDemand.size() - i));
      queue.permits += share;
      remaining -= share;
    }
    return dequeueReady();
  }

  /** Removes and returns all waiting items in round-robin order. */
  List<T> releaseAll() {
    return distribute(Double.MAX_VALUE / 2);
  }

  /**
   * Decays the recorded demand, and removes tenants that have been idle for the given number of
   * calls to this method.
   */
  void decay(int maxIdleCalls) {
    queues.values().forEach(queue -> queue.recentRequests *= DECAY_FACTOR);
    queues
        .values()
        .removeIf(queue -> queue.waiting.isEmpty() && ++queue.idleWindows > maxIdleCalls);
  }

  private double missingPermits(TenantQueue<T> queue) {
    return Math.max(0, queue.waiting.size() + burst - queue.permits);
  }

  private List<T> dequeueReady() {
    List<T> ready = new ArrayList<>();
    int before;
    do {
      before = ready.size();
      for (TenantQueue<T> queue : queues.values()) {
        if (queue.permits >= 1 && !queue.waiting.isEmpty()) {
          queue.permits--;
          queue.recentRequests++;
          ready.add(queue.waiting.remove());
        }
      }
    } while (ready.size() > before);
    return ready;
  }

  private TenantQueue<T> queueOf(String tenant) {
    return queues.computeIfAbsent(tenant, _ -> new TenantQueue<>(burst));
  }
}
