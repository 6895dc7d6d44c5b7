package io.signalbox.agents.session;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Remembers what a pure function has returned for a part of a session's state, so that a step does
 * not repeat the work of the steps before it. Keys are compared by identity, so only the holder of
 * an object finds its entry, and the entry goes when the object does. A key must never change, and
 * a value must not refer to its key. Thread-safe.
 */
final class IdentityCache<K, V> {
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 64;
  private static final int ENTRY_BYTES = 128;

  private final Cache<K, V> values;

  /** Creates a cache whose values have about this many characters. */
  IdentityCache(ToIntFunction<V> length) {
    this.values =
        CacheBuilder.newBuilder()
            .weakKeys()
            .maximumWeight(MAX_BYTES)
            .<K, V>weigher((_, it) -> ENTRY_BYTES + length.applyAsInt(it))
            .build();
  }

  V get(K key, Function<K, V> compute) {
    return get(key, _ -> true, compute);
  }

  /** Replaces a value that was computed with other arguments, which {@code applies} rejects. */
  V get(K key, Predicate<V> applies, Function<K, V> compute) {
    V value = values.getIfPresent(key);
    if (value == null || !applies.test(value)) {
      value = compute.apply(key);
      values.put(key, value);
    }
    return value;
  }
}
