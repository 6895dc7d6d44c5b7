package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.Aside;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Where runs decide that take much work, aside from the threads that serve all others: those of a
 * workflow whose turns are long, and those that have had much of a processor lately. A workflow
 * that this node does not know yet begins there, and leaves once its turns were seen to be quick.
 */
public final class SlowLane {
  /** Processor time that a workflow's turns may take on average, and still be quick. */
  private static final long QUICK = Duration.ofMillis(5).toNanos();

  /** Processor time of a run that is much, within about {@link #LATELY}. */
  private static final long MUCH = Duration.ofMillis(100).toNanos();

  private static final long LATELY = Duration.ofSeconds(10).toNanos();

  /** Of how many turns the average is, the last ones most. */
  private static final int TURNS = 8;

  private static final int MOST = 100_000;

  private final Map<String, Long> averages = new ConcurrentHashMap<>();
  private final Aside aside;

  /** What one run has had of the processors lately; it has one turn at a time. */
  static final class Use {
    private long nanos;
    private long at = System.nanoTime();

    private void add(long took) {
      long now = System.nanoTime();
      nanos = (long) (nanos * Math.max(0, 1 - (now - at) / (double) LATELY)) + took;
      at = now;
    }

    private boolean much() {
      return nanos > MUCH && System.nanoTime() - at < LATELY;
    }
  }

  public SlowLane(Aside aside) {
    this.aside = aside;
  }

  /** Whether the run's next turn is to be decided here. */
  boolean wants(String digest, Use use) {
    return use.much() || averages.getOrDefault(digest, Long.MAX_VALUE) > QUICK;
  }

  /** Whether that is for what was seen of it, and not just because it is new. */
  boolean heavy(String digest, Use use) {
    return use.much() || averages.getOrDefault(digest, 0L) > QUICK;
  }

  /** On the caller's thread: what was quick so far is expected to be so. */
  <T> T here(String digest, Use use, Supplier<T> turn) {
    aside.quick();
    return timed(digest, use, turn);
  }

  <T> CompletionStage<T> decide(String tenant, String digest, Use use, Supplier<T> turn) {
    CompletableFuture<T> decided = new CompletableFuture<>();
    Runnable decide =
        () -> {
          try {
            decided.complete(timed(digest, use, turn));
          } catch (Throwable e) { // an error too is its run's, which lets it through
            decided.completeExceptionally(e);
          }
        };
    if (averages.containsKey(digest)) {
      aside.execute(tenant, decide);
    } else {
      aside.tryOut(tenant, decide);
    }
    return decided;
  }

  private <T> T timed(String digest, Use use, Supplier<T> turn) {
    ThreadTime time = ThreadTime.begin();
    try {
      return turn.get();
    } finally {
      long took = time.took();
      use.add(took);
      if (averages.size() > MOST) {
        averages.clear(); // they begin anew
      }
      // the first turn of all is slower than any later one
      averages.merge(digest, took / 4, (before, _) -> before + (took - before) / TURNS);
    }
  }
}
