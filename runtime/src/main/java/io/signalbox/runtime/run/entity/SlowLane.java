package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.Aside;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Runs expensive decisions away from the threads that serve all other runs. This applies to
 * workflows whose decisions are slow and to runs with high recent CPU usage. A workflow that is new
 * to this node starts here, and leaves once its decisions have proved fast.
 */
public final class SlowLane {
  /** The maximum average CPU time of a workflow's decisions that still counts as fast. */
  private static final long QUICK = Duration.ofMillis(5).toNanos();

  /** The CPU time within about {@link #LATELY} above which a run's usage is high. */
  private static final long MUCH = Duration.ofMillis(100).toNanos();

  private static final long LATELY = Duration.ofSeconds(10).toNanos();

  /** The number of decisions in the moving average, in which recent ones weigh most. */
  private static final int TURNS = 8;

  private static final int MOST = 100_000;

  private final Map<String, Long> averages = new ConcurrentHashMap<>();
  private final Aside aside;

  /** The recent CPU usage of one run, which makes one decision at a time. */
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

  /** Returns whether the run's next decision should be offloaded. */
  boolean wants(String digest, Use use) {
    return use.much() || averages.getOrDefault(digest, Long.MAX_VALUE) > QUICK;
  }

  /** Returns whether the run was measured as expensive, and is not merely new. */
  boolean heavy(String digest, Use use) {
    return use.much() || averages.getOrDefault(digest, 0L) > QUICK;
  }

  /** Decides on the caller's thread, assuming that a workflow which was fast stays fast. */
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
          } catch (Throwable e) { // An Error also goes to the run, which rethrows it.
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
        averages.clear(); // All workflows are measured again.
      }
      // The very first decision is slower than any later one, so it is discounted.
      averages.merge(digest, took / 4, (before, _) -> before + (took - before) / TURNS);
    }
  }
}
