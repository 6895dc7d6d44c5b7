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
 * Notices when a run has come to hold too much, by itself or together with others. All of it is
 * weighed only where what came since the last time could have made a difference.
 */
final class Growth {
  /**
   * A run that holds less is an ordinary one: it is not counted, and never has to go for others.
   */
  private static final long LITTLE = 256 << 10;

  /** No fact tells what a run lets go of, so one that is counted is weighed again after so long. */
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
    this.atMost = most + 1; // what it held before it came into memory is not known
  }

  /**
   * Takes note of a turn, and says so if the run holds too much by itself.
   *
   * @param whole the state with all values
   * @param resting the same as it stays in memory, with claims
   * @param more what the facts weigh that led to it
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

  /** One that is undoing its steps is left to finish that. */
  static boolean canFault(RunState state) {
    return state.phase() instanceof Phase.Running && state.saga().cause().isEmpty();
  }

  /** Tells the node what the run holds now. */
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
   * Whether it still holds about as much as when it was picked to go; if not, it is counted anew.
   */
  boolean stillHolds(RunState resting, long bytes) {
    if (Weight.resident(resting) > bytes / 2) {
      return true;
    }
    count(resting);
    return false;
  }

  /** The run leaves memory. */
  void release() {
    if (counted > 0) {
      counted = 0;
      holdings.release(run);
    }
  }
}
