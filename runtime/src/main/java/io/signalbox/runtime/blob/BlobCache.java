package io.signalbox.runtime.blob;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.blob.Claim;
import io.signalbox.protocol.blob.Weight;
import java.time.Duration;
import java.util.Optional;

/**
 * A thread-safe cache of recently used values, limited by memory size. Entries expire after a few
 * minutes because a value may be erased in the meantime.
 */
final class BlobCache {
  private static final Duration LONGEST = Duration.ofMinutes(5);

  private final Cache<Key, Known> values;

  private record Key(String tenant, Claim claim) {}

  /**
   * The weight is computed in advance, because the cache calls its weigher while holding the write
   * lock.
   */
  private record Known(JsonNode value, int weight) {}

  BlobCache(long most) {
    this.values =
        CacheBuilder.newBuilder()
            .concurrencyLevel(
                1) // Otherwise each segment could use only a fraction of the capacity.
            .maximumWeight(most)
            .<Key, Known>weigher((_, known) -> known.weight())
            .expireAfterWrite(LONGEST)
            .build();
  }

  Optional<JsonNode> get(String tenant, Claim claim) {
    return Optional.ofNullable(values.getIfPresent(new Key(tenant, claim))).map(Known::value);
  }

  void put(String tenant, Claim claim, JsonNode value) {
    if (claim.bytes() > 0) { // A reference without a size is in an old format.
      long weight = Math.max(claim.bytes(), Weight.of(value));
      values.put(
          new Key(tenant, claim), new Known(value, Math.clamp(weight, 0, Integer.MAX_VALUE)));
    }
  }

  long bytes() {
    return values.asMap().values().stream().mapToLong(Known::weight).sum();
  }
}
