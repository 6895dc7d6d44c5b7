package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.Weight;
import io.signalbox.runtime.run.Phase;
import io.signalbox.runtime.run.RunState;
import io.signalbox.runtime.run.Stimulus;
import io.signalbox.runtime.run.Stimulus.Overgrown.Bound;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Detects when a run holds too much memory, alone or together with other runs. The whole state is
 * only measured when the growth since the last measurement could matter.
 */
final class Growth {
  /** A run below this size is not tracked and is never evicted for other runs. */
  private static final long LITTLE = 256 << 10;

  /** No event shows what a run releases, so a tracked run is measured again after this time. */
  private static final long STALE = Duration.ofSeconds(1).toNanos();

  private final RunId run;
  private final long most;
  private final Holdings holdings;
  private final Consumer<Stimulus.Overgrown> evict;
  private long atMost;
  private long counted;
  private long uncounted;
  private long countedAt;

  Growth(RunId run, long most, Holdings holdings, Consumer<Stimulus.Overgrown> evict) {
    this.run = run;
    this.most = most;
    this.holdings = holdings;
    this.evict = evict;
    this.atMost = most + 1; // The size of a recovered run is not known yet.
  }

  /**
   * Accounts for an event batch, and returns an input if the run exceeds its own limit.
   *
   * @param whole the state with all values resolved
   * @param resting the state as it stays in memory, with blob references
   * @param more the size of the batch's events
   */
  Optional<Stimulus.Overgrown> after(RunState whole, RunState resting, long more) {
    uncounted += more;
    if (uncounted > Math.max(LITTLE, counted / 8)
        || (counted > 0 && System.nanoTime() - countedAt > STALE)) {
      count(resting);
    }
    atMost += more;
    if (atMost <= most) {
      return Optional.empty();
    }
    atMost = Weight.of(whole);
    return atMost > most && canFault(whole)
        ? Optional.of(new Stimulus.Overgrown(atMost, Bound.RUN, most))
        : Optional.empty();
  }

  /** A run that is compensating is allowed to finish. */
  static boolean canFault(RunState state) {
    return state.phase() instanceof Phase.Running && state.saga().cause().isEmpty();
  }

  /** Reports the run's current size to the node. */
  void count(RunState resting) {
    long bytes = Weight.resident(resting);
    uncounted = 0;
    countedAt = System.nanoTime();
    if (bytes < LITTLE) {
      release();
    } else {
      counted = bytes;
      holdings.hold(run, bytes, evict);
    }
  }

  /**
   * Returns whether the run is still about as large as when it was chosen for eviction. Otherwise
   * it is measured again.
   */
  boolean stillHolds(RunState resting, long bytes) {
    if (Weight.resident(resting) > bytes / 2) {
      return true;
    }
    count(resting);
    return false;
  }

  /** Stops tracking the run. */
  void release() {
    if (counted > 0) {
      counted = 0;
      holdings.release(run);
    }
  }
}
