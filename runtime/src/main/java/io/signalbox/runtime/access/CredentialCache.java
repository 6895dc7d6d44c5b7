package io.signalbox.runtime.access;

import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.access.AuthenticationResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Caches the holder of each credential for about a second, so that not every request queries the
 * database. Concurrent requests share one lookup, and a failure is not cached. A credential in
 * steady use is read again in the background, so its requests never wait.
 */
final class CredentialCache {
  /** The topic on which nodes learn that cached credentials may be invalid. */
  static final String REVOCATIONS = "signalbox-revocations";

  private static final Duration TIME_TO_LIVE = Duration.ofMillis(900);
  private static final Duration REFRESH_AFTER = Duration.ofMillis(500);
  private static final int MAX_ENTRIES = 10_000;

  private final Map<String, Lookup> lookups =
      CacheBuilder.newBuilder().maximumSize(MAX_ENTRIES).<String, Lookup>build().asMap();
  private final Consumer<Boolean> announceChange;

  private record Lookup(
      CompletableFuture<AuthenticationResult> result, Instant started, AtomicBoolean isRenewed) {
    Lookup(CompletableFuture<AuthenticationResult> result, Instant started) {
      this(result, started, new AtomicBoolean());
    }

    /** Returns true once, when a valid credential is about to leave the cache. */
    boolean claimRenewal(Instant now) {
      return started.plus(REFRESH_AFTER).isBefore(now)
          && result.state() == Future.State.SUCCESS
          && result.resultNow() instanceof AuthenticationResult.Authenticated
          && isRenewed.compareAndSet(false, true);
    }

    boolean isUsable(Instant now) {
      return !result.isDone()
          || !(result.isCompletedExceptionally() || started.plus(TIME_TO_LIVE).isBefore(now));
    }
  }

  /** Creates a cache that reports each change, and whether it is known to be committed. */
  CredentialCache(Consumer<Boolean> announceChange) {
    this.announceChange = announceChange;
  }

  CompletionStage<AuthenticationResult> get(
      String hash, Instant now, Supplier<CompletionStage<AuthenticationResult>> load) {
    Lookup known = lookups.get(hash);
    if (known != null && known.isUsable(now)) {
      if (known.claimRenewal(now)) {
        // After a revocation the old entry is gone, so this result is discarded too.
        CompletableFuture<AuthenticationResult> next = load.get().toCompletableFuture();
        var _ = next.thenRun(() -> lookups.replace(hash, known, new Lookup(next, now)));
      }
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
        (_, failure) -> {
          clear();
          announceChange.accept(failure == null);
        });
  }

  void clear() {
    lookups.clear();
  }
}
