package io.signalbox.runtime.run.entity;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * The memory that a node's heavy turns take together, reserved before their large values are
 * fetched or made. A turn that finds none waits, and the tenants take turns; one that needs more
 * than there is goes alone. Safe for any thread.
 */
public final class TurnMemory {
  /** A turn that needs no more is not counted, and never waits. */
  private static final long LITTLE = 256 << 10;

  private final long most;
  private final SequencedMap<String, SequencedSet<Seat>> lines = new LinkedHashMap<>();
  private long taken;

  private enum Standing {
    OUTSIDE,
    WAITING,
    SEATED
  }

  /** So many bytes for all turns together. */
  public TurnMemory(long most) {
    this.most = most;
  }

  /** A run's way in; {@code seated} tells it that its waiting is over, and must not wait itself. */
  Seat seat(String tenant, Runnable seated) {
    return new Seat(tenant, seated);
  }

  /** Of one run, which has one turn at a time. */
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
     * Whether the turn may begin. Who has a seat never waits for more, so nobody waits in a circle.
     */
    boolean take(long needed) {
      return switch (standing) {
        case OUTSIDE -> needed <= LITTLE || enter(this, needed);
        case WAITING -> false;
        case SEATED -> true;
      };
    }

    /** The turn is over, or given up; harmless to repeat. */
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
        lines.put(next.tenant, line); // behind the others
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
