package io.signalbox.analysis.taint;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Keeps the results of parsing between the analyses of a growing transcript, within a bound on
 * memory. A {@link #scopedTo scope} sees only its own entries. It is safe for concurrent use.
 */
public final class AnalysisCache {

  /** Keeps nothing. */
  public static final AnalysisCache NONE = new AnalysisCache("", new AtomicLong());

  /** This also limits how long deleted content stays in a node's memory. */
  private static final Duration MAX_IDLE = Duration.ofMinutes(10);

  /** The cache of this process, which takes at most an eighth of the heap. */
  private static final Cache<Key, Entry> ENTRIES =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(Runtime.getRuntime().maxMemory() / 8)
          .<Key, Entry>weigher((_, it) -> it.bytes())
          .expireAfterAccess(MAX_IDLE)
          .build();

  /** A parsed text is kept as sentences and as tokens, beside the text itself. */
  private static final int BYTES_PER_CHAR = 5;

  private static final int BYTES_PER_ENTRY = 400;

  private record Key(String scope, Object key) {}

  private record Entry(Object value, int bytes) {}

  /** The number of times that each tenant's entries were dropped. */
  private static final Map<String, AtomicLong> INVALIDATIONS = new ConcurrentHashMap<>();

  private final String scope;
  private final AtomicLong invalidations;
  private final long invalidationsAtStart;

  private AnalysisCache(String scope, AtomicLong invalidations) {
    this.scope = scope;
    this.invalidations = invalidations;
    this.invalidationsAtStart = invalidations.get();
  }

  private static AtomicLong invalidationsOf(String tenant) {
    return INVALIDATIONS.computeIfAbsent(tenant, _ -> new AtomicLong());
  }

  /**
   * Returns the part of the cache that belongs to one caller, for one piece of work. It adds
   * nothing after an invalidation, because that work may hold erased text.
   */
  public static AnalysisCache scopedTo(String tenant, String caller) {
    return new AnalysisCache(tenant + "|" + caller, invalidationsOf(tenant));
  }

  /** Drops the entries of all of a tenant's callers, because an entry does not know its run. */
  public static void invalidate(String tenant) {
    invalidationsOf(tenant).incrementAndGet();
    String prefix = tenant + "|";
    ENTRIES.asMap().keySet().removeIf(it -> it.scope().startsWith(prefix));
  }

  /**
   * Returns the value for a key, and computes it if it is absent.
   *
   * @param key a record whose class is used for only one type of value
   * @param length returns the number of characters that the value was made from
   */
  @SuppressWarnings("unchecked")
  public <T> T get(Record key, ToLongFunction<T> length, Supplier<T> compute) {
    YieldPoint.pass();
    if (scope.isEmpty()) {
      return compute.get();
    }
    Key scoped = new Key(scope, key);
    Entry found = ENTRIES.getIfPresent(scoped);
    if (found != null) {
      return (T) found.value();
    }
    T value = compute.get();
    long bytes = BYTES_PER_ENTRY + BYTES_PER_CHAR * length.applyAsLong(value);
    ENTRIES.put(scoped, new Entry(value, (int) Math.min(bytes, Integer.MAX_VALUE)));
    // The check follows the write, so that no invalidation can fall between them.
    if (invalidations.get() != invalidationsAtStart) {
      ENTRIES.invalidate(scoped);
    }
    return value;
  }
}
