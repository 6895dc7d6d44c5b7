package io.signalbox.runtime.run.entity;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.decision.RunInput.MemoryExceeded.Bound;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.JsonMemoryEstimator;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Detects when a run holds too much memory, alone or together with other runs. The whole state is
 * only measured when the growth since the last measurement could matter.
 */
final class RunMemoryMonitor {
  /** A run below this size is not tracked and is never evicted for other runs. */
  private static final long MIN_TRACKED_BYTES = 256 << 10;

  /** No event shows what a run releases, so a tracked run is measured again after this time. */
  private static final long REMEASURE_NANOS = Duration.ofSeconds(1).toNanos();

  private final RunId run;
  private final long maxBytes;
  private final RunMemoryAccounting accounting;
  private final Consumer<RunInput.MemoryExceeded> evict;
  private long upperBound;
  private long counted;
  private long uncounted;
  private long countedAt;

  RunMemoryMonitor(
      RunId run,
      long maxBytes,
      RunMemoryAccounting accounting,
      Consumer<RunInput.MemoryExceeded> evict) {
    this.run = run;
    this.maxBytes = maxBytes;
    this.accounting = accounting;
    this.evict = evict;
  }

  /** Counts a recovered run. The size of its resolved values is not known yet. */
  void onRecovered(RunState resident) {
    if (resident.begun().isPresent()) {
      upperBound = maxBytes + 1;
      measure(resident);
    }
  }

  /**
   * Accounts for an event batch, and returns an input if the run exceeds its own limit.
   *
   * @param resolved the state with all values resolved
   * @param resident the state as it stays in memory, with blob references
   * @param addedBytes the size of the batch's events
   */
  Optional<RunInput.MemoryExceeded> afterBatch(
      RunState resolved, RunState resident, long addedBytes) {
    uncounted += addedBytes;
    if (uncounted > Math.max(MIN_TRACKED_BYTES, counted / 8)
        || (counted > 0 && System.nanoTime() - countedAt > REMEASURE_NANOS)) {
      measure(resident);
    }
    upperBound += addedBytes;
    if (upperBound <= maxBytes) {
      return Optional.empty();
    }
    upperBound = JsonMemoryEstimator.of(resolved);
    return upperBound > maxBytes && canFault(resolved)
        ? Optional.of(new RunInput.MemoryExceeded(upperBound, Bound.RUN, maxBytes))
        : Optional.empty();
  }

  /** A run that is compensating is allowed to finish. */
  static boolean canFault(RunState state) {
    return state.phase() instanceof RunPhase.Running && state.saga().cause().isEmpty();
  }

  /** Reports the run's current size to the node. */
  void measure(RunState resident) {
    long bytes = JsonMemoryEstimator.resident(resident);
    uncounted = 0;
    countedAt = System.nanoTime();
    if (bytes < MIN_TRACKED_BYTES) {
      release();
    } else {
      counted = bytes;
      accounting.update(run, bytes, evict);
    }
  }

  /**
   * Returns whether the run is still about as large as when it was chosen for eviction. Otherwise
   * it is measured again.
   */
  boolean stillHolds(RunState resident, long bytes) {
    if (JsonMemoryEstimator.resident(resident) > bytes / 2) {
      return true;
    }
    measure(resident);
    return false;
  }

  /** Stops tracking the run. */
  void release() {
    if (counted > 0) {
      counted = 0;
      accounting.release(run);
    }
  }
}
