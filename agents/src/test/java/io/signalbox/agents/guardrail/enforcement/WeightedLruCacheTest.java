package io.signalbox.agents.guardrail.enforcement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WeightedLruCacheTest {
  @Test
  void theLeastRecentlyUsedEntriesGiveWayToNewWeight() {
    WeightedLruCache<Integer> cache = new WeightedLruCache<>(5, it -> it);
    cache.put("a", 2);
    cache.put("b", 2);
    cache.put("a", 2);
    cache.put("c", 3);
    cache.put("heavy", 6);
    assertThat(Stream.of("a", "b", "c", "heavy").filter(it -> cache.find(it).isPresent()))
        .containsExactly("a", "c");
  }
}
