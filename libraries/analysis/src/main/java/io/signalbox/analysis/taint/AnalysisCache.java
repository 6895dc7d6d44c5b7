package io.signalbox.analysis.taint;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Keeps the results of parsing between the analyses of a growing transcript, within a bound on
 * memory. A {@link #scopedTo scope} sees only its own entries. It is safe for concurrent use.
 */
public final class AnalysisCache {

  /** Keeps nothing. */
  public static final AnalysisCache NONE = new AnalysisCache(Optional.empty(), "");

  /** This also limits how long erased content stays in a node's memory. */
  private static final Duration MAX_IDLE = Duration.ofMinutes(10);

  /** A parsed text is kept as sentences and as tokens, beside the text itself. */
  private static final int BYTES_PER_CHAR = 5;

  private static final int BYTES_PER_ENTRY = 400;

  private record Key(String scope, Object key) {}

  private record Entry(Object value, int bytes) {}

  private final Optional<Cache<Key, Entry>> entries;
  private final String scope;

  private AnalysisCache(Optional<Cache<Key, Entry>> entries, String scope) {
    this.entries = entries;
    this.scope = scope;
  }

  /** Creates a cache that takes about this much memory at most. */
  public static AnalysisCache withCapacity(long bytes) {
    var builder = CacheBuilder.newBuilder().concurrencyLevel(1).maximumWeight(bytes);
    Cache<Key, Entry> entries =
        builder.<Key, Entry>weigher((_, it) -> it.bytes()).expireAfterAccess(MAX_IDLE).build();
    return new AnalysisCache(Optional.of(entries), "");
  }

  /** Returns the part of the cache that belongs to one caller. */
  public AnalysisCache scopedTo(String tenant, String caller) {
    return new AnalysisCache(entries, tenant + "|" + caller);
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
    if (entries.isEmpty()) {
      return compute.get();
    }
    Key scoped = new Key(scope, key);
    Entry found = entries.get().getIfPresent(scoped);
    if (found != null) {
      return (T) found.value();
    }
    T value = compute.get();
    long bytes = BYTES_PER_ENTRY + BYTES_PER_CHAR * length.applyAsLong(value);
    entries.get().put(scoped, new Entry(value, (int) Math.min(bytes, Integer.MAX_VALUE)));
    return value;
  }
}
