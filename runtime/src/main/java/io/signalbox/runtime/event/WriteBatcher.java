package io.signalbox.runtime.event;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Batches items that arrive while others are being written. The first item is written immediately,
 * and batches grow with the load. This class is not thread-safe.
 */
final class WriteBatcher<T> {
  private final int maxBatchSize;
  private final int writers;
  private final ToIntFunction<T> size;
  private final Deque<T> waiting = new ArrayDeque<>();
  private int writing;
  private int pendingSize;

  /**
   * Creates a batcher. A batch exceeds the maximum size only if a single item does.
   *
   * @param writers the number of concurrent batches; with one, batches are written in order
   */
  WriteBatcher(int maxBatchSize, int writers, ToIntFunction<T> size) {
    this.maxBatchSize = maxBatchSize;
    this.writers = writers;
    this.size = size;
  }

  /** Returns the total size of the items that are waiting or being written. */
  int pendingSize() {
    return pendingSize;
  }

  void add(T item) {
    waiting.add(item);
    pendingSize += size.applyAsInt(item);
  }

  /** Returns the next batch to write. It is empty if nothing is waiting or all writers are busy. */
  List<T> next() {
    if (waiting.isEmpty() || writing >= writers) {
      return List.of();
    }
    List<T> batch = new ArrayList<>();
    int sum = 0;
    while (!waiting.isEmpty()
        && (batch.isEmpty() || sum + size.applyAsInt(waiting.getFirst()) <= maxBatchSize)) {
      sum += size.applyAsInt(waiting.getFirst());
      batch.add(waiting.removeFirst());
    }
    writing++;
    return batch;
  }

  /** Records that a batch has finished, whether or not it succeeded. */
  void complete(List<T> batch) {
    writing--;
    pendingSize -= batch.stream().mapToInt(size).sum();
  }
}
