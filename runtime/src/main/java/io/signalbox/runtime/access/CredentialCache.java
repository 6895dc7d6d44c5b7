package io.signalbox.runtime.access;

import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.access.AuthenticationResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Caches the holder of each credential for about a second, so that not every request queries the
 * database. Concurrent requests share one lookup, and a failure is not cached.
 */
final class CredentialCache {
  /** The topic on which nodes learn that cached credentials may be invalid. */
  static final String REVOCATIONS = "signalbox-revocations";

  private static final Duration TIME_TO_LIVE = Duration.ofMillis(900);
  private static final int MAX_ENTRIES = 10_000;

  private final Map<String, Lookup> lookups =
      CacheBuilder.newBuilder().maximumSize(MAX_ENTRIES).<String, Lookup>build().asMap();
  private final Runnable notifyOtherNodes;

  private record Lookup(CompletableFuture<AuthenticationResult> result, Instant started) {
    boolean isUsable(Instant now) {
      return !result.isDone()
          || !(result.isCompletedExceptionally() || started.plus(TIME_TO_LIVE).isBefore(now));
    }
  }

  CredentialCache(Runnable notifyOtherNodes) {
    this.notifyOtherNodes = notifyOtherNodes;
  }

  CompletionStage<AuthenticationResult> get(
      String hash, Instant now, Supplier<CompletionStage<AuthenticationResult>> load) {
    Lookup known = lookups.get(hash);
    if (known != null && known.isUsable(now)) {
      return known.result();
    }
    // A lookup starts only once it is in the map, so that a revocation discards every earlier one.
    CompletableFuture<Boolean> start = new CompletableFuture<>();
    Lookup fresh = new Lookup(start.thenCompose(_ -> load.get()), now);
    Lookup chosen =
        Objects.requireNonNull(
            lookups.merge(hash, fresh, (old, _) -> old.isUsable(now) ? old : fresh));
    if (chosen.equals(fresh)) {
      start.complete(true);
    }
    return chosen.result();
  }

  /**
   * Clears all nodes' caches after a change, even a failed one, because it may have been committed.
   */
  <T> CompletionStage<T> clearAfter(CompletionStage<T> change) {
    return change.whenComplete(
        (_, _) -> {
          clear();
          notifyOtherNodes.run();
        });
  }

  void clear() {
    lookups.clear();
  }
}
