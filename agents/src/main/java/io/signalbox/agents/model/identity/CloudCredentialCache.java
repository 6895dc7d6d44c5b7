package io.signalbox.agents.model.identity;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the credentials of one identity. At most one request for new ones is in flight, and all
 * waiting calls share its result. Renewal starts in the background before the credentials expire,
 * so calls do not wait for it, and a failed renewal leaves valid credentials in use.
 */
public final class CloudCredentialCache<T> {
  private static final Logger log = LoggerFactory.getLogger(CloudCredentialCache.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RENEW_BEFORE = Duration.ofMinutes(5);
  private static final Duration RETIRE_BEFORE = Duration.ofSeconds(30);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(2);

  /** A provider that rejects every token must not cause a token request for every call. */
  private static final Duration PAUSE_AFTER_REJECTION = Duration.ofSeconds(30);

  /** Obtains new credentials. It may block. */
  @FunctionalInterface
  interface Source<T> {
    Expiring<T> fetch() throws IdentityException;
  }

  private record Entry<T>(T value, Instant renewAt, Instant retireAt) {}

  private final Source<T> source;
  private final InstantSource clock;
  private final Duration timeout;
  private Optional<Entry<T>> entry = Optional.empty();
  private Optional<CompletableFuture<T>> attempt = Optional.empty();
  private Instant nextAttemptAt = Instant.MIN;
  private Instant nextDiscardAt = Instant.MIN;

  CloudCredentialCache(Source<T> source, InstantSource clock) {
    this(source, clock, TIMEOUT);
  }

  CloudCredentialCache(Source<T> source, InstantSource clock, Duration timeout) {
    this.source = source;
    this.clock = clock;
    this.timeout = timeout;
  }

  /**
   * Returns valid credentials. It blocks for at most 30 s, and only if there are none.
   *
   * @throws CancellationException if the thread is interrupted, which does not affect other calls
   */
  public T get() throws IdentityException {
    try {
      return validOrPending().get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The model call was cancelled.");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IdentityException it
          ? it
          : IdentityException.unavailable("The cloud identity failed: " + e.getCause());
    }
  }

  /** Discards credentials that a provider rejected, and returns whether others may be had. */
  public synchronized boolean discard(Predicate<T> isRejected) {
    if (entry.filter(it -> isRejected.test(it.value())).isEmpty()) {
      return true;
    }
    Instant now = clock.instant();
    if (now.isBefore(nextDiscardAt)) {
      return false;
    }
    entry = Optional.empty();
    nextDiscardAt = now.plus(PAUSE_AFTER_REJECTION);
    return true;
  }

  private synchronized CompletableFuture<T> validOrPending() {
    Instant now = clock.instant();
    Optional<Entry<T>> valid = entry.filter(it -> now.isBefore(it.retireAt()));
    boolean isDue = valid.filter(it -> now.isBefore(it.renewAt())).isEmpty();
    if (isDue && !now.isBefore(nextAttemptAt)) {
      attempt = Optional.of(startAttempt());
    }
    var available =
        valid.map(it -> CompletableFuture.completedFuture(it.value())).or(() -> attempt);
    return available.orElseThrow();
  }

  private CompletableFuture<T> startAttempt() {
    nextAttemptAt = Instant.MAX;
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread.ofVirtual().name("cloud-identity").start(() -> renew(result));
    return result;
  }

  private void renew(CompletableFuture<T> result) {
    FutureTask<Expiring<T>> task = new FutureTask<>(source::fetch);
    Thread.ofVirtual().name("cloud-identity-request").start(task);
    try {
      store(task.get(timeout.toMillis(), TimeUnit.MILLISECONDS), result);
    } catch (ExecutionException e) {
      fail(Objects.requireNonNullElse(e.getCause(), e), result);
    } catch (TimeoutException | InterruptedException _) {
      task.cancel(true);
      String detail =
          "The cloud identity did not yield credentials within " + timeout.toSeconds() + " s.";
      fail(IdentityException.unavailable(detail), result);
    }
  }

  private synchronized void store(Expiring<T> fetched, CompletableFuture<T> result) {
    Instant expiresAt = fetched.expiresAt();
    Duration lifetime = Duration.between(clock.instant(), expiresAt);
    if (!lifetime.isPositive()) {
      String detail =
          "The cloud identity's credentials expired at " + expiresAt + ". Check the node's clock.";
      fail(IdentityException.unavailable(detail), result);
      return;
    }
    Instant renewAt = expiresAt.minus(Comparators.min(RENEW_BEFORE, lifetime.dividedBy(2)));
    Instant retireAt = expiresAt.minus(Comparators.min(RETIRE_BEFORE, lifetime.dividedBy(10)));
    entry = Optional.of(new Entry<>(fetched.value(), renewAt, retireAt));
    nextAttemptAt = Instant.MIN;
    result.complete(fetched.value());
  }

  private synchronized void fail(Throwable cause, CompletableFuture<T> result) {
    log.warn("A cloud identity did not yield credentials. {}", cause.getMessage());
    nextAttemptAt = clock.instant().plus(PAUSE_AFTER_FAILURE);
    result.completeExceptionally(cause);
  }
}
