package io.signalbox.runtime.blob;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.blob.Claim;
import io.signalbox.protocol.blob.Weight;
import java.time.Duration;
import java.util.Optional;

/**
 * The values a node used last, up to so many bytes of memory, each for some minutes, since it may
 * be erased meanwhile; safe for any thread.
 */
final class BlobCache {
  private static final Duration LONGEST = Duration.ofMinutes(5);

  private final Cache<Key, Known> values;

  private record Key(String tenant, Claim claim) {}

  /** Weighed beforehand: the cache asks while nobody else can write to it. */
  private record Known(JsonNode value, int weight) {}

  BlobCache(long most) {
    this.values =
        CacheBuilder.newBuilder()
            .concurrencyLevel(1) // or each of its parts would take only a part of the bytes
            .maximumWeight(most)
            .<Key, Known>weigher((_, known) -> known.weight())
            .expireAfterWrite(LONGEST)
            .build();
  }

  Optional<JsonNode> get(String tenant, Claim claim) {
    return Optional.ofNullable(values.getIfPresent(new Key(tenant, claim))).map(Known::value);
  }

  void put(String tenant, Claim claim, JsonNode value) {
    if (claim.bytes() > 0) { // one without a size is of an old kind
      long weight = Math.max(claim.bytes(), Weight.of(value));
      values.put(
          new Key(tenant, claim), new Known(value, Math.clamp(weight, 0, Integer.MAX_VALUE)));
    }
  }

  long bytes() {
    return values.asMap().values().stream().mapToLong(Known::weight).sum();
  }
}
