package io.signalbox.runtime.modelcall.log;

import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.runtime.modelcall.store.PendingRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The entries of this node's writer that are not yet applied, by number. They spare the applier the
 * decoding, and have whole requests in case a thread has lost messages meanwhile. Thread-safe.
 */
final class UnappliedEntries {
  private static final int MAX_ENTRIES = 20_000;
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;

  private final NavigableMap<Long, Item> items = new TreeMap<>();
  private final Map<String, PendingRequest> latestByThread = new HashMap<>();
  private long bytes;
  private long committed;

  /**
   * An entry, the request that must be stored before it, and the memory that both take.
   *
   * @param evidence waits for its {@link LateFindings}, if this node has queued their analysis
   */
  record Item(
      StagedEntry entry,
      Optional<PendingRequest> request,
      Optional<Supplier<List<TaintEvidence>>> evidence,
      long bytes) {}

  synchronized void add(long number, Item item) {
    items.put(number, item);
    bytes += item.bytes();
    item.request().ifPresent(it -> latestByThread.put(it.reference().thread(), it));
  }

  /** Returns the latest request of a thread among these entries. It precedes any new entry. */
  synchronized Optional<PendingRequest> findLatestRequest(String thread) {
    return Optional.ofNullable(latestByThread.get(thread));
  }

  synchronized boolean isFull() {
    return items.size() >= MAX_ENTRIES || bytes >= MAX_BYTES;
  }

  synchronized void markCommitted(long last) {
    committed = last;
  }

  /** Returns the number of the last entry that the database has acknowledged. */
  synchronized long committed() {
    return committed;
  }

  /** Returns whether an entry is committed and has to be read from the database. */
  synchronized boolean lacks(long number) {
    return number <= committed && !items.containsKey(number);
  }

  /** Returns the committed entries that follow a number without a gap. */
  synchronized NavigableMap<Long, Item> after(long applied, int max) {
    NavigableMap<Long, Item> next = new TreeMap<>();
    for (long number = applied + 1;
        number <= Math.min(committed, applied + max) && items.containsKey(number);
        number++) {
      next.put(number, items.get(number));
    }
    return next;
  }

  /** Forgets the entries up to a number, which must be in the database or the spool. */
  synchronized void forget(long last) {
    while (!items.isEmpty() && items.firstKey() <= last) {
      Item item = items.pollFirstEntry().getValue();
      bytes -= item.bytes();
      item.request().ifPresent(it -> latestByThread.remove(it.reference().thread(), it));
    }
  }
}
