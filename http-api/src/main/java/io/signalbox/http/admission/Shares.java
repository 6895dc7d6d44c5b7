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
final class Shares<T> {
  private static final double FADING = 0.9;

  private final double burst;
  private final int most;
  private final Map<String, Lane<T>> lanes = new HashMap<>();

  private static final class Lane<T> {
    final Deque<T> waiting = new ArrayDeque<>();
    double permits;
    double lately;
    int idle;

    Lane(double permits) {
      this.permits = permits;
    }
  }

  /**
   * Creates queues in which each tenant may start {@code burst} requests at once after an idle
   * period.
   *
   * @param most the capacity of each tenant's queue
   */
  Shares(double burst, int most) {
    this.burst = burst;
    this.most = most;
  }

  /** Returns the number of recently active tenants. */
  int tenants() {
    return lanes.size();
  }

  int waiting() {
    return lanes.values().stream().mapToInt(lane -> lane.waiting.size()).sum();
  }

  int waiting(String tenant) {
    Lane<T> lane = lanes.get(tenant);
    return lane == null ? 0 : lane.waiting.size();
  }

  /** Records a request that is admitted without a permit. */
  void seen(String tenant) {
    Lane<T> lane = lane(tenant);
    lane.idle = 0;
    lane.lately++;
  }

  /** Returns whether any tenant's demand is less than half of an even share. */
  boolean uneven() {
    double all = lanes.values().stream().mapToDouble(Shares::asked).sum();
    return lanes.values().stream().anyMatch(lane -> 2 * asked(lane) * lanes.size() < all);
  }

  private static double asked(Lane<?> lane) {
    return lane.lately + lane.waiting.size();
  }

  /** Takes a permit if the tenant may start a request immediately. */
  boolean begin(String tenant) {
    Lane<T> lane = lane(tenant);
    lane.idle = 0;
    if (lane.waiting.isEmpty() && lane.permits >= 1) {
      lane.permits--;
      lane.lately++;
      return true;
    }
    return false;
  }

  /** Appends an item to its tenant's queue. Returns false if the queue is full. */
  boolean wait(String tenant, T one) {
    Lane<T> lane = lane(tenant);
    return lane.waiting.size() < most && lane.waiting.add(one);
  }

  /** Removes and returns the expired items at the head of each queue. */
  List<T> drop(Predicate<T> tooLong) {
    List<T> dropped = new ArrayList<>();
    for (Lane<T> lane : lanes.values()) {
      while (!lane.waiting.isEmpty() && tooLong.test(lane.waiting.element())) {
        dropped.add(lane.waiting.remove());
      }
    }
    return dropped;
  }

  /**
   * Distributes permits and returns the items that may start now, in round-robin order of tenants.
   */
  List<T> deal(double permits) {
    double left = permits;
    List<Lane<T>> poorest = new ArrayList<>(lanes.values());
    poorest.sort(Comparator.comparingDouble(this::wants));
    for (int i = 0; i < poorest.size(); i++) {
      Lane<T> lane = poorest.get(i);
      double share = Math.min(wants(lane), left / (poorest.size() - i));
      lane.permits += share;
      left -= share;
    }
    return next();
  }

  /** Removes and returns all waiting items in round-robin order. */
  List<T> all() {
    return deal(Double.MAX_VALUE / 2);
  }

  /**
   * Decays the recorded demand, and removes tenants that have been idle for the given number of
   * calls to this method.
   */
  void forget(int calls) {
    lanes.values().forEach(lane -> lane.lately *= FADING);
    lanes.values().removeIf(lane -> lane.waiting.isEmpty() && ++lane.idle > calls);
  }

  private double wants(Lane<T> lane) {
    return Math.max(0, lane.waiting.size() + burst - lane.permits);
  }

  private List<T> next() {
    List<T> begin = new ArrayList<>();
    int before;
    do {
      before = begin.size();
      for (Lane<T> lane : lanes.values()) {
        if (lane.permits >= 1 && !lane.waiting.isEmpty()) {
          lane.permits--;
          lane.lately++;
          begin.add(lane.waiting.remove());
        }
      }
    } while (begin.size() > before);
    return begin;
  }

  private Lane<T> lane(String tenant) {
    return lanes.computeIfAbsent(tenant, _ -> new Lane<>(burst));
  }
}
