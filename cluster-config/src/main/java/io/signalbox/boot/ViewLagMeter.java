package io.signalbox.boot;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Measures for how long this node has seen the oldest unread journal row wait. It reads no
 * machine's date, and it counts only the time in which it could observe the views. Old rows after a
 * restart or an outage, and rows from a wrong clock, therefore count as new. It is not thread-safe.
 */
final class ViewLagMeter {
  /** A longer gap between two observations counts as this long. */
  private static final Duration MAX_GAP = Duration.ofSeconds(3);

  private final Deque<Sighting> unread = new ArrayDeque<>();
  private long lastNanos;
  private long observedNanos;

  /** The newest transaction at one moment of the observed time. */
  private record Sighting(long written, long observedNanos) {}

  /** Takes the positions that the database reports now, and returns the lag. */
  Duration observe(long read, long written, long nowNanos) {
    observedNanos += Math.clamp(nowNanos - lastNanos, 0, MAX_GAP.toNanos());
    lastNanos = nowNanos;
    // A database that was moved or restored may count from a lower number.
    unread.removeIf(it -> it.written() <= read || it.written() > written);
    if (written > read && (unread.isEmpty() || unread.getLast().written() < written)) {
      unread.add(new Sighting(written, observedNanos));
    }
    return Duration.ofNanos(
        unread.isEmpty() ? 0 : observedNanos - unread.getFirst().observedNanos());
  }
}
