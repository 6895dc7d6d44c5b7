package io.signalbox.protocol.support.concurrent;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/**
 * Limits the number of concurrent calls on this node and queues further calls per tenant. Released
 * permits go to the tenants round-robin, so many slow calls of one tenant do not delay the calls of
 * another.
 */
public final class FairConcurrencyLimiter {
  private final int maxConcurrent;
  private final int maxQueuedPerTenant;
  private final Map<String, TenantQueue> queues = new LinkedHashMap<>();
  private int inUse;
  private CompletableFuture<Done> idle = CompletableFuture.completedFuture(Done.getInstance());

  private static final class TenantQueue {
    private final SequencedMap<String, Queue<Runnable>> byTeam = new LinkedHashMap<>();
    private int size;

    Runnable remove() {
      Map.Entry<String, Queue<Runnable>> team = byTeam.pollFirstEntry();
      Runnable next = team.getValue().remove();
      if (!team.getValue().isEmpty()) {
        byTeam.put(team.getKey(), team.getValue());
      }
      size--;
      return next;
    }
  }

  /** The result of asking for a permit. */
  public enum Admission {
    /** The call has a permit and may start. */
    GRANTED,
    /** The call is queued. A later {@link #release} returns it. */
    QUEUED,
    /** The call is rejected because the tenant's queue is full. */
    REJECTED
  }

  /** Creates a limiter whose queue per tenant is as long as the number of permits. */
  public FairConcurrencyLimiter(int maxConcurrent) {
    this(maxConcurrent, maxConcurrent);
  }

  /** Creates a limiter with the given number of permits and queue length per tenant. */
  public FairConcurrencyLimiter(int maxConcurrent, int maxQueuedPerTenant) {
    this.maxConcurrent = maxConcurrent;
    this.maxQueuedPerTenant = maxQueuedPerTenant;
  }

  /**
   * Asks for a permit.
   *
   * @param call the task that {@link #release} returns later if the call is queued
   */
  public Admission acquire(String tenant, Runnable call) {
    return acquire(tenant, "", call);
  }

  /** Asks for a permit. The teams of a tenant share its turns in the same way. */
  public synchronized Admission acquire(String tenant, String team, Runnable call) {
    if (inUse < maxConcurrent) {
      if (inUse++ == 0) {
        idle = new CompletableFuture<>();
      }
      return Admission.GRANTED;
    }
    TenantQueue queue = queues.computeIfAbsent(tenant, _ -> new TenantQueue());
    if (queue.size >= maxQueuedPerTenant) {
      return Admission.REJECTED;
    }
    queue.byTeam.computeIfAbsent(team, _ -> new ArrayDeque<>()).add(call);
    queue.size++;
    return Admission.QUEUED;
  }

  /**
   * Releases a permit. Returns the queued call that takes over the permit, which the caller must
   * start.
   */
  public synchronized Optional<Runnable> release() {
    Iterator<Map.Entry<String, TenantQueue>> tenants = queues.entrySet().iterator();
    if (!tenants.hasNext()) {
      if (--inUse == 0) {
        idle.completeAsync(Done::getInstance);
      }
      return Optional.empty();
    }
    Map.Entry<String, TenantQueue> first = tenants.next();
    String tenant = first.getKey();
    TenantQueue queue = first.getValue();
    tenants.remove();
    Runnable next = queue.remove();
    if (queue.size > 0) {
      queues.put(tenant, queue); // The tenant moves to the end of the rotation.
    }
    return Optional.of(next);
  }

  /** Completes the next time that no call is in progress. */
  public synchronized CompletionStage<Done> whenIdle() {
    return idle.minimalCompletionStage();
  }
}
