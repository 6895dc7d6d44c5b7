package io.signalbox.runtime.quota;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The keys of completed calls, grouped by minute. A tenant with a few hundred calls per second has
 * about a hundred thousand, so only the keys are stored, and they expire a whole minute at a time.
 */
record CompletedCallKeys(PSortedMap<Instant, PSet<String>> byMinute) {
  static final CompletedCallKeys NONE = new CompletedCallKeys(TreePMap.empty());

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static CompletedCallKeys of(SortedMap<Instant, Collection<String>> byMinute) {
    SortedMap<Instant, PSet<String>> sets = new TreeMap<>();
    byMinute.forEach((minute, keys) -> sets.put(minute, HashTreePSet.from(keys)));
    return new CompletedCallKeys(TreePMap.from(sets));
  }

  @Override
  @JsonValue
  public PSortedMap<Instant, PSet<String>> byMinute() {
    return byMinute;
  }

  CompletedCallKeys plus(String key, Instant at) {
    Instant minute = at.truncatedTo(ChronoUnit.MINUTES);
    PSet<String> keys = byMinute.getOrDefault(minute, HashTreePSet.empty());
    return new CompletedCallKeys(byMinute.plus(minute, keys.plus(key)));
  }

  boolean contains(String key) {
    return byMinute.values().stream().anyMatch(it -> it.contains(key));
  }

  /** Returns a copy without the minutes that ended before the given time. */
  CompletedCallKeys since(Instant moment) {
    Instant first = moment.truncatedTo(ChronoUnit.MINUTES);
    return new CompletedCallKeys(byMinute.minusAll(byMinute.headMap(first).keySet()));
  }
}
