package io.signalbox.protocol;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/**
 * Limits the number of concurrent calls on this node and queues further calls per tenant. Released
 * permits go to the tenants round-robin, so many slow calls of one tenant do not delay the calls of
 * another.
 */
public final class Places {
  private final int all;
  private final int waiting;
  private final Map<String, Queue<Runnable>> lines = new LinkedHashMap<>();
  private int taken;
  private CompletableFuture<Done> empty = CompletableFuture.completedFuture(Done.getInstance());

  /** The result of asking for a permit. */
  public enum Place {
    /** The call has a permit and may start. */
    FREE,
    /** The call is queued. A later {@link #leave} returns it. */
    IN_LINE,
    /** The call is rejected because the tenant's queue is full. */
    NONE
  }

  /** Creates a limiter whose queue per tenant is as long as the number of permits. */
  public Places(int all) {
    this(all, all);
  }

  /** Creates a limiter with the given number of permits and queue length per tenant. */
  public Places(int all, int waiting) {
    this.all = all;
    this.waiting = waiting;
  }

  /**
   * Asks for a permit.
   *
   * @param call the task that {@link #leave} returns later if the call is queued
   */
  public synchronized Place take(String tenant, Runnable call) {
    if (taken < all) {
      if (taken++ == 0) {
        empty = new CompletableFuture<>();
      }
      return Place.FREE;
    }
    Queue<Runnable> line = lines.computeIfAbsent(tenant, _ -> new ArrayDeque<>());
    return line.size() < waiting && line.add(call) ? Place.IN_LINE : Place.NONE;
  }

  /**
   * Releases a permit. Returns the queued call that takes over the permit, which the caller must
   * start.
   */
  public synchronized Optional<Runnable> leave() {
    Iterator<Map.Entry<String, Queue<Runnable>>> tenants = lines.entrySet().iterator();
    if (!tenants.hasNext()) {
      if (--taken == 0) {
        empty.completeAsync(Done::getInstance);
      }
      return Optional.empty();
    }
    Map.Entry<String, Queue<Runnable>> first = tenants.next();
    String tenant = first.getKey();
    Queue<Runnable> line = first.getValue();
    tenants.remove();
    Runnable next = line.remove();
    if (!line.isEmpty()) {
      lines.put(tenant, line); // The tenant moves to the end of the rotation.
    }
    return Optional.of(next);
  }

  /** Completes the next time that no call is in progress. */
  public synchronized CompletionStage<Done> empty() {
    return empty.minimalCompletionStage();
  }
}
