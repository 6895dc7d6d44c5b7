package io.signalbox.runtime.run.entity;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * Limits the total memory of a node's heavy decisions. Memory is reserved before blobs are fetched
 * or created. Decisions that do not fit wait, and tenants are served round-robin. A decision that
 * needs more than the limit runs alone. Thread-safe.
 */
public final class DecisionMemoryLimiter {
  /** A decision that needs no more than this is not counted and never waits. */
  private static final long MIN_TRACKED_BYTES = 256 << 10;

  private final long maxBytes;
  private final SequencedMap<String, SequencedSet<Permit>> queues = new LinkedHashMap<>();
  private long reservedBytes;

  private enum PermitStatus {
    RELEASED,
    WAITING,
    GRANTED
  }

  /** Creates a limiter with a total limit in bytes. */
  public DecisionMemoryLimiter(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Creates a run's permit. {@code onGranted} is called when its wait is over, and must not block.
   */
  Permit newPermit(String tenant, Runnable onGranted) {
    return new Permit(tenant, onGranted);
  }

  /** The permit of one run, which makes one decision at a time. */
  final class Permit {
    private final String tenant;
    private final Runnable onGranted;
    private volatile PermitStatus status = PermitStatus.RELEASED;
    private long bytes;

    private Permit(String tenant, Runnable onGranted) {
      this.tenant = tenant;
      this.onGranted = onGranted;
    }

    /**
     * Returns whether the decision may begin. A holder never waits for more memory, so there is no
     * deadlock.
     */
    boolean tryAcquire(long needed) {
      return switch (status) {
        case RELEASED -> needed <= MIN_TRACKED_BYTES || enter(this, needed);
        case WAITING -> false;
        case GRANTED -> true;
      };
    }

    /** Releases the permit or cancels the wait. This is idempotent. */
    void release() {
      if (status != PermitStatus.RELEASED) {
        free(this);
      }
    }
  }

  private synchronized boolean enter(Permit permit, long bytes) {
    permit.bytes = Math.min(bytes, maxBytes);
    if (queues.isEmpty() && admit(permit)) {
      return true;
    }
    permit.status = PermitStatus.WAITING;
    queues.computeIfAbsent(permit.tenant, _ -> new LinkedHashSet<>()).add(permit);
    return false;
  }

  private synchronized void free(Permit permit) {
    if (permit.status == PermitStatus.GRANTED) {
      reservedBytes -= permit.bytes;
    }
    queues.computeIfPresent(
        permit.tenant, (_, queue) -> queue.remove(permit) && queue.isEmpty() ? null : queue);
    permit.status = PermitStatus.RELEASED;
    while (!queues.isEmpty() && admit(queues.firstEntry().getValue().getFirst())) {
      SequencedSet<Permit> queue = queues.pollFirstEntry().getValue();
      Permit next = queue.removeFirst();
      if (!queue.isEmpty()) {
        queues.put(next.tenant, queue); // The tenant moves to the back of the queue.
      }
      next.onGranted.run();
    }
  }

  private boolean admit(Permit permit) {
    if (reservedBytes + permit.bytes > maxBytes) {
      return false;
    }
    reservedBytes += permit.bytes;
    permit.status = PermitStatus.GRANTED;
    return true;
  }
}
