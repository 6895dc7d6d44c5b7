package io.signalbox.agents.guardrail.enforcement;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.ToIntFunction;

/** A thread-safe cache that drops its least recently used entries above a total weight. */
final class WeightedLruCache<V> {
  private final SequencedMap<String, V> entries = new LinkedHashMap<>(16, 0.75f, true);
  private final int maxWeight;
  private final ToIntFunction<V> weigher;
  private long weight;

  WeightedLruCache(int maxWeight, ToIntFunction<V> weigher) {
    this.maxWeight = maxWeight;
    this.weigher = weigher;
  }

  synchronized Optional<V> find(String key) {
    return Optional.ofNullable(entries.get(key));
  }

  synchronized void put(String key, V value) {
    int added = weigher.applyAsInt(value);
    if (added > maxWeight) {
      return;
    }
    V replaced = entries.put(key, value);
    weight += added - (replaced == null ? 0 : weigher.applyAsInt(replaced));
    while (weight > maxWeight) {
      weight -= weigher.applyAsInt(entries.pollFirstEntry().getValue());
    }
  }
}
