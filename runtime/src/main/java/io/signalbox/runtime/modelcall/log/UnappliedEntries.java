package io.signalbox.runtime.modelcall.log;

import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.runtime.modelcall.store.PendingRequest;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The entries of this node's writer that are not yet applied, by number. They spare the applier the
 * decoding, and have whole requests in case a thread has lost messages meanwhile. Thread-safe.
 */
final class UnappliedEntries {
  private static final int MAX_ENTRIES = 20_000;
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;

  private final NavigableMap<Long, Item> items = new TreeMap<>();
  private long bytes;
  private long committed;

  /**
   * An entry, the request that must be stored before it, and the memory that both take.
   *
   * @param evidence the analysis of its {@link LateFindings}, if this node has started one
   */
  record Item(
      StagedEntry entry,
      Optional<PendingRequest> request,
      Optional<CompletableFuture<List<TaintEvidence>>> evidence,
      long bytes) {}

  synchronized void add(long number, Item item) {
    items.put(number, item);
    bytes += item.bytes();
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
      bytes -= items.pollFirstEntry().getValue().bytes();
    }
  }
}
