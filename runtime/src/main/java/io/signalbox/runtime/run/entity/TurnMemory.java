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
public final class TurnMemory {
  /** A decision that needs no more than this is not counted and never waits. */
  private static final long LITTLE = 256 << 10;

  private final long most;
  private final SequencedMap<String, SequencedSet<Seat>> lines = new LinkedHashMap<>();
  private long taken;

  private enum Standing {
    OUTSIDE,
    WAITING,
    SEATED
  }

  /** Creates a limiter with a total limit in bytes. */
  public TurnMemory(long most) {
    this.most = most;
  }

  /** Creates a run's permit. {@code seated} is called when its wait is over, and must not block. */
  Seat seat(String tenant, Runnable seated) {
    return new Seat(tenant, seated);
  }

  /** The permit of one run, which makes one decision at a time. */
  final class Seat {
    private final String tenant;
    private final Runnable seated;
    private volatile Standing standing = Standing.OUTSIDE;
    private long bytes;

    private Seat(String tenant, Runnable seated) {
      this.tenant = tenant;
      this.seated = seated;
    }

    /**
     * Returns whether the decision may begin. A holder never waits for more memory, so there is no
     * deadlock.
     */
    boolean take(long needed) {
      return switch (standing) {
        case OUTSIDE -> needed <= LITTLE || enter(this, needed);
        case WAITING -> false;
        case SEATED -> true;
      };
    }

    /** Releases the permit or cancels the wait. This is idempotent. */
    void leave() {
      if (standing != Standing.OUTSIDE) {
        free(this);
      }
    }
  }

  private synchronized boolean enter(Seat seat, long bytes) {
    seat.bytes = Math.min(bytes, most);
    if (lines.isEmpty() && admit(seat)) {
      return true;
    }
    seat.standing = Standing.WAITING;
    lines.computeIfAbsent(seat.tenant, _ -> new LinkedHashSet<>()).add(seat);
    return false;
  }

  private synchronized void free(Seat seat) {
    if (seat.standing == Standing.SEATED) {
      taken -= seat.bytes;
    }
    lines.computeIfPresent(
        seat.tenant, (_, line) -> line.remove(seat) && line.isEmpty() ? null : line);
    seat.standing = Standing.OUTSIDE;
    while (!lines.isEmpty() && admit(lines.firstEntry().getValue().getFirst())) {
      SequencedSet<Seat> line = lines.pollFirstEntry().getValue();
      Seat next = line.removeFirst();
      if (!line.isEmpty()) {
        lines.put(next.tenant, line); // The tenant moves to the back of the queue.
      }
      next.seated.run();
    }
  }

  private boolean admit(Seat seat) {
    if (taken + seat.bytes > most) {
      return false;
    }
    taken += seat.bytes;
    seat.standing = Standing.SEATED;
    return true;
  }
}
