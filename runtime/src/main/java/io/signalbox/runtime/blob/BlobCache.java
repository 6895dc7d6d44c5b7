package io.signalbox.runtime.blob;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.JsonMemoryEstimator;
import java.time.Duration;
import java.util.Optional;

/**
 * A thread-safe cache of recently used values, limited by memory size. Entries expire after a few
 * minutes because a value may be erased in the meantime.
 */
final class BlobCache {
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(5);

  private final Cache<Key, WeightedValue> values;

  private record Key(String tenant, BlobReference claim) {}

  /**
   * The weight is computed in advance, because the cache calls its weigher while holding the write
   * lock.
   */
  private record WeightedValue(JsonNode value, int weight) {}

  BlobCache(long maxBytes) {
    this.values =
        CacheBuilder.newBuilder()
            .concurrencyLevel(
                1) // Otherwise each segment could use only a fraction of the capacity.
            .maximumWeight(maxBytes)
            .<Key, WeightedValue>weigher((_, entry) -> entry.weight())
            .expireAfterWrite(TIME_TO_LIVE)
            .build();
  }

  Optional<JsonNode> get(String tenant, BlobReference reference) {
    return Optional.ofNullable(values.getIfPresent(new Key(tenant, reference)))
        .map(WeightedValue::value);
  }

  void put(String tenant, BlobReference reference, JsonNode value) {
    if (reference.bytes() > 0) { // A reference without a size is in an old format.
      long weight = Math.max(reference.bytes(), JsonMemoryEstimator.of(value));
      values.put(
          new Key(tenant, reference),
          new WeightedValue(value, Math.clamp(weight, 0, Integer.MAX_VALUE)));
    }
  }

  long bytes() {
    return values.asMap().values().stream().mapToLong(WeightedValue::weight).sum();
  }
}
