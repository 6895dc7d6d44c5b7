package io.signalbox.agents.tool.support;

import com.google.common.cache.CacheBuilder;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Keeps tokens in this node's memory while they are valid. Each is requested once, however many
 * calls wait for it, on the thread and within the deadline of the first one.
 */
public final class TokenCache<T> {
  /** A token and the time from which it is no longer used. */
  public record Cached<T>(T token, Instant validUntil) {}

  /** Waits for the call that is requesting the token, and fails at the caller's deadline. */
  public interface Waiter {
    void lock(ReentrantLock lock) throws CallException;
  }

  /** Requests a token. The previous one may have a refresh token. */
  public interface Issuer<T> {
    Cached<T> request(Optional<T> previous) throws CallException;
  }

  private record Entry<T>(ReentrantLock lock, AtomicReference<Optional<Cached<T>>> current) {}

  private final Map<String, Entry<T>> entries;

  /** Creates a cache that evicts the least recently used token beyond the given number. */
  public TokenCache(int maxTokens) {
    entries = CacheBuilder.newBuilder().maximumSize(maxTokens).<String, Entry<T>>build().asMap();
  }

  /** Returns the key's token, which is requested first unless a valid one is cached. */
  public T get(String key, InstantSource clock, Waiter waiter, Issuer<T> issuer)
      throws CallException {
    Entry<T> entry =
        entries.computeIfAbsent(
            key, _ -> new Entry<>(new ReentrantLock(), new AtomicReference<>(Optional.empty())));
    waiter.lock(entry.lock());
    try {
      Optional<Cached<T>> known = entry.current().get();
      if (known.isPresent() && clock.instant().isBefore(known.get().validUntil())) {
        return known.get().token();
      }
      Cached<T> fresh = issuer.request(known.map(Cached::token));
      entry.current().set(Optional.of(fresh));
      return fresh.token();
    } finally {
      entry.lock().unlock();
    }
  }

  /** Ends the use of a token that a server has rejected, unless another has replaced it. */
  public void expire(String key, Predicate<T> isRejected) {
    Entry<T> entry = entries.get(key);
    if (entry != null) {
      UnaryOperator<Cached<T>> expire =
          it -> isRejected.test(it.token()) ? new Cached<>(it.token(), Instant.MIN) : it;
      entry.current().updateAndGet(known -> known.map(expire));
    }
  }
}
