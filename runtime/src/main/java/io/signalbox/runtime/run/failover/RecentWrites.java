package io.signalbox.runtime.run.failover;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/** The latest journal rows that the database acknowledged to this node, oldest first. */
public final class RecentWrites {
  private final int capacity;
  private final Deque<Write> writes = new ArrayDeque<>();
  private boolean overflowed;

  /**
   * An acknowledged row.
   *
   * @param writer identifies the incarnation of the entity that wrote it
   */
  public record Write(String persistenceId, long row, String writer, RowSummary summary) {}

  RecentWrites(int capacity) {
    this.capacity = capacity;
  }

  /** Records rows, and forgets the oldest ones beyond the capacity. */
  public synchronized void addAll(List<Write> acknowledged) {
    for (Write write : acknowledged) {
      if (writes.size() == capacity) {
        writes.removeFirst();
        overflowed = true;
      }
      writes.addLast(write);
    }
  }

  synchronized List<Write> snapshot() {
    return List.copyOf(writes);
  }

  /** Returns whether the loss began after the oldest row that this record still has. */
  synchronized boolean covers(Set<Write> lost) {
    return !overflowed || writes.isEmpty() || !lost.contains(writes.getFirst());
  }

  synchronized void removeAll(Set<Write> lost) {
    writes.removeIf(lost::contains);
  }
}
